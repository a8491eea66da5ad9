// See surroundings.h.
#include "checkers/transactions/registers/surroundings.h"

#include <algorithm>

#include "checkers/no_index.h"
#include "checkers/transactions/registers/isolation_core.h"

namespace cleave {

Surroundings::Surroundings(const IsolationHistory& history, std::span<const uint32_t> suspects) {
  constexpr uint32_t kReach = 400;  // on each side of a suspect
  const auto count = static_cast<uint32_t>(history.transactions.size());
  std::vector<uint32_t> sorted(suspects.begin(), suspects.end());
  std::ranges::sort(sorted);
  uint32_t next = 1;
  for (const uint32_t suspect : sorted) {
    next = std::max(next, suspect - std::min(suspect, kReach));
    for (; next < count && next <= suspect + kReach; ++next) members_.push_back(next);
  }
  for (size_t i = members_.size(); i-- > 0;) {  // without its writer, a read says nothing
    for (const ExternalRead& read : history.ReadsOf(members_[i])) members_.push_back(read.writer);
  }
  std::erase(members_, IsolationHistory::kInitial);
  std::ranges::sort(members_);
  members_.erase(std::unique(members_.begin(), members_.end()), members_.end());
  if (members_.size() > count / 2) members_.clear();
  if (!members_.empty()) part_ = Restricted(history, members_);
}

std::vector<uint32_t> Surroundings::Core(const IsolationLevel& level, const Budget& budget) const {
  if (members_.empty()) return {};
  std::vector<uint32_t> core = FindIsolationOrder(part_, level, ForATry(part_, budget)).core;
  for (uint32_t& t : core) t = members_[t - 1];
  return core;
}

WeakVerdict Surroundings::Check(WeakLevel level, const Budget& budget) const {
  if (members_.empty()) return {};
  WeakVerdict verdict = CheckWeakLevel(part_, level, budget);
  const auto renumber = [&](CommitEdge* edge) {
    for (uint32_t* t : {&edge->from, &edge->to, &edge->reader}) {
      if (*t != IsolationHistory::kInitial && *t != kNone) *t = members_[*t - 1];
    }
  };
  for (WeakStep& step : verdict.cycle) {
    renumber(&step.edge);
    for (CommitEdge& edge : step.seen_by) renumber(&edge);
  }
  return verdict;
}

std::vector<uint32_t> TransactionsOf(const std::vector<WeakStep>& cycle) {
  std::vector<uint32_t> named;
  for (const WeakStep& step : cycle) {
    named.push_back(step.edge.from);
    for (const CommitEdge& edge : step.seen_by) named.push_back(edge.to);
  }
  std::erase(named, IsolationHistory::kInitial);
  return named;
}

WeakVerdict CheckCausalLevel(const IsolationHistory& history, bool sessions, const Budget& budget) {
  constexpr size_t kManyChains = 1000;
  const WeakLevel causal{WeakLevel::Kind::kCausal, sessions};
  if ((sessions ? history.sessions : history.transactions.size() / 10) >= kManyChains) {
    WeakVerdict stale = FindCausallyStaleRead(history, sessions, budget);
    if (!stale.holds) return stale;
    const IsolationOrder order =
        FindIsolationOrder(history, {IsolationLevel::Kind::kPrefix, sessions},
                           ForATry(history, budget.Within(budget.Left() / 3)));
    if (order.decision == IsolationOrder::Decision::kHolds) return {};
    WeakVerdict nearby = Surroundings(history, order.core).Check(causal, budget);
    if (!nearby.holds) return nearby;
  }
  return CheckWeakLevel(history, causal, budget);
}

}  // namespace cleave
