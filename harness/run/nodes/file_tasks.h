// The tasks of Node::Perform that work on files. They block, and use nothing but their arguments.
#pragma once

#include <filesystem>

#include "harness/base/json.h"

namespace cleave {

/// The folders that Cleave made for a node. No task changes anything outside them. An empty path
/// contains nothing.
struct OwnFolders {
  std::filesystem::path data = {}, scratch = {};
};

/// Does what task["do"] names. If the result has "synced": false, the caller must make the change
/// durable with Node::SyncDisk, because a power loss must not undo it.
Json DoFileTask(const OwnFolders& own, const Json& task);

}  // namespace cleave
