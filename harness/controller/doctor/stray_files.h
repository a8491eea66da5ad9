// Notices the files that the servers of a local cluster open for writing. A file outside a node's
// own folders is shared by all nodes and all runs, and no disk fault reaches it.
#pragma once

#include <filesystem>
#include <optional>
#include <set>

#include "harness/controller/doctor/rehearsal.h"

namespace cleave {

/// Rehearses a target without private files under this watch. A signal can make a watched call fail
/// with EINTR. If that may have harmed the rehearsal, it is repeated without the watch.
Rehearsal RehearseWatchingFiles(const Plan& plan, const std::filesystem::path& folder);

/// "a, b, c, d, and 3 more".
std::string FirstFewFiles(const std::set<std::string>& files);

/// The files since the last call that lie outside `own`. Nothing if the kernel has refused
/// the watch.
std::optional<std::set<std::filesystem::path>> TakeStrayFiles(const std::filesystem::path& own);

}  // namespace cleave
