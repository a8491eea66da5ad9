// The values of the placeholders of one node.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "targets/described/description.h"

namespace cleave {

/// A file may give these names to its own settings, ports, roles or files, which then win.
inline constexpr char kNodeCount[] = "nodes", kMemberId[] = "member_id", kNodeIndex[] = "index";

bool DefinesPlaceholder(const UserDescription& description, const std::string& name);

/// The placeholders that are the same for all nodes. Those of "setup" are empty.
Placeholders CommonValues(const UserDescription& description, const TargetOptions& options);

/// What placeholders tell of a node.
struct NodePlace {
  std::string name, address;
  std::filesystem::path data, logs;
};

/// The placeholders of the node at places[of]. `common` has those that are the same for all nodes.
/// For `connected`, see MakeDescribedStore.
Placeholders ValuesOfNode(const UserDescription& description, const Placeholders& common,
                          const std::vector<Placeholders>& connected,
                          const std::vector<NodePlace>& places, size_t of);

/// Gives one of so many `nodes` a {member_id} that no node has had before.
void RenewMemberId(const UserDescription& description, size_t nodes, Placeholders* values);

}  // namespace cleave
