// For tests: searches the loss that leaves a given directory.
#pragma once

#include "harness/cluster/states/crash_point.h"

namespace cleave {

/// Takes exponential time in the names that are pending.
bool CanLeave(const CrashPoint& point, const FileTree& wanted);

/// Each file with its runs of equal bytes, for the message of a test.
std::string TreeInWords(const FileTree& tree, const std::string& path = ".");

}  // namespace cleave
