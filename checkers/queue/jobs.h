// Checks what the workers of an application have done, as their logs tell it.
#pragma once

#include "checkers/checker.h"

namespace cleave {

/// `enqueue` submits the job with this number, and `dequeue` says that a worker has run it. An ok
/// `drain` says that the workers have had their time. Keys do not matter for these three. Between
/// `acquire` and `release`, a worker does what needs the lock of that key.
///
///   never-ran    a job was accepted before an ok drain was called, and has not run
///   ran-twice    a job has run more often than it was submitted, unless the promise allows that
///   unexpected   a job has run that nobody has submitted, or that was refused
///   two-holders  see lock.h; a holding that no release ends does not count
///
/// Unknown if the history shows no work, or if jobs are missing without a drain. O(n log n).
CheckResult CheckJobs(const History& history, const CheckOptions& options);

}  // namespace cleave
