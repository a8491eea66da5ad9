// Finds the history in a run's directory.
#pragma once

#include <filesystem>

namespace cleave {

/// history.jsonl, or history.jsonl.gz if a suite has compressed it.
inline std::filesystem::path HistoryFile(const std::filesystem::path& run) {
  std::error_code ignored;  // reading the file reports it
  const bool compressed =
      !exists(run / "history.jsonl", ignored) && exists(run / "history.jsonl.gz", ignored);
  return run / (compressed ? "history.jsonl.gz" : "history.jsonl");
}

}  // namespace cleave
