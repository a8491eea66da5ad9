// Notices the files that the servers of a local cluster open for writing. A file outside a node's
// own folders is shared by all nodes and all runs, and no disk fault reaches it.
#pragma once

#include <filesystem>
#include <optional>
#include <set>

namespace cleave {

/// From now on, watches the nodes that this thread starts. They can then have no disks or clocks of
/// their own, because the kernel allows only one such watcher.
void WatchFilesOfServers();

/// From now on, those nodes cannot write, rename or remove a file that exists already. A server may
/// have a default folder for its data, which no command names and in which the user keeps data.
void ShieldExistingFiles();

/// The files that the shield has kept from a change.
std::set<std::filesystem::path> ShieldedFiles();

/// The files since the last call that lie outside `own`. Nothing if the kernel has refused
/// the watch.
std::optional<std::set<std::filesystem::path>> TakeStrayFiles(const std::filesystem::path& own);

}  // namespace cleave
