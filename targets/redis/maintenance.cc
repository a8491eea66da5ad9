// The actions of Redis and Valkey, from the guides "Persistence" and "High availability". Each
// command only begins its work, so the server is asked until it is done.
#include "harness/base/format.h"
#include "targets/connect/time_limits.h"
#include "targets/redis/redis_target.h"
#include "targets/redis/sentinel.h"

namespace cleave {
namespace {

constexpr std::chrono::milliseconds kRedisChorePoll{10};

asio::awaitable<std::string> FailOverRedis(std::string address, std::chrono::milliseconds limit) {
  RedisConnection sentinel(address, kSentinelPort);
  co_await sentinel.Open(limit);
  const RedisEndpoint before = co_await AskForMaster(sentinel, limit);
  const RedisCommand failover = {"SENTINEL", "FAILOVER", kRedisMasterName};
  co_await AskRedis(sentinel, failover, limit);
  // The sentinels take about ten seconds to make a replica of the old master.
  for (;;) {
    co_await SpareTheStore();
    RedisConnection old(before.address, before.port);  // its new role closes all connections
    co_await old.Open(limit);
    const RedisRole role = co_await AskForRole(old, limit);
    if (role.connected) co_return Format("from {} to {}", before.address, role.follows.address);
  }
}

/// Returns the address of the server that has taken over.
asio::awaitable<std::string> HandOverRedis(std::string master, RedisCommand failover,
                                           std::chrono::milliseconds limit) {
  for (;;) {
    RedisConnection server(master, kRedisPort);
    co_await server.Open(limit);
    const RedisRole role = co_await AskForRole(server, limit);
    if (role.connected) co_return role.follows.address;
    try {
      if (role.master) co_await AskRedis(server, failover, limit);
    } catch (const StoreError&) {  // It is under way, or the replica is not online yet.
    }
    co_await SpareTheStore(kRedisChorePoll);
  }
}

/// The sentinels know nothing of FAILOVER, so the master takes over again before they react.
asio::awaitable<std::string> SwapRedisRoles(std::string address, std::chrono::milliseconds limit) {
  RedisConnection sentinel(address, kSentinelPort);
  co_await sentinel.Open(limit);
  const RedisEndpoint master = co_await AskForMaster(sentinel, limit);
  RedisConnection server(master.address, kRedisPort);
  co_await server.Open(limit);
  const RedisRole role = co_await AskForRole(server, limit);
  if (role.replicas == 0) throw std::runtime_error(Format("{} has no replica", master.address));
  const RedisCommand there = {"FAILOVER", "TIMEOUT", "1000"};
  const RedisCommand back = {"FAILOVER", "TO",  master.address, std::to_string(kRedisPort),
                             "TIMEOUT",  "1000"};
  const std::string other = co_await HandOverRedis(master.address, there, limit);
  co_await HandOverRedis(other, back, limit);
  co_return Format("from {} to {} and back", master.address, other);
}

asio::awaitable<std::string> SaveRedis(std::string address, bool log,
                                       std::chrono::milliseconds limit) {
  RedisConnection server(address, kRedisPort);
  co_await server.Open(limit);
  const RedisCommand begin = {log ? "BGREWRITEAOF" : "BGSAVE"}, ask = {"INFO", "persistence"};
  co_await AskRedis(server, begin, limit);
  for (;;) {
    const RedisReply info = co_await AskRedis(server, ask, limit);
    const auto has = [&](const char* text) { return info.text.contains(text); };
    if (log ? has("aof_rewrite_in_progress:0") && has("aof_rewrite_scheduled:0")
            : has("rdb_bgsave_in_progress:0")) {
      if (has(log ? "aof_last_bgrewrite_status:ok" : "rdb_last_bgsave_status:ok")) co_return "";
      throw std::runtime_error(Format("{} ended with an error: see redis.log", begin[0]));
    }
    co_await SpareTheStore(kRedisChorePoll);
  }
}

}  // namespace

std::vector<StoreAction> RedisActions() {
  // A server has one child at a time.
  return {{.name = "rewrite-aof", .summary = "rewrites the append-only file", .group = "child"},
          {.name = "save", .summary = "saves a snapshot in the background", .group = "child"},
          {.name = "failover",
           .summary = "tells a sentinel to promote a replica",
           .nodes = 2,
           .disrupts = true},
          {.name = "swap-roles",
           .summary = "lets the master hand over to a replica with FAILOVER, and take over again",
           .nodes = 2,
           .disrupts = true,
           .timeout = std::chrono::seconds(10)}};
}

asio::awaitable<std::string> MaintainRedis(std::string address, StoreAction action) {
  if (action.name == "failover") return FailOverRedis(std::move(address), action.timeout);
  if (action.name == "swap-roles") return SwapRedisRoles(std::move(address), action.timeout);
  return SaveRedis(std::move(address), action.name == "rewrite-aof", action.timeout);
}

}  // namespace cleave
