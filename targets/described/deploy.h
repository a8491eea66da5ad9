// Brings what a described store needs to a node on another machine.
#pragma once

#include "targets/described/described_commands.h"
#include "targets/described/description.h"

namespace cleave {

/// Throws with the file's hint if a program is missing there, or if "check" fails. `index` is the
/// node's place in the cluster, and `bin` the folder of --bin.
asio::awaitable<void> DeployDescribed(Node& node, const UserDescription& file, size_t index,
                                      std::string bin, DescribedCommands& commands,
                                      const Placeholders& values);

}  // namespace cleave
