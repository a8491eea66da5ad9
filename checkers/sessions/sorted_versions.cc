// See sorted_versions.h.
#include "checkers/sessions/sorted_versions.h"

#include <algorithm>
#include <string>
#include <utility>

#include "checkers/transactions/registers/order_graph.h"

namespace cleave {
namespace {

uint64_t VersionOfKey(uint32_t key, uint32_t writer) { return uint64_t{key} << 32 | writer; }

}  // namespace

SortedVersions::SortedVersions(std::vector<AssumedOrder> shared,
                               const std::vector<AssumedOrder>& all) {
  std::vector<uint32_t> priority;  // The order of the calls leaves few steps backwards.
  const auto add = [&](uint32_t key, uint32_t writer, uint32_t user) {
    if (places_.try_emplace(VersionOfKey(key, writer), priority.size()).second)
      priority.push_back(std::min(writer, user));  // A helper has the place of its reader.
  };
  for (const AssumedOrder& order : all) {
    add(order.key, order.before, order.from);
    add(order.key, order.after, order.to);
  }
  std::vector<OrderEdge> edges;
  edges.reserve(shared.size());
  for (const AssumedOrder& order : shared)
    edges.push_back({Place(order.key, order.before), Place(order.key, order.after)});
  OrderGraph graph(static_cast<uint32_t>(priority.size()));
  graph.SetCertain(std::move(edges));
  const std::vector<uint32_t> sorted = graph.Sorted(priority);
  if (sorted.size() < priority.size()) {
    places_.clear();
    return;
  }
  std::vector<uint32_t> place_of(sorted.size());
  for (uint32_t place = 0; place < sorted.size(); ++place) place_of[sorted[place]] = place;
  for (auto& [version, place] : places_) place = place_of[place];
  shared_ = std::move(shared);
  std::ranges::sort(shared_, {}, [this](const auto& one) { return Place(one.key, one.before); });
}

uint32_t SortedVersions::Place(uint32_t key, uint32_t writer) const {
  return places_.at(VersionOfKey(key, writer));
}

bool SortedVersions::Contradict(std::vector<AssumedOrder> own, const Budget& budget) const {
  if (places_.empty()) return true;
  std::vector<std::pair<uint32_t, uint32_t>> spans;
  for (const AssumedOrder& order : own) {
    if (order.after == IsolationHistory::kInitial) return true;
    const uint32_t from = Place(order.key, order.before), to = Place(order.key, order.after);
    if (to < from) spans.emplace_back(to, from);
  }
  std::ranges::sort(spans);
  const auto source = [this](const AssumedOrder& one) { return Place(one.key, one.before); };
  auto next = shared_.begin();
  for (const auto& [first, last] : spans) {
    next = std::ranges::lower_bound(next, shared_.end(), first, {}, source);
    for (; next != shared_.end() && source(*next) < last; ++next) own.push_back(*next);
  }
  budget.Step(own.size(), [] { return std::string("while the sessions are compared"); });
  return !spans.empty() && !CyclicVersions(own).empty();
}

}  // namespace cleave
