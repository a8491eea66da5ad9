// Notes when the nodes' logs grow, so that a report can put their lines on the history's clock.
// The lines' own times are no help: each store has its format, and a node's clock may be skewed.
#pragma once

#include <filesystem>
#include <thread>
#include <vector>

namespace cleave {

/// Each line has milliseconds, the log's size then, and its path below nodes/, between tabs.
inline constexpr char kLogTimesFile[] = "log-times.tsv", kLogTimesHead[] = "version 1";

/// Watches until the thread is destroyed. Times count from now. Errors only cost the notes.
std::jthread WatchLogTimes(const std::filesystem::path& run, const std::filesystem::path& nodes);

struct LogGrowth {
  int64_t time = 0;  // nanoseconds
  uint64_t size = 0;
};

struct GrownLog {
  std::filesystem::path file;
  uint64_t size = 0;
  std::vector<LogGrowth> growths = {};

  uint64_t SizeAt(int64_t time) const;
};

/// The logs that a run has kept. The smallest comes first.
std::vector<GrownLog> FindGrownLogs(const std::filesystem::path& run);

}  // namespace cleave
