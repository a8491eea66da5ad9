// Makes a node's data directory with the store's own program once, and copies it from then on.
#pragma once

#include <filesystem>
#include <string>

#include "harness/run/cluster.h"

namespace cleave {

/// Makes the directory `data` on a node that runs no program. The first time it runs `install`,
/// which must leave a complete directory and exit with 0. Later calls copy what the first one made.
///
/// The copy is kept in $XDG_CACHE_HOME/cleave/<name>, or in ~/.cache/cleave/<name>. `name` must
/// contain the store, its version, and whatever else the result of `install` depends on. The copy
/// appears there atomically, so two runs may make it at the same time; if the folder cannot be
/// written, no copy is kept. Nor is one left on another machine. Throws std::runtime_error with the
/// output of `install`.
asio::awaitable<void> MakeDataDirectory(Node& node, std::filesystem::path data, std::string name,
                                        Program install);

}  // namespace cleave
