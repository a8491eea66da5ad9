// Keeps the programs of a local run away from the Unix sockets of the machine's services. A net
// namespace does not, because a socket is found by its file. So the run's mount namespace has
// /dev/null over each such file, and a connection is refused.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <set>
#include <vector>

#include "harness/base/scoped_fd.h"

namespace cleave {

class MachineSockets {
 public:
  /// Call it outside of the namespaces. The sockets at or below `shared` stay reachable.
  explicit MachineSockets(const std::vector<std::filesystem::path>& shared);

  /// Covers those that are not covered yet. The caller needs a mount namespace of its own. Throws
  /// std::system_error.
  void Cover() const;
  /// Does that several times a second for ever, because a service may start during a run.
  [[noreturn]] void KeepCovered() const;

 private:
  /// Of the sockets that are bound in the machine's network, as their owners have spelt them.
  std::set<std::filesystem::path> BoundNames() const;
  void Cover(const std::filesystem::path& socket) const;

  ScopedFd table_;                           // /proc/net/unix
  std::set<std::filesystem::path> folders_;  // in which a relative name may lie
  std::set<std::filesystem::path> foreign_;  // sockets that other networks may have bound
  std::vector<std::filesystem::path> shared_;
};

/// Whether this mount point is such a cover.
bool IsCoveredSocket(const std::filesystem::path& mount);

}  // namespace cleave
