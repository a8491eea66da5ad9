// An agent's hold on its machine: a lock against other runs, and a folder of its own.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/base/scoped_fd.h"

namespace cleave {

/// Keeps other runs from this net namespace, whatever their user and directory, until the
/// descriptor is closed. Throws if one is there and does not end within a few seconds.
ScopedFd LockMachine(const std::string& run, const std::string& node);

class AgentFolder {
 public:
  /// Makes the folder, or takes over that of a killed agent. Throws, and changes nothing, if it is
  /// in use or if no agent of this user made it.
  explicit AgentFolder(std::filesystem::path path);

  const std::filesystem::path& path() const { return path_; }
  /// Replays the undo journal and empties the folder. Returns what it did, in words.
  std::vector<std::string> Clean();
  void Remove();

 private:
  std::filesystem::path path_;
  ScopedFd lock_;
};

}  // namespace cleave
