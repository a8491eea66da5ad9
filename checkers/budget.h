// The time and the memory that a check may use. A check has one budget, and its searches, notes and
// explanations get parts of it. No part ends later or is larger than the whole. A checker reads no
// other clock. Every loop that can take more than a few passes over the history counts its steps.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <stdexcept>
#include <string>

#include "harness/base/format.h"

namespace cleave {

struct CheckOptions;

/// The text says where the checker was. Anomalies that it found before remain true.
class OverBudget : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// A small value. Each thread needs its own copy.
class Budget {
 public:
  using Time = std::chrono::steady_clock::time_point;
  using Duration = std::chrono::steady_clock::duration;

  /// The budget of a whole check.
  explicit Budget(const CheckOptions& options);
  explicit Budget(Duration time, uint64_t memory = uint64_t{1} << 30)
      : Budget(Now() + time, memory) {}

  static Time Now();
  /// Negative if the time is over.
  Duration Left() const { return end_ - Now(); }
  uint64_t memory() const { return memory_; }

  /// The part that ends after `most` at the latest.
  Budget Within(Duration most) const;
  /// The part for one of so many searches that run at once.
  Budget SharedBy(uint64_t searches) const;
  /// The part for making one piece of evidence smaller, which only helps the reader. It may outlast
  /// the whole by kGrace, so that a violation at the last moment still gets a short explanation.
  Budget ToExplain() const;
  static constexpr std::chrono::milliseconds kGrace{100};

  /// Counts the steps that the caller has done since it last asked, and reads the clock.
  bool Over(uint64_t steps = 0) const;
  /// Counts the steps that the caller is about to do. Throws OverBudget("out of time " + where()).
  /// It reads the clock only every few thousand steps, because that costs about twenty.
  template <class Where>
  void Step(uint64_t steps, Where where) const {
    steps_ += steps;
    if (steps_ >= kBetweenLooks && Over()) throw OverBudget(Format("out of time {}", where()));
  }
  bool Fits(uint64_t bytes) const { return bytes <= memory_; }
  /// Throws OverBudget unless the bytes fit. `what` names the last thing that they include.
  void Hold(uint64_t bytes, const char* what) const;

 private:
  static constexpr uint64_t kBetweenLooks = 4096;
  Budget(Time end, uint64_t memory) : end_(end), last_moment_(end + kGrace), memory_(memory) {}

  Time end_, last_moment_;  // the latter is for explanations, and the same in all parts
  uint64_t memory_;
  mutable uint64_t steps_ = 0;  // since the clock was read
};

/// For tests. While it exists, it is the clock of all budgets, and only their steps advance it.
class StepClock {
 public:
  static constexpr std::chrono::microseconds kStep{1};

  StepClock();
  ~StepClock();
  uint64_t steps() const { return steps_; }

 private:
  friend class Budget;
  std::atomic<uint64_t> steps_ = 0;
};

}  // namespace cleave
