// Takes the lines that the user's files had before a run out of the logs on a node's disk. An
// overlay copies a whole file at the first append, and a start command may copy a data directory.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace cleave {

struct EndOfDataLog {
  std::filesystem::path file;
  uint64_t begin = 0;  // of the text in the file
  std::string text;
};

/// `disk` has the logs, and `project` is the folder of the user's target file, or empty.
///
/// A log loses the beginning that it shares with a log of the project, or with a file of the user's
/// that the node has changed. If the node has done more to such a file than to append, nobody knows
/// where its lines have gone. Then every line that it has is taken out. A note replaces them.
void RemoveOldLines(const std::filesystem::path& disk, const std::filesystem::path& project,
                    std::vector<EndOfDataLog>* logs);

}  // namespace cleave
