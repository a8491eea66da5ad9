// Redis from Debian: a master, its replicas, and a sentinel on each node. The sentinels agree on
// the master.
#pragma once

#include "harness/run/target.h"

namespace cleave {

/// The row for targets/registry.cc.
TargetInfo RedisSentinelTarget();
TargetInfo ValkeyTarget();
TargetInfo RunningRedisTarget();

/// For a store that is running already.
ConnectInfo RedisConnect();

}  // namespace cleave
