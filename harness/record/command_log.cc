// See command_log.h.
#include "harness/record/command_log.h"

#include <cmath>
#include <fstream>
#include <sstream>

#include "harness/record/recorded_command.h"

namespace cleave {

std::vector<PrintedLine> PrintedLinesOfRun(const std::filesystem::path& run) {
  constexpr double kLatestSecond = 1e9;
  std::vector<PrintedLine> lines;
  if (run.empty()) return lines;
  std::ifstream log(run / kCommandsLog);
  for (std::string line; std::getline(log, line);) {
    std::istringstream in(line);
    double seconds = 0;
    std::string option, text;
    if (!(in >> seconds >> option) || !option.ends_with(':')) continue;
    if (!std::getline(in.ignore(), text) || seconds < 0 || seconds > kLatestSecond) continue;
    option.pop_back();
    lines.push_back({std::llround(seconds * 1e9), "--" + option, text});
  }
  return lines;
}

}  // namespace cleave
