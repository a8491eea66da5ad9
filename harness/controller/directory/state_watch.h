// Tells which names in a directory a command may have changed, without looking at the others.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>

#include "harness/base/scoped_fd.h"

namespace cleave {

/// A write through a mapping raises no event, so a file also counts if it was opened for writing.
class StateWatch {
 public:
  /// The events of inotify(7), by the path below the directory.
  using Changes = std::map<std::filesystem::path, uint32_t>;

  explicit StateWatch(std::filesystem::path root);

  /// Forgets what has happened until now. Returns false if the kernel has no room for the watches.
  bool Begin();
  /// Nothing if any name may have changed.
  std::optional<Changes> End();

 private:
  void Watch(const std::filesystem::path& folder);

  const std::filesystem::path root_;
  ScopedFd events_;
  std::map<int, std::filesystem::path> folders_;
  bool lost_track_ = true;
};

}  // namespace cleave
