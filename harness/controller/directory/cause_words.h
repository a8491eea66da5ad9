// Tells the cause of a finding, and what helps against it.
#pragma once

#include "harness/controller/directory/cause.h"
#include "harness/record/directory_record.h"

namespace cleave {

/// Has only `crash`, `on_ext4` and `steps`.
CrashFinding DescribeCrash(const Crash& crash);
/// Has all but the answer of the check.
CrashFinding DescribeCause(const Cause& cause);
/// For a start of --run that has failed by itself. `end` is a crash at the end of its recording.
CrashFinding DescribeFailedStart(const Crash& end, const RecordedCommand& run);
/// For a further life whose commit has no effect. `line` is a crash just after its promise.
CrashFinding DescribeLostCommit(const Crash& line);

}  // namespace cleave
