// The lines of the nodes' logs with their times on the history's clock.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace cleave {

struct TimedLine {
  int64_t time = 0;  // nanoseconds; when the line was first seen
  std::string node, text;
};

/// The lines from `from` to `to`, in the order of their times. Each log gives at most `most`: those
/// nearest to one of the `moments`. Sets *cut if that leaves some out. Without the run's
/// log-times.tsv there are none.
std::vector<TimedLine> ReadTimedLines(const std::filesystem::path& run, int64_t from, int64_t to,
                                      const std::vector<int64_t>& moments, size_t most, bool* cut);

}  // namespace cleave
