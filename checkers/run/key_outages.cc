// See key_outages.h.
#include "checkers/run/key_outages.h"

#include <algorithm>
#include <unordered_map>

#include "checkers/run/service_times.h"
#include "harness/history/run_course.h"

namespace cleave {
namespace {

/// A node counts as serving for this long. Its clients may all be waiting for the dead keys.
constexpr int64_t kNodeServesFor = 2'500'000'000;
/// Nothing is known of a key that nobody asks for so long, or while a fault is healed.
constexpr int64_t kLongestUnasked = 8'000'000'000, kUnaskedAtHealing = 1'000'000'000;
/// Fewer failures, or a few quick ones, may be chance.
constexpr int kFewestWitnesses = 3, kManyWitnesses = 10;
constexpr int64_t kShortestKeyOutage = 500'000'000;

struct FailedRequest {
  Times times;
  uint16_t node;
};

struct KeyProgress {
  std::vector<FailedRequest> failed;  // in the order of their calls
  std::vector<int64_t> served;
};

struct DownKey {
  ValueId key;
  int64_t begin, noticed, end;
  int witnesses = 0;
  bool came_back = false;
};

/// The key of the operation, or those of its transaction.
void ForEachKeyOf(const History& history, const Operation& op, const auto& take) {
  const ValueTable& values = history.values();
  if (op.key != kNoKey) return take(history.keys()[op.key]);
  if (op.function != kTxn || op.input == kNoValue || !values.IsList(op.input)) return;
  std::vector<ValueId> keys;
  for (const ValueId step : values.Elements(op.input)) {
    if (!values.IsList(step) || values.Elements(step).size() < 2) continue;
    const ValueId key = values.Elements(step)[1];
    if (!std::ranges::contains(keys, key)) take(keys.emplace_back(key));
  }
}

class KeyOutageSearch {
 public:
  KeyOutageSearch(const History& history, bool only_writes)
      : served_by_(history.node_names().size()) {
    for (const FaultSpan& span : history.course().faults) {
      if (span.healed && !span.action) healings_.push_back(span.healed.time);
    }
    std::ranges::sort(healings_);
    const auto ops = history.operations();
    const int64_t heal = history.course().phases.end_of_main();
    const auto in_main_phase = [&](size_t i) {
      const Times& times = history.times()[i];
      return times.call != kNoTime && times.ret != kNoTime && times.call <= heal;
    };
    for (size_t i = 0; i < ops.size(); ++i) {
      if (!in_main_phase(i)) continue;
      last_call_ = std::max(last_call_, history.times()[i].call);
      if (ServiceOf(history, i) != Service::kAway) continue;
      const FailedRequest failed = {history.times()[i], history.nodes()[i]};
      ForEachKeyOf(history, ops[i], [&](ValueId key) { keys_[key].failed.push_back(failed); });
    }
    const WriteFilter writes(history);
    for (size_t i = 0; i < ops.size() && !keys_.empty(); ++i) {
      const bool ok = only_writes ? writes.Served(i) : WasServed(history, i);
      if (!in_main_phase(i) || !ok) continue;
      const int64_t ret = history.times()[i].ret;
      served_by_[history.nodes()[i]].push_back(ret);
      ForEachKeyOf(history, ops[i], [&](ValueId key) {
        if (keys_.contains(key)) keys_[key].served.push_back(ret);
      });
    }
    for (std::vector<int64_t>& times : served_by_) std::ranges::sort(times);
  }

  /// In the order of their beginnings.
  std::vector<DownKey> Find() {
    std::vector<DownKey> all;
    for (auto& [key, course] : keys_) {
      std::ranges::sort(course.served);
      for (size_t next = 0; next < course.failed.size();) {
        const DownKey down = Follow(key, course, &next);
        const bool lasts = down.end - down.begin >= kShortestKeyOutage;
        if (down.witnesses >= (lasts ? kFewestWitnesses : kManyWitnesses)) all.push_back(down);
      }
    }
    std::ranges::sort(all, {}, [](const DownKey& one) { return std::pair(one.begin, one.key); });
    JoinSuccessors(&all);
    return all;
  }

  bool Unfinished(const DownKey& down) const { return !down.came_back && down.end >= last_call_; }

 private:
  /// Takes the failed requests from `next` on that belong to one outage.
  DownKey Follow(ValueId key, const KeyProgress& course, size_t* next) const {
    const Times first = course.failed[*next].times;
    const auto service = std::ranges::upper_bound(course.served, first.call);
    const int64_t back = service == course.served.end() ? INT64_MAX : *service;
    DownKey down = {key, first.call, first.ret, first.call};
    down.came_back = back != INT64_MAX;
    for (int64_t known = first.ret; *next < course.failed.size(); ++*next) {
      const auto& [times, node] = course.failed[*next];
      if (times.call >= back || times.call - known > kLongestUnasked) break;
      if (times.call - known > kUnaskedAtHealing && Healed(known, times.call)) break;
      known = std::max(known, times.ret);
      // The service of other keys must lie within the outage, or all keys may have been down.
      if (!Served(node, std::max(down.noticed, times.call - kNodeServesFor), times.call)) continue;
      ++down.witnesses;
      down.end = std::max(down.end, std::min(times.ret, back));
    }
    return down;
  }

  /// A workload replaces its keys, also those that are down. Their outage goes on in the new keys.
  void JoinSuccessors(std::vector<DownKey>* all) const {
    for (size_t i = all->size(); i-- > 0;) {
      DownKey& down = (*all)[i];
      const int64_t latest = down.came_back ? INT64_MIN : down.end + kUnaskedAtHealing;
      for (size_t j = i + 1; j < all->size() && (*all)[j].begin <= latest; ++j) {
        const DownKey& later = (*all)[j];
        if (Healed(down.noticed, later.begin)) break;
        if (later.end <= down.end) continue;
        down.end = later.end;
        down.came_back = later.came_back;
      }
    }
  }

  static bool HasTimeWithin(const std::vector<int64_t>& times, int64_t from, int64_t until) {
    const auto next = std::ranges::lower_bound(times, from);
    return next != times.end() && *next <= until;
  }
  bool Served(uint16_t node, int64_t from, int64_t until) const {
    return HasTimeWithin(served_by_[node], from, until);
  }
  bool Healed(int64_t from, int64_t until) const { return HasTimeWithin(healings_, from, until); }

  std::unordered_map<ValueId, KeyProgress> keys_;  // only those with a failed request
  std::vector<std::vector<int64_t>> served_by_;    // each node
  std::vector<int64_t> healings_;
  int64_t last_call_ = INT64_MIN;
};

}  // namespace

KeyOutages::KeyOutages(const History& history, bool only_writes) {
  KeyOutageSearch search(history, only_writes);
  for (const DownKey& down : search.Find()) {
    const Json key = history.values().ToJson(down.key);
    outages_.emplace_back(down.noticed,
                          Outage{down.end - down.begin, search.Unfinished(down), down.begin,
                                 key.is_string() ? key.get<std::string>() : DumpJson(key)});
  }
  std::ranges::stable_sort(outages_, {}, &std::pair<int64_t, Outage>::first);
}

Outage KeyOutages::Longest(int64_t from, int64_t until) const {
  Outage longest;
  auto each = std::ranges::lower_bound(outages_, from, {}, &std::pair<int64_t, Outage>::first);
  for (; each != outages_.end() && each->first < until; ++each) {
    Outage outage = each->second;
    const int64_t end = outage.begin + outage.length;
    outage.begin = std::max(outage.begin, from);
    outage.length = end - outage.begin;
    if (outage.length > longest.length) longest = std::move(outage);
  }
  return longest;
}

}  // namespace cleave
