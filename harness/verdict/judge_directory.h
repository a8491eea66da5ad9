// The verdict on a test of the target `directory`, from its states.json.
#pragma once

#include "harness/record/directory_record.h"
#include "harness/verdict/judge.h"

namespace cleave {

inline bool IsRunOnDirectory(const RecordedRun& run) {
  return run.test && TestsDirectory(run.test->options);
}

/// The judgement has its summary.
Judgement JudgeDirectory(const RecordedRun& run);

}  // namespace cleave
