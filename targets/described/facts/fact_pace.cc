// See fact_pace.h.
#include "targets/described/facts/fact_pace.h"

#include <algorithm>

namespace cleave {

/// A fault or a busy machine delays some answers, just when they matter most. Only a costly
/// question delays all of them.
FactPace::Clock::duration FactPace::CostOfQuestion(const std::string& node, Clock::duration took) {
  constexpr size_t kTimesKept = 8;
  // The first answer may be a delayed one too.
  auto& times = times_.try_emplace(node, 1, Clock::duration::zero()).first->second;
  times.push_back(took);
  if (times.size() > kTimesKept) times.pop_front();
  return std::ranges::min(times);
}

FactPace::Clock::time_point FactPace::Take(const std::string& node, ProbeAnswer::Kind kind,
                                           Clock::time_point now, Clock::duration took) {
  // No node may fit "expect" during an election, which is over sooner.
  constexpr std::chrono::seconds kUselessForGood{10};
  const bool unexpected = kind == ProbeAnswer::kUnexpected;
  if (kind == ProbeAnswer::kForbidden || (unexpected && source_.until_unexpected)) {
    spent_.insert(node);
    return now;
  }
  if (!running_) return source_.NextQuestion(now, CostOfQuestion(node, took));

  // The node may still be working on the question.
  if (kind == ProbeAnswer::kLate) return source_.NextQuestion(now, std::chrono::hours(1));
  if (kind == ProbeAnswer::kYes) useless_since_.reset();
  const bool useless = unexpected || kind == ProbeAnswer::kUnusable ||
                       kind == ProbeAnswer::kRejected || kind == ProbeAnswer::kNotOffered;
  if (!useless) return source_.NextQuestion(now, took);

  useless_since_ = useless_since_.value_or(now);
  const Clock::duration wasted = now - *useless_since_;
  gave_up_ = gave_up_ || wasted >= kUselessForGood;
  return source_.NextQuestion(now + wasted, took);
}

}  // namespace cleave
