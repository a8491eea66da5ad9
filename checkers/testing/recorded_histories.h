// For tests and benchmarks: where the histories lie that other projects have recorded.
#pragma once

#include <filesystem>
#include <string>

#include "harness/base/environment.h"

namespace cleave {

/// The folder that CLEAVE_HISTORIES names. Without that variable, the path does not exist, and the
/// message of a skipped test tells the reader what to set.
inline std::filesystem::path RecordedHistories() {
  const std::string folder = EnvironmentVariable("CLEAVE_HISTORIES");
  return folder.empty() ? "$CLEAVE_HISTORIES" : folder;
}

}  // namespace cleave
