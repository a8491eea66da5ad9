// See budget.h.
#include "checkers/budget.h"

#include <algorithm>
#include <utility>

#include "checkers/checker.h"
#include "harness/base/format.h"

namespace cleave {
namespace {

constexpr std::chrono::seconds kMostToExplain{5};
constexpr uint64_t kStepsOfALook = 20;

std::atomic<StepClock*> step_clock = nullptr;

}  // namespace

Budget::Budget(const CheckOptions& options)
    : Budget((options.began ? *options.began : Now()) + options.timeout, options.memory) {}

Budget::Time Budget::Now() {
  const StepClock* const clock = step_clock;
  if (clock == nullptr) return std::chrono::steady_clock::now();
  return Time() + StepClock::kStep * static_cast<int64_t>(clock->steps());
}

Budget Budget::Within(Duration most) const {
  Budget part = SharedBy(1);
  part.end_ = std::min(end_, Now() + most);
  return part;
}

Budget Budget::SharedBy(uint64_t searches) const {
  Budget part = *this;
  part.memory_ /= searches;
  part.steps_ = 0;
  return part;
}

Budget Budget::ToExplain() const {
  Budget longer = *this;
  longer.end_ = last_moment_;
  return longer.Within(kMostToExplain);
}

bool Budget::Over(uint64_t steps) const {
  steps += std::exchange(steps_, 0) + kStepsOfALook;
  if (StepClock* const clock = step_clock) clock->steps_ += steps;
  return Now() > end_;
}

void Budget::Hold(uint64_t bytes, const char* what) const {
  if (Fits(bytes)) return;
  throw OverBudget(Format("out of memory: with {}, the check takes {} bytes, and {} are allowed",
                          what, bytes, memory_));
}

StepClock::StepClock() { step_clock = this; }
StepClock::~StepClock() { step_clock = nullptr; }

}  // namespace cleave
