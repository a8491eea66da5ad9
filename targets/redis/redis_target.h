// Redis from Debian: a master, its replicas, and a sentinel on each node. The sentinels agree on
// the master.
#pragma once

#include <string>
#include <vector>

#include "harness/run/target.h"

namespace cleave {

/// The row for targets/registry.cc.
TargetInfo RedisSentinelTarget();
TargetInfo ValkeyTarget();
TargetInfo RunningRedisTarget();
/// What the same name means as the role of a stack.
TargetInfo LoneRedisTarget();

/// For a store that is running already.
ConnectInfo RedisConnect();

std::vector<StoreAction> RedisActions();

/// Does an action on the server or the sentinel at this address: see Target::Act.
asio::awaitable<std::string> MaintainRedis(std::string address, StoreAction action);

}  // namespace cleave
