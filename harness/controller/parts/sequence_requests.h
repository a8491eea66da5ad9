// The requests that a sequence sends by itself. Each key is written once, so that no other write
// settles it. The run's checkers judge the responses.
#pragma once

#include "harness/run/clients/node_clients.h"
#include "harness/run/sleep.h"
#include "harness/run/spawn.h"
#include "harness/run/test.h"

namespace cleave {

class SequenceRequests : public RunPart {
 public:
  explicit SequenceRequests(const TestSetup& setup) : setup_(setup) {}

  /// Returns when the last write has begun. Together they span four round trips of 200 ms.
  asio::awaitable<void> BeginWrites(Node& node) {
    constexpr int kWrites = 16;
    const auto executor = co_await asio::this_coro::executor;
    std::vector<Op> writes(kWrites);
    std::ranges::generate(writes, setup_.workload.write_once);
    co_await setup_.clients->Connect(node, kWrites, MakeOp("read", nullptr, writes[0].key));
    doubtful_.clear();
    for (const Op& write : writes) {
      co_await Sleep(std::chrono::milliseconds(50));
      if (ended_) break;
      ++open_;
      Spawn(executor, "a write of a sequence", Write(node, write));
    }
  }

  /// Waits for the writes, and reads those whose outcome is unknown.
  asio::awaitable<void> ReadBack(Node& node) {
    constexpr int kMostFailedReads = 10;
    constexpr std::chrono::milliseconds kPause(200);
    while (open_ > 0 && !ended_) co_await Sleep(kPause);
    int failures = 0;
    for (size_t i = 0; i < doubtful_.size() && failures < kMostFailedReads && !ended_;) {
      const Op read = MakeOp("read", nullptr, doubtful_[i]);
      const Completion done = co_await setup_.clients->Ask(node, read, Recorded::kYes);
      if (done.outcome == Outcome::kOk) {
        ++i;
      } else {
        ++failures;
        co_await Sleep(kPause);
      }
    }
  }

  asio::awaitable<void> AfterFaults() override {
    ended_ = true;
    co_return;
  }

 private:
  asio::awaitable<void> Write(Node& node, Op write) {
    write.timeout = 5 * kSecond;  // The store should give up before the client does.
    setup_.workload.read_at_end(write.key.get<std::string>());
    const Completion done = co_await setup_.clients->Ask(node, write, Recorded::kYes);
    if (done.outcome == Outcome::kInfo) doubtful_.push_back(write.key);
    --open_;
  }

  const TestSetup& setup_;
  std::vector<Json> doubtful_;  // keys
  int open_ = 0;
  bool ended_ = false;
};

}  // namespace cleave
