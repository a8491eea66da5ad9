// The coroutines that a storm's script has started beside itself, and its waits for them.
#pragma once

#include "harness/run/spawn.h"

namespace cleave {

using StormTime = std::chrono::nanoseconds;
using StormClock = std::chrono::steady_clock;

class StormWork {
 public:
  /// Once `over` holds, no wait takes any time.
  StormWork(const asio::any_io_executor& executor, std::function<bool()> over)
      : shared_(std::make_shared<Shared>(Shared{asio::steady_timer(executor)})),
        over_(std::move(over)) {}

  /// What `work` refers to must live until idle().
  void Begin(asio::awaitable<void> work) {
    ++shared_->running;
    asio::co_spawn(shared_->timer.get_executor(), std::move(work),
                   [shared = shared_](const std::exception_ptr& error) {
                     --shared->running;
                     if (error && !shared->error) shared->error = error;
                     shared->timer.cancel();
                   });
  }

  /// Only the script waits here. It looks at `done` whenever some work has ended.
  asio::awaitable<void> Wait(StormTime most, std::function<bool()> done = nullptr) {
    constexpr std::chrono::milliseconds kLookEvery(20);
    const auto end = StormClock::now() + most;
    while (!over() && StormClock::now() < end && !(done && done())) {
      shared_->timer.expires_at(std::min(end, StormClock::now() + kLookEvery));
      co_await shared_->timer.async_wait(kAwaitTuple);
    }
  }

  bool over() const { return shared_->error || over_(); }
  bool idle() const { return shared_->running == 0; }
  /// The first that any work has thrown.
  const std::exception_ptr& error() const { return shared_->error; }

 private:
  struct Shared {
    asio::steady_timer timer;
    int running = 0;
    std::exception_ptr error = nullptr;
  };
  const std::shared_ptr<Shared> shared_;
  const std::function<bool()> over_;
};

}  // namespace cleave
