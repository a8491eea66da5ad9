// See majorities.h.
#include "nemesis/leaders/majorities.h"

#include <algorithm>

namespace cleave {

void KnownMajorities::Note(const NodeGroup& group, Served served) {
  if (served == Served::kNothing) {
    if (!served_.contains(group) && group != all_) ++failures_[group];
    return;
  }
  failures_.erase(group);
  if (served == Served::kSomeKeys) {
    ++partial_[group];
    return;
  }
  served_.insert(group);
  std::erase_if(always_needed_, [&group](int node) { return !group.contains(node); });
}

bool KnownMajorities::LacksKeys(const NodeGroup& group) const {
  constexpr int kMostAttempts = 2;
  if (served_.contains(group) || !partial_.contains(group)) return false;
  return partial_.at(group) >= kMostAttempts;
}

bool KnownMajorities::MustServe(const NodeGroup& group) const {
  return always_needed_.empty() && served_.contains(group);
}

NodeGroup KnownMajorities::Choose(std::vector<int> order, bool explores) const {
  constexpr int kMostFailures = 2;
  if (explores) {
    std::ranges::stable_sort(order, {}, [this](int node) { return always_needed_.contains(node); });
  }
  std::vector<char> taken(order.size());
  std::fill_n(taken.begin(), size(), 1);
  do {
    NodeGroup group;
    for (size_t i = 0; i < order.size(); ++i) {
      if (taken[i] != 0) group.insert(order[i]);
    }
    if (!failures_.contains(group) || failures_.at(group) < kMostFailures) return group;
  } while (std::prev_permutation(taken.begin(), taken.end()));
  return all_;
}

}  // namespace cleave
