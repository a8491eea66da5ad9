// Measures how long the audit has waited for a store.
#pragma once

#include <algorithm>
#include <chrono>
#include <utility>

#include "harness/run/asio.h"
#include "harness/run/generator.h"
#include "harness/run/sleep.h"

namespace cleave {

/// The pauses between rounds, which double. A long round counts as a short one, because this
/// machine may have stood still, and the store with it.
class AuditPace {
 public:
  asio::awaitable<void> Pause() {
    co_await Sleep(pause_);
    pause_ = std::min(2 * pause_, std::chrono::milliseconds(1000));
    const auto now = std::chrono::steady_clock::now();
    waited_ += std::min<int64_t>((now - std::exchange(last_, now)).count(), 3 * kSecond);
  }
  /// For how long the store has had its chance. A difference is reported by this time.
  int64_t waited() const { return waited_; }
  /// The real time, by which the audit gives up.
  int64_t elapsed() const { return (std::chrono::steady_clock::now() - begin_).count(); }

 private:
  std::chrono::steady_clock::time_point begin_ = std::chrono::steady_clock::now(), last_ = begin_;
  std::chrono::milliseconds pause_{20};
  int64_t waited_ = 0;
};

}  // namespace cleave
