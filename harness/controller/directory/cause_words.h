// Tells a crash and its cause in sentences, and in the rows of a picture.
#pragma once

#include "harness/controller/directory/cause.h"
#include "harness/record/directory_record.h"

namespace cleave {

/// Equal for like calls on like files: "write #.log".
std::string KindOfCall(const Recording& recording, size_t call);

/// Has only `crash` and `steps`.
CrashFinding DescribeCrash(const Crash& crash);
/// Has all but the answer of the check.
CrashFinding DescribeCause(const Cause& cause);

}  // namespace cleave
