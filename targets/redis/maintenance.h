// The actions of Redis and Valkey, from the guides "Persistence" and "High availability".
#pragma once

#include <string>
#include <vector>

#include "harness/run/target.h"

namespace cleave {

std::vector<StoreAction> RedisActions();

/// Does an action on the server or the sentinel at this address: see Target::Act.
asio::awaitable<std::string> MaintainRedis(std::string address, StoreAction action);

}  // namespace cleave
