// Reads what a user's commands have printed. harness/controller/driver/command_output.h has the
// format of the log.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace cleave {

struct PrintedLine {
  int64_t time;        // nanoseconds on the history's clock, rounded to milliseconds
  std::string option;  // "--run"
  std::string text;
};

/// Empty if the run has no such log.
std::vector<PrintedLine> PrintedLinesOfRun(const std::filesystem::path& run);

}  // namespace cleave
