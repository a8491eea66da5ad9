// Finds the current master, connects to it, and executes commands there as one unit.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "targets/redis/clients.h"

namespace cleave {

/// How commands affect the data. It decides what WAIT needs to confirm them.
enum class RedisEffect : uint8_t { kReads, kMayWrite, kWrites };

/// A connection to the master that a sentinel names. It takes one execution at a time.
class RedisMaster {
 public:
  explicit RedisMaster(RedisClientOptions options) : options_(std::move(options)) {}

  /// Executes the commands and returns an answer for each, none of which is an error. Several
  /// commands become one transaction (MULTI). Throws StoreError. The connection is not used again
  /// after an error.
  asio::awaitable<std::vector<RedisReply>> Execute(std::vector<RedisCommand> commands,
                                                   RedisEffect effect);

 private:
  asio::awaitable<void> Find();
  asio::awaitable<void> AskSentinel();
  asio::awaitable<void> Connect();

  const RedisClientOptions options_;
  std::unique_ptr<RedisConnection> asked_;  // the connection to the sentinel
  std::chrono::steady_clock::time_point asked_at_;
  RedisEndpoint named_;
  std::unique_ptr<RedisConnection> master_;
};

}  // namespace cleave
