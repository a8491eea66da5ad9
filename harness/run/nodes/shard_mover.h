// How a target moves data from one replica group to another: see docs/shards.md.
#pragma once

#include <set>
#include <string>

#include "harness/run/target.h"

namespace cleave {

/// The StoreAction::group of a move, unless its target file names another.
inline constexpr char kMovesGroup[] = "moves";
inline bool IsMove(const StoreAction& action) { return action.moves; }

/// What Cleave chooses for one move. An operation that does not name a value ignores it.
struct ShardMove {
  std::string from, to;            // names of groups
  std::string from_node, to_node;  // their leaders, or other members if no leader is known
  std::string key;
};

/// GroupTeller::mover.
class ShardMover {
 public:
  virtual ~ShardMover() = default;
  /// Which of "from", "to" and "key" the operation leaves to Cleave.
  virtual std::set<std::string> LeftOpenBy(const StoreAction& action) const = 0;
  /// Takes the place of Target::Act if the operation leaves something open.
  virtual asio::awaitable<std::string> Move(const StoreAction& action, Node& node, ShardMove move,
                                            bool undo) = 0;

  std::string key_in_use = "0";  // that of the last operation which a client has begun
};

}  // namespace cleave
