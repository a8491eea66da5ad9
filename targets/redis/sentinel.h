// Questions that clients and the target ask sentinels and servers.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "targets/redis/connection.h"

namespace cleave {

inline constexpr uint16_t kRedisPort = 6379;
inline constexpr uint16_t kSentinelPort = 26379;
/// The name of the one master that the sentinels watch.
inline constexpr const char* kRedisMasterName = "cleave";

struct RedisEndpoint {
  std::string address;
  uint16_t port = 0;
  bool operator==(const RedisEndpoint&) const = default;
};

/// Sends one question and returns its answer. Throws StoreError, which is always definite.
asio::awaitable<RedisReply> AskRedis(RedisConnection& connection, RedisCommand question,
                                     std::chrono::milliseconds timeout);

/// Asks a sentinel for the master (SENTINEL GET-MASTER-ADDR-BY-NAME). The arguments must outlive
/// the call. Throws StoreError, which is always definite; "no-master" when the sentinel names none.
asio::awaitable<RedisEndpoint> AskForMaster(RedisConnection& sentinel,
                                            std::chrono::milliseconds timeout);

/// A server's answer to ROLE.
struct RedisRole {
  bool master = false;
  size_t replicas = 0;     // of a master: how many replicas are connected
  RedisEndpoint follows;   // of a replica: its master
  bool connected = false;  // of a replica: it has the master's data and receives its changes
};

/// Throws StoreError, which is always definite.
asio::awaitable<RedisRole> AskForRole(RedisConnection& server, std::chrono::milliseconds timeout);

/// What a sentinel knows about its master (SENTINEL MASTER).
struct SentinelView {
  RedisEndpoint master;
  size_t other_sentinels = 0;  // how many other sentinels this one knows
  size_t replicas = 0;         // how many replicas this one knows
};

/// Throws StoreError, which is always definite.
asio::awaitable<SentinelView> AskForView(RedisConnection& sentinel,
                                         std::chrono::milliseconds timeout);

}  // namespace cleave
