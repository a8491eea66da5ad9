// Tests how the runner keeps listening after a timeout.
#include <gmock/gmock.h>

#include <set>

#include "harness/base/temporary_directory_test.h"
#include "harness/run/runner.h"
#include "harness/run/sleep.h"

namespace cleave {
namespace {

/// Answers once its process is among the `released` ones.
class HeldClient : public Client {
 public:
  explicit HeldClient(const std::set<int32_t>& released) : released_(released) {}

  asio::awaitable<Completion> Invoke(const Invocation& call) override {
    while (!released_.contains(call.process)) co_await Sleep(std::chrono::milliseconds(1));
    co_return Succeeded(7);
  }

 private:
  const std::set<int32_t>& released_;
};

class LateAnswers : public testing::Test {
 protected:
  /// Makes the calls on one thread, and returns the events, such as "0 invoke".
  std::vector<std::string> Call(const char* f, int times, int64_t listen) {
    const TemporaryDirectory directory;
    Journal journal(directory / "history.jsonl");
    std::vector<std::string> events;
    RunnerConfig config;
    config.journal = &journal;
    config.op_timeout = kMillisecond;
    config.listen = [listen] { return listen; };
    config.open = [this](int32_t, int32_t) { return std::make_unique<HeldClient>(released_); };
    config.observe = [&](const Event& event) {
      events.push_back(std::to_string(event.process) + " " + EventTypeName(event.type));
      if (after_.contains(events.back())) asio::post(io_, after_.at(events.back()));
    };
    runner_.emplace(io_.get_executor(), config);
    asio::co_spawn(io_, runner_->Run(gen::Limit(times, gen::Repeat(MakeOp(f)))),
                   [](const std::exception_ptr& error) { EXPECT_FALSE(error); });
    io_.run();
    runner_.reset();
    return events;
  }

  asio::io_context io_;
  std::optional<Runner> runner_;
  std::set<int32_t> released_;
  std::map<std::string, std::function<void()>> after_;  // what follows each event
};

TEST_F(LateAnswers, AreRecordedWhileANewProcessGoesOn) {
  after_["1 invoke"] = [this] { released_.insert(0); };
  after_["0 ok"] = [this] { released_.insert(1); };
  EXPECT_THAT(Call("read", 2, 100 * kSecond),
              testing::ElementsAre("0 invoke", "1 invoke", "0 ok", "1 ok"));
}

TEST_F(LateAnswers, AnOperationWithoutOneTimesOutOnce) {
  EXPECT_THAT(Call("write", 1, kMillisecond), testing::ElementsAre("0 invoke", "0 info"));
}

TEST_F(LateAnswers, OnlyTheOldestOverdueOperationsKeepTheirClients) {
  after_["3 info"] = [this] { runner_->StopListening(); };
  EXPECT_THAT(Call("write", 4, 100 * kSecond),
              testing::ElementsAre("0 invoke", "1 invoke", "2 invoke", "3 invoke", "3 info",
                                   "0 info", "1 info", "2 info"));
}

}  // namespace
}  // namespace cleave
