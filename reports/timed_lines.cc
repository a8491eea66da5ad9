// See timed_lines.h. A line has the time at which its first byte was in the file.
#include "reports/timed_lines.h"

#include <algorithm>
#include <fstream>
#include <limits>
#include <map>

#include "harness/run/record/log_times.h"
#include "reports/html.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

struct LogGrowth {
  int64_t time = 0, distance = 0;  // from the nearest moment
  int64_t begin = 0, end = 0;      // bytes
};

struct GrownLog {
  int64_t size = 0;
  std::vector<LogGrowth> growths;
};

std::map<fs::path, GrownLog> ReadGrowths(const fs::path& run, int64_t from, int64_t to,
                                         const std::vector<int64_t>& moments) {
  std::map<fs::path, GrownLog> logs;
  std::ifstream in(run / kLogTimesFile);
  std::string name;
  if (!std::getline(in, name) || name != kLogTimesHead) return logs;
  for (int64_t ms = 0, size = 0; std::getline(in >> ms >> size >> std::ws, name);) {
    if (name.starts_with('/') || name.find("..") != std::string::npos || size < 0) continue;
    GrownLog& log = logs[name];
    if (size < log.size) log = {};  // it was rotated
    const int64_t begin = std::exchange(log.size, size);
    if (ms < from / 1'000'000 || ms > to / 1'000'000) continue;
    LogGrowth growth{ms * 1'000'000, INT64_MAX, begin, size};
    for (const int64_t moment : moments) {
      growth.distance = std::min(growth.distance, std::abs(moment - growth.time));
    }
    log.growths.push_back(growth);
  }
  return logs;
}

/// The first `most` lines that begin within the growth.
std::vector<std::string> LinesOfGrowth(std::ifstream& in, const LogGrowth& growth, size_t most) {
  constexpr size_t kLongestLine = 400;
  in.clear();
  in.seekg(std::max<int64_t>(0, growth.begin - 1));
  if (growth.begin > 0) in.ignore(std::numeric_limits<std::streamsize>::max(), '\n');
  std::vector<std::string> lines;
  for (std::string line; lines.size() < most && in.tellg() < growth.end && getline(in, line);) {
    if (!line.empty()) lines.push_back(Shorten(line, kLongestLine));
  }
  return lines;
}

}  // namespace

std::vector<TimedLine> ReadTimedLines(const fs::path& run, int64_t from, int64_t to,
                                      const std::vector<int64_t>& moments, size_t most, bool* cut) {
  std::vector<TimedLine> lines;
  if (run.empty()) return lines;
  for (auto& [name, log] : ReadGrowths(run, from, to, moments)) {
    const fs::path file = run / "nodes" / name;
    std::error_code gone;
    // A suite keeps only the end of some logs.
    if (fs::file_size(file, gone) < static_cast<uint64_t>(log.size) || gone) continue;
    std::ranges::stable_sort(log.growths, {}, &LogGrowth::distance);
    std::ifstream in(file, std::ios::binary);
    size_t room = most;
    for (const LogGrowth& growth : log.growths) {
      std::vector<std::string> texts = LinesOfGrowth(in, growth, room + 1);
      const bool full = texts.size() > room;
      if (full) texts.pop_back();
      room -= texts.size();
      for (std::string& text : texts) {
        lines.push_back({growth.time, name.parent_path(), std::move(text)});
      }
      *cut = *cut || full;
      if (full) break;
    }
  }
  std::ranges::stable_sort(lines, {}, &TimedLine::time);
  return lines;
}

}  // namespace cleave
