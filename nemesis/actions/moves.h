// Chooses the parties of an admin operation that moves a shard.
#pragma once

#include "harness/history/store_shape.h"
#include "harness/run/fault.h"
#include "harness/run/nodes/shard_mover.h"

namespace cleave {

/// Returns nullptr if the target cannot be told what to move.
ShardMover* MoverOf(Target& target);

/// Completes the parameters "from", "to" and "key", as far as they are `open`. The two groups
/// differ unless both are given. Throws FaultError.
void ChooseParties(const StoreShape& shape, const std::set<std::string>& open,
                   const std::string& key, Random& random, Json* parameters);

/// Renews the knowledge of the groups, and completes what the action leaves open.
asio::awaitable<void> ChooseMove(FaultContext& context, const StoreAction& action,
                                 Json* parameters);

/// Does the action, or undoes it. `parameters` come from ChooseMove, and `told` gets those of them
/// that the store was given.
asio::awaitable<std::string> ActOrMove(FaultContext& context, const StoreAction& action, Node& node,
                                       Json parameters, bool undo, Json* told);

}  // namespace cleave
