// Checks queues without regard to order: only elements that went in may come out, and total-queue
// also asks that every element that went in comes out.
#pragma once

#include "checkers/checker.h"

namespace cleave {

/// `queue`: an element that comes out of a dequeue or a drain must have been enqueued. Otherwise it
/// is `unexpected`, or `duplicated` if it came out more often than it can have gone in by then.
/// Exact for this question. Unknown if nothing came out. O(events + values + elements of drains).
CheckResult CheckQueue(const History& history, const CheckOptions& options);

/// `total-queue`: the same, and no acknowledged element may be lost. An element is `lost` if it
/// never came out although a drain, or a dequeue that found the queue empty, was called after its
/// acknowledgement. A dequeue of unknown outcome may have taken one such element. Unknown if
/// nothing came out, if elements are missing and nobody looked for them, or if a drain of unknown
/// outcome may have taken them. With a promise, see also empty_answers.h.
CheckResult CheckTotalQueue(const History& history, const CheckOptions& options);

}  // namespace cleave
