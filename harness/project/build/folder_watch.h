// Notices which files of a folder are opened. That shows a script that has long replaced itself
// with the server, and a library that an interpreter has read. It cannot tell who opened a file.
#pragma once

#include <filesystem>
#include <map>
#include <set>

#include "harness/base/scoped_fd.h"

namespace cleave {

class FolderWatch {
 public:
  FolderWatch();
  /// Also watches the folders below, and the files that their links lead to.
  explicit FolderWatch(const std::filesystem::path& folder);

  /// Watches one folder or file, as the calling thread's mounts show it.
  void Add(const std::filesystem::path& path, bool marked = false);
  /// The files that were opened or executed since the last call.
  std::set<std::filesystem::path> TakeOpened();
  /// The files that were made before the last such call.
  const std::set<std::filesystem::path>& made() const { return made_; }
  /// Those that were opened through a marked watch before the last such call.
  const std::set<std::filesystem::path>& marked() const { return marked_; }
  /// False if it may have missed a file.
  bool complete() const { return complete_; }

 private:
  ScopedFd events_;
  std::map<int, std::filesystem::path> watched_;  // by the number of the watch
  std::set<int> marked_watches_;
  std::set<std::filesystem::path> made_, marked_;
  bool complete_ = true;
};

}  // namespace cleave
