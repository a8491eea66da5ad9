// Makes durable what Cleave writes into a node's data directory. Otherwise a power loss would take
// it, and the store would be blamed. Node::SyncDisk would also save what the store has not synced.
#pragma once

#include <filesystem>

namespace cleave {

/// Syncs a file and its name. Returns whether the disk did that.
bool SyncWithName(const std::filesystem::path& file);

}  // namespace cleave
