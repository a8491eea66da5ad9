// Follows the files in a node's log directory, so that the controller can keep copies.
#pragma once

#include <filesystem>
#include <functional>
#include <map>

#include "harness/base/json.h"

namespace cleave {

class LogTail {
 public:
  /// `send` gets {"file", "anew", "bytes"}. "anew": the file was replaced or truncated.
  LogTail(std::filesystem::path folder, std::function<void(Json)> send)
      : folder_(std::move(folder)), send_(std::move(send)) {}

  /// Sends the next piece of each file that has grown.
  void Step() { Walk("", false); }
  /// Sends all that is written. If a file is more than 32 MiB ahead, a line says what is left out.
  void Flush() { Walk("", true); }

 private:
  struct Place {
    uint64_t inode = 0, sent = 0;
  };
  void Walk(const std::filesystem::path& below, bool whole);
  void Follow(const std::filesystem::path& name, bool whole);

  std::filesystem::path folder_;
  std::function<void(Json)> send_;
  std::map<std::filesystem::path, Place> places_;
};

/// Adds a piece to the copy in `folder`. Throws for a name that leads out of it.
void WriteLogPiece(const std::filesystem::path& folder, const Json& piece);

}  // namespace cleave
