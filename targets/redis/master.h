// Finds the current master, connects to it, and executes commands there as one unit.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "targets/redis/sentinel.h"

namespace cleave {

/// How commands affect the data. It decides what WAIT needs to confirm them.
enum class RedisEffect : uint8_t { kReads, kMayWrite, kWrites };

/// A connection to the master that a sentinel names. It takes one execution at a time.
class RedisMaster {
 public:
  RedisMaster(const RedisEndpoint& sentinel, int wait) : sentinel_(sentinel), wait_(wait) {}

  /// Executes the commands and returns an answer for each, none of which is an error. Several
  /// commands become one transaction (MULTI). Throws StoreError. The connection is not used again
  /// after an error.
  asio::awaitable<std::vector<RedisReply>> Execute(std::vector<RedisCommand> commands,
                                                   RedisEffect effect);

 private:
  asio::awaitable<void> Find();
  asio::awaitable<void> AskSentinel();
  asio::awaitable<void> Connect();

  const RedisEndpoint sentinel_;
  const int wait_;
  std::unique_ptr<RedisConnection> asked_;  // the connection to the sentinel
  std::chrono::steady_clock::time_point asked_at_;
  RedisEndpoint named_;
  std::unique_ptr<RedisConnection> master_;
};

}  // namespace cleave
