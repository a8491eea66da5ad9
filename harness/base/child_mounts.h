// The mount namespaces in which the controller's children run while a cluster has private files.
// ChildProcess asks here, so no caller can forget it. All of this is thread-safe.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "harness/base/scoped_fd.h"

namespace cleave {

/// A child with this variable runs in the view of that name, or not at all. Any other child runs in
/// the view kClientsView if that exists.
inline constexpr const char* kViewVariable = "CLEAVE_FILES_OF";
inline constexpr const char* kClientsView = "clients";

/// Gives a name to a mount namespace. An empty descriptor removes the name.
void NameMounts(const std::string& name, ScopedFd mounts);

/// The namespace for a child with these variables; empty for the controller's own. Throws
/// std::system_error if they name a view that does not exist.
ScopedFd MountsFor(const std::map<std::string, std::string>& environment);

/// Calls `work` on a thread that may change its mount namespace, and passes on what it throws.
void WithOwnMounts(const std::function<void()>& work);

}  // namespace cleave
