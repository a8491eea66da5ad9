// Finds the master and executes commands there. Invariant: nothing is sent twice, and no operation
// uses a connection on which an earlier one failed.
#include "targets/redis/master.h"

#include <utility>

namespace cleave {
namespace {

using std::chrono::milliseconds;
using Kind = RedisReply::Kind;

/// The limit for connecting, and for each question before the commands. An operation with a
/// deadline of two seconds still has time to fail definitely.
constexpr milliseconds kRedisPatience{400};
/// A client asks its sentinel for the master again after this long.
constexpr milliseconds kBeforeAskingAgain{100};
/// How long replicas may take to acknowledge (WAIT).
constexpr milliseconds kWaitTime{1000};
/// Reads also write this key. So the replicas confirm an offset that is newer than everything that
/// was read.
constexpr const char* kMarker = "cleave/confirmed";

/// The commands to send, and where their answers will be.
struct RedisPipeline {
  std::vector<RedisCommand> commands;
  bool atomic = false;  // whether the commands are between MULTI and EXEC
  size_t asked = 0;     // how many commands the caller gave
  bool marked = false;
};

RedisPipeline MakeRedisPipeline(std::vector<RedisCommand> commands, RedisEffect effect,
                                const RedisClientOptions& options) {
  const int wait = options.wait;
  RedisPipeline pipeline;
  pipeline.asked = commands.size();
  pipeline.marked = wait > 0 && effect != RedisEffect::kWrites;
  pipeline.atomic = commands.size() > 1 || pipeline.marked;
  if (pipeline.atomic) pipeline.commands.push_back({"MULTI"});
  for (RedisCommand& command : commands) pipeline.commands.push_back(std::move(command));
  if (pipeline.marked) pipeline.commands.push_back({"SET", options.prefix + kMarker, ""});
  if (pipeline.atomic) pipeline.commands.push_back({"EXEC"});
  if (wait > 0) {
    pipeline.commands.push_back({"WAIT", std::to_string(wait), std::to_string(kWaitTime.count())});
  }
  return pipeline;
}

/// Extracts the answers to a transaction's commands from the answers to MULTI … EXEC.
std::vector<RedisReply> Unpacked(std::vector<RedisReply>& replies, size_t count) {
  RedisReply& exec = replies[count + 1];
  if (exec.kind == Kind::kError) {
    // No command was executed. The reason is the first command that was refused.
    const bool aborted = RedisErrorOf(exec.text).symbol == "aborted";
    for (size_t i = 0; aborted && i <= count; ++i) {
      if (replies[i].kind != Kind::kError) continue;
      throw StoreError(RedisErrorOf(replies[i].text).symbol, replies[i].text, true);
    }
    throw RedisErrorOf(exec.text);
  }
  if (exec.kind != Kind::kArray || exec.elements.size() != count) {
    throw StoreError("nonsense", "not what Redis answers to EXEC");
  }
  for (const RedisReply& reply : exec.elements) {
    // Redis does not roll back: the other commands were executed.
    if (reply.kind == Kind::kError) throw StoreError("in-part", reply.text);
  }
  return std::move(exec.elements);
}

/// Checks the answer to WAIT. Without enough acknowledgements the operation was executed on this
/// server, but may be lost with it.
void RequireConfirmed(const RedisReply& reply, int wait) {
  if (reply.kind == Kind::kInteger && reply.integer >= wait) return;
  const std::string text = reply.kind == Kind::kError
                               ? reply.text
                               : std::to_string(reply.integer) + " of " + std::to_string(wait) +
                                     " replicas acknowledged it";
  throw StoreError("not-confirmed", text);
}

}  // namespace

asio::awaitable<void> RedisMaster::AskSentinel() {
  const auto now = std::chrono::steady_clock::now();
  if (master_ && now - asked_at_ < kBeforeAskingAgain) co_return;
  if (!asked_ || !asked_->Idle()) {
    asked_ = std::make_unique<RedisConnection>(options_.sentinel.address, options_.sentinel.port);
    co_await asked_->Open(kRedisPatience);
  }
  RedisEndpoint named = co_await AskForMaster(*asked_, kRedisPatience);
  asked_at_ = now;
  if (named == named_) co_return;
  named_ = std::move(named);
  master_.reset();
}

asio::awaitable<void> RedisMaster::Connect() {
  auto connection = std::make_unique<RedisConnection>(named_.address, named_.port);
  co_await connection->Open(kRedisPatience);
  const RedisRole role = co_await AskForRole(*connection, kRedisPatience);
  if (!role.master) {
    throw StoreError("not-master", "the sentinel names " + named_.address + ", which is a replica",
                     true);
  }
  master_ = std::move(connection);
  if (options_.master) *options_.master = named_.address;
}

asio::awaitable<void> RedisMaster::Find() {
  if (master_ && !master_->Idle()) master_.reset();
  if (options_.connect) {
    if (!master_) master_ = co_await options_.connect();
    co_return;
  }
  try {
    co_await AskSentinel();
  } catch (const StoreError& error) {
    throw StoreError(error.symbol, std::string("asking the sentinel: ") + error.what(), true);
  }
  if (!master_) co_await Connect();
}

asio::awaitable<std::vector<RedisReply>> RedisMaster::Execute(std::vector<RedisCommand> commands,
                                                              RedisEffect effect) {
  co_await Find();
  std::unique_ptr<RedisConnection> master = std::move(master_);  // given back after success
  RedisPipeline pipeline = MakeRedisPipeline(std::move(commands), effect, options_);
  std::vector<RedisReply> replies = co_await master->Call(std::move(pipeline.commands));
  RedisReply confirmed;
  if (options_.wait > 0) {
    confirmed = std::move(replies.back());
    replies.pop_back();
  }
  if (pipeline.atomic) replies = Unpacked(replies, pipeline.asked + pipeline.marked);
  for (const RedisReply& reply : replies) {
    if (reply.kind == Kind::kError) throw RedisErrorOf(reply.text);
  }
  replies.resize(pipeline.asked);
  if (options_.wait > 0) RequireConfirmed(confirmed, options_.wait);
  master_ = std::move(master);
  co_return replies;
}

}  // namespace cleave
