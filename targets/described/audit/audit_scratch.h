// The folder in which a command of the audit restores a copy of the data.
//
// Invariant: only Cleave's user can enter it, even if the command changes the folder's mode.
// A restored server asks for no password, so this is all that protects its socket and its files.
#pragma once

#include <string>

#include "harness/base/scoped_fd.h"

namespace cleave {

class AuditScratch {
 public:
  /// With the mount namespace of a view, the folder is only there, and not on the node's disk.
  /// Throws std::system_error.
  explicit AuditScratch(const ScopedFd& view = ScopedFd());
  ~AuditScratch();
  AuditScratch(const AuditScratch&) = delete;
  AuditScratch& operator=(const AuditScratch&) = delete;

  /// An empty folder. Its path is short enough for a Unix socket.
  std::string path() const;

 private:
  std::string outer_;
  ScopedFd lock_, root_of_view_;
};

/// Removes the folders that this user's runs have left when they were killed.
void RemoveDeadAuditScratch();

}  // namespace cleave
