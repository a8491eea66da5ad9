// The cgroup of the store's container, as a privileged container of the same pod sees it. Signals
// are no use there: the store is in another pid namespace, and mostly its pid 1.
#pragma once

#include <filesystem>
#include <string>

#include "harness/base/json.h"

namespace cleave {

class ContainerCgroup {
 public:
  ContainerCgroup() = default;
  explicit ContainerCgroup(std::filesystem::path path) : path_(std::move(path)) {}
  /// Searches for the runtime's id of a container. The path is empty unless there is a cgroup
  /// that can be frozen and killed.
  static ContainerCgroup Find(const std::filesystem::path& root, const std::string& id);

  const std::filesystem::path& path() const { return path_; }
  /// "cgroup": the kernel's id of it; "alive"; "frozen".
  Json State() const;

  // These do nothing once the container has ended.
  void Freeze() const;
  /// Thaws only what an agent has frozen, and returns whether it did.
  bool Thaw() const;
  void Kill() const;

 private:
  void Set(const char* file, char value) const;

  std::filesystem::path path_;
};

/// For the UndoJournal. It takes the path.
std::string ThawContainer(const Json& path);

}  // namespace cleave
