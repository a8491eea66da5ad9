// See maintenance.h. Each command only begins its work, so the server is asked until it is done.
#include "targets/redis/maintenance.h"

#include "targets/redis/sentinel.h"
#include "targets/running/time_limits.h"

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
    if (role.connected) co_return "from " + before.address + " to " + role.follows.address;
  }
}

asio::awaitable<std::string> SaveRedis(std::string address, bool log,
                                       std::chrono::milliseconds limit) {
  RedisConnection server(address, kRedisPort);
  co_await server.Open(limit);
  const RedisCommand begin = {log ? "BGREWRITEAOF" : "BGSAVE"}, ask = {"INFO", "persistence"};
  co_await AskRedis(server, begin, limit);
  for (;;) {
    const RedisReply info = co_await AskRedis(server, ask, limit);
    const auto has = [&](const char* text) { return info.text.find(text) != std::string::npos; };
    if (log ? has("aof_rewrite_in_progress:0") && has("aof_rewrite_scheduled:0")
            : has("rdb_bgsave_in_progress:0")) {
      if (has(log ? "aof_last_bgrewrite_status:ok" : "rdb_last_bgsave_status:ok")) co_return "";
      throw std::runtime_error(begin[0] + " ended with an error: see redis.log");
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
           .disrupts = true}};
}

asio::awaitable<std::string> MaintainRedis(std::string address, StoreAction action) {
  if (action.name == "failover") return FailOverRedis(std::move(address), action.timeout);
  return SaveRedis(std::move(address), action.name == "rewrite-aof", action.timeout);
}

}  // namespace cleave
