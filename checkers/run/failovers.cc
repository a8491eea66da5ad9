// See failovers.h.
#include "checkers/run/failovers.h"

#include <algorithm>
#include <map>
#include <set>

#include "checkers/run/failover_losses.h"
#include "checkers/run/key_outages.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/run_course.h"
#include "harness/history/store_shape.h"

namespace cleave {
namespace {

constexpr int64_t kLatestObservation = 3'000'000'000;  // the longest pause of the leader watch
constexpr int64_t kLongestAftermath = 30'000'000'000;  // of a fault that is healed

using FailoversByTime = std::map<int64_t, Failover>;

int64_t HealedAt(const FaultSpan& span) { return span.healed ? span.healed.time : INT64_MAX / 2; }

/// The first of the overlapping faults that made `old` lose its lead at `time`; nullptr if no fault
/// was near. Faults on that node come first, and those before `since` are used up.
const FaultSpan* CauseOfChange(const std::vector<FaultSpan>& spans, const Leaders::Change& old,
                               int64_t since, int64_t time) {
  const auto asked = [](const FaultSpan& span) { return span.asked.time; };
  const FaultSpan *own = nullptr, *other = nullptr;
  for (auto span = std::ranges::lower_bound(spans, time, {}, asked); span != spans.begin();) {
    if ((--span)->asked.time < since) break;
    const bool near = HealedAt(*span) + kLongestAftermath > time;
    if (near && other == nullptr && span->asked.time > old.time) other = &*span;
    // The node of a move only takes the call.
    const bool moves = span->action && span->injected.contains("to");
    if (moves || !std::ranges::contains(span->nodes, old.node)) continue;
    if (own == nullptr ? near : HealedAt(*span) > own->asked.time) own = &*span;
  }
  return own != nullptr ? own : other;
}

FailoversByTime BeginningsOfFailovers(const std::vector<FaultSpan>& spans, const Leaders& leaders,
                                      const OkTimes& writes) {
  FailoversByTime found;
  int64_t busy = INT64_MIN;
  for (const FaultSpan& span : spans) {
    if (span.asked.time >= busy) {
      found[span.asked.time].from = leaders.At(span.asked.time, TextAt(span.injected, "group"));
    }
    busy = std::max(busy, HealedAt(span));
  }
  // Of each group, its last leader and the time before which the faults are used up.
  std::map<std::string, std::pair<Leaders::Change, int64_t>> groups;
  for (const Leaders::Change& now : leaders.named()) {
    const auto [known, is_first] = groups.try_emplace(now.group, now, INT64_MIN);
    if (is_first) continue;
    const Leaders::Change old = std::exchange(known->second.first, now);
    int64_t& since = known->second.second;
    const FaultSpan* cause = CauseOfChange(spans, old, since, now.time);
    const int64_t begin =
        cause != nullptr ? cause->asked.time
                         : std::max(old.time, writes.LastBefore(now.time - kLatestObservation));
    Failover& failover = found[begin];
    since = std::max(begin + 1, now.time - kLatestObservation);
    // One fault may depose the leaders of several groups. The slowest one stays.
    failover.group = now.group;
    failover.from = old.node;
    failover.to = now.node;
    failover.changed = now.time;
  }
  return found;
}

void AddCauses(const std::vector<FaultSpan>& spans, FailoversByTime* found) {
  constexpr std::string_view kLag = " + lag";
  std::map<int64_t, std::vector<std::string>> names;
  std::map<int64_t, int> counts;
  for (const FaultSpan& span : spans) {
    auto& [begin, failover] = *std::prev(found->upper_bound(span.asked.time));
    if (!std::ranges::contains(names[begin], span.fault)) names[begin].push_back(span.fault);
    const int64_t stopped = span.stopped ? span.stopped.time : HealedAt(span);
    failover.stopped = failover.healed == 0 ? stopped : std::min(failover.stopped, stopped);
    failover.healed = std::max(failover.healed, HealedAt(span));
    if (span.injected.contains("shape") && span.injected.at("shape") == "leader") {
      failover.aimed = true;
      if (failover.from.empty() && span.nodes.size() == 1) failover.from = span.nodes[0];
    }
    if (At(At(span.injected, "evidence"), "gone") == true &&
        std::ranges::contains(span.nodes, failover.from)) {
      failover.old_gone = true;
    }
    // The lag is a partition. A store with a short timeout elects before the second fault comes.
    const bool late = !failover.to.empty() && failover.changed < span.asked.time;
    if (++counts[begin] == 2 && late && failover.cause.ends_with(kLag)) {
      failover.cause.resize(failover.cause.size() - kLag.size());
      if (failover.cause != "isolation") failover.cause.insert(0, "isolation, then ");
    }
    if (span.parameters.contains("cause") && span.parameters.at("cause").is_string()) {
      failover.aimed = failover.planned = true;
      failover.cause = span.parameters.at("cause");
    }
  }
  const Failover* last = nullptr;  // with a fault
  for (auto& [begin, failover] : *found) {
    failover.begin = begin;
    if (failover.cause.empty()) failover.cause = Join(names[begin]);
    if (!failover.cause.empty()) last = &failover;
    const bool near = last != nullptr && last->healed + kLongestAftermath > failover.changed;
    if (failover.cause.empty())
      failover.cause = near ? Format("after {}", last->cause) : "no fault";
    if (failover.healed == 0) failover.healed = failover.changed;
  }
}

/// A new leader is seen late, so a fault that had ended by then may have caused the change. Such a
/// fault is ruled out only if it has disturbed the writes much less.
bool MayHaveCaused(const Failover& earlier, const Failover& failover) {
  return earlier.to.empty() && 2 * earlier.writes.length > failover.writes.length;
}

void MarkEntangled(std::vector<Failover>* all) {
  for (size_t i = 0; i < all->size(); ++i) {
    Failover& failover = (*all)[i];
    if (i + 1 < all->size()) {
      Failover& next = (*all)[i + 1];
      const int64_t end = failover.writes.begin + failover.writes.length;
      const bool one_outage = end > next.begin || (end == next.begin && !failover.to.empty());
      if (one_outage) failover.isolated = next.isolated = false;
      if (!failover.to.empty() && next.begin < failover.changed) failover.isolated = false;
    }
    if (failover.to.empty() || failover.planned) continue;
    for (size_t j = i; j-- > 0 && (*all)[j].healed + kLatestObservation > failover.changed;) {
      const Failover& earlier = (*all)[j];
      if (!MayHaveCaused(earlier, failover)) continue;
      failover.isolated = false;
      if (failover.cause.contains(earlier.cause)) continue;
      failover.cause = Format("{} or {}", earlier.cause, failover.cause);
    }
  }
}

/// Where followers pass writes on, the node that answers is not the one that took the write. Then
/// only an old leader that is silent during its fault is known to take none.
void AddTwoLeaders(const History& history, std::vector<Failover>* all) {
  if (std::ranges::all_of(*all, [](const Failover& one) { return one.to.empty(); })) return;
  constexpr size_t kEnoughWrites = 10;
  struct Seen {
    int64_t first_of_new = INT64_MAX;
    int64_t first_call_of_old = 0, last_of_old = 0;  // of the writes that began after that
    bool old_during_fault = false;
    bool nameless = false;  // Some write does not say which node has acknowledged it.
  };
  std::vector<Seen> seen(all->size());
  std::set<std::string> servers;  // before the first fault
  size_t early = 0;
  const WriteFilter writes(history);
  for (size_t i = 0; i < history.operations().size(); ++i) {
    if (!writes.Acknowledged(history.operations()[i])) continue;
    const auto [call, ret] = history.times()[i];
    const std::string& server = history.node_names()[history.nodes()[i]];
    if (ret < all->front().begin) {
      servers.insert(server);
      ++early;
      continue;
    }
    const size_t index = FailoverAt(*all, ret);
    const Failover& failover = (*all)[index];
    Seen& own = seen[index];
    own.nameless = own.nameless || server.empty();
    if (server == failover.to) own.first_of_new = std::min(own.first_of_new, ret);
    if (server != failover.from) continue;
    if (call > own.first_of_new && own.last_of_old == 0) own.first_call_of_old = call;
    if (call > own.first_of_new) own.last_of_old = std::max(own.last_of_old, ret);
    if (ret > failover.changed && ret < failover.stopped) own.old_during_fault = true;
  }
  const bool only_leader_answers =
      servers.size() == 1 && !servers.contains("") && early >= kEnoughWrites;
  for (size_t i = 0; i < seen.size(); ++i) {
    Failover& failover = (*all)[i];
    if (failover.to.empty() || seen[i].nameless) continue;
    if (only_leader_answers) {
      failover.two_leaders = seen[i].last_of_old - seen[i].first_call_of_old;
    } else if (failover.changed < failover.stopped && !seen[i].old_during_fault) {
      failover.two_leaders = 0;
    }
  }
}

}  // namespace

size_t FailoverAt(const std::vector<Failover>& all, int64_t time) {
  const auto next = std::ranges::upper_bound(all, time, {}, &Failover::begin);
  return std::max<size_t>(1, next - all.begin()) - 1;
}

std::vector<Failover> FindFailovers(const History& history, const Leaders& leaders,
                                    bool nothing_lost) {
  std::vector<FaultSpan> spans = history.course().faults;
  std::erase_if(spans, [](const FaultSpan& span) {
    return span.asked.time == kNoTime || (span.refused && !span.parameters.contains("cause"));
  });
  for (FaultSpan& span : spans) {
    if (span.refused) span.healed = span.begun;
  }
  std::ranges::stable_sort(spans, {}, [](const FaultSpan& span) { return span.asked.time; });
  if (spans.empty() && leaders.changes() == 0) return {};
  std::vector<Failover> all;
  for (const bool only_writes : {true, false}) {  // one after the other, to save memory
    const OkTimes times(history, only_writes);
    const KeyOutages keys(history, only_writes);
    if (only_writes) {
      if (times.empty()) return {};
      FailoversByTime found = BeginningsOfFailovers(spans, leaders, times);
      AddCauses(spans, &found);
      for (auto& [begin, failover] : found) all.push_back(std::move(failover));
    }
    for (size_t i = 0; i < all.size(); ++i) {
      const int64_t until = i + 1 < all.size() ? all[i + 1].begin : INT64_MAX;
      const Outage whole = times.Longest(all[i].begin, until);
      (only_writes ? all[i].writes : all[i].reads) =
          std::ranges::max(whole, keys.Longest(all[i].begin, until), {}, &Outage::length);
      const bool replaced = !all[i].to.empty() && all[i].changed < all[i].healed;
      if (only_writes && replaced && all[i].writes.begin >= all[i].stopped)
        all[i].before_healing = times.Longest(all[i].begin, all[i].writes.begin).length;
    }
  }
  for (size_t i = 0; i < all.size(); ++i) {
    Failover& failover = all[i];
    const int64_t until = i + 1 < all.size() ? all[i + 1].begin : INT64_MAX;
    const auto back = leaders.Rejoined(failover.from, failover.changed, until);
    if (failover.to.empty() || !back) continue;
    failover.back = *back - (*back > failover.healed ? failover.healed : failover.changed);
  }
  MarkEntangled(&all);
  // The node that acknowledges a write may do so for another group.
  if (!leaders.grouped()) AddTwoLeaders(history, &all);
  if (nothing_lost) {
    for (Failover& failover : all) failover.lost = 0;
  } else {
    AddLosses(history, leaders, &all);
  }
  return all;
}

}  // namespace cleave
