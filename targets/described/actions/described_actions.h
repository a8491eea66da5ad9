// The fields "actions", "join" and "leave" of a description: see
// docs/reference/admin-operations.md.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/run/nodes/shard_mover.h"
#include "targets/described/description.h"
#include "targets/described/description_reader.h"

namespace cleave {

/// Fills `actions` and `action_commands`. The roles, "start", "replace" and "exits" must have been
/// read.
void ReadActions(const DescriptionReader& in, UserDescription* out);

inline bool HasMembership(const UserDescription& description) {
  return description.action_commands.contains("join");
}

/// The placeholders of "join" and "leave": those of the node that changes, and some of the node
/// that is asked, such as {leader_ip}.
Placeholders ValuesOfChange(const UserDescription& description, Placeholders node,
                            Placeholders leader);

/// Marks the actions that leave something open as moves. All placeholders that the file defines
/// must have been read.
void MarkMoves(UserDescription* out);
/// Which of "from", "to" and "key" the action's commands use. {from_ip} counts as "from". A
/// placeholder that the file defines itself keeps its meaning.
std::set<std::string> OpenPartsOfMove(const UserDescription& description,
                                      const StoreAction& action);
/// One for each ${key} or the like in an action's command. It may be meant for a shell, but Cleave
/// fills it in, and takes the action for a move.
std::vector<std::string> WarningsOfShellVariables(const UserDescription& description);
/// The placeholders that a move has beside those of its node. `values` may lack its nodes.
Placeholders ValuesOfMove(const UserDescription& description, const ShardMove& move,
                          const std::map<std::string, Placeholders>& values);

/// Sets {joining} and {members} of the node: see Target::PrepareToJoin. `values` has all nodes.
void SetJoining(const UserDescription& description, const std::string& node,
                const std::vector<std::string>& members,
                std::map<std::string, Placeholders>* values);

/// The key of a command in UserDescription::action_commands: "actions.compact.do".
std::string FieldOfAction(const StoreAction& action, bool undo);

}  // namespace cleave
