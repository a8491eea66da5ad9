// See failover_losses.h.
#include "checkers/run/failover_losses.h"

#include <algorithm>
#include <map>
#include <set>
#include <unordered_map>
#include <unordered_set>

#include "checkers/final_reads.h"
#include "checkers/streaming/small_checkers.h"
#include "workloads/types/accesses.h"

namespace cleave {
namespace {

/// A write of one element, or a read of a list.
struct ElementAccess {
  uint32_t op = 0;
  int64_t key = 0;
  ValueId value = kNull;
};

std::span<const ValueId> ElementsOfRead(const History& history, const ElementAccess& read) {
  return read.value == kNull ? std::span<const ValueId>() : history.values().Elements(read.value);
}

/// The accesses of one kind, in the order of their calls.
std::vector<ElementAccess> ElementAccesses(const History& history, bool writes) {
  std::vector<ElementAccess> found;
  for (uint32_t i = 0; i < history.operations().size(); ++i) {
    const Operation& op = history.operations()[i];
    if (op.outcome != Outcome::kOk) continue;
    EachAccess(DataForm::kKeys, history, op, [&](const KeyAccess<HistoryView>& access) {
      const bool list = access.use == KeyUse::kRead && (access.value.null() || access.value.list());
      if (writes ? access.use == KeyUse::kAdd : list)
        found.push_back({i, access.key, access.value.id()});
    });
    EachAccess(DataForm::kLog, history, op, [&](const KeyAccess<HistoryView>& access) {
      if (writes && access.use != KeyUse::kRead)
        found.push_back({i, access.key, access.value.id()});
    });
  }
  return found;
}

/// One missing element for each operation that has lost some. Not set if they cannot be counted.
std::optional<std::vector<ElementAccess>> LostElementWrites(
    const History& history, const std::vector<ElementAccess>& writes,
    const std::vector<ElementAccess>& reads) {
  struct Kept {
    Position call = 0;
    std::unordered_set<ValueId> in_last, on_some_node;
    std::set<size_t> nodes;
  };
  const auto ops = history.operations();
  const Position final = FinalPhase(history);
  std::unordered_map<int64_t, Kept> by_key;
  bool lists = false;
  for (auto read = reads.rbegin(); read != reads.rend() && ops[read->op].call > final; ++read) {
    Kept& kept = by_key[read->key];
    if (!kept.nodes.insert(history.nodes()[read->op]).second) continue;
    const bool last = kept.nodes.size() == 1;
    if (last) kept.call = ops[read->op].call;
    const auto elements = ElementsOfRead(history, *read);
    (last ? kept.in_last : kept.on_some_node).insert(elements.begin(), elements.end());
    lists = lists || read->value != kNull;
  }
  std::vector<ElementAccess> lost;
  bool any = false;
  for (const ElementAccess& write : writes) {
    const auto kept = by_key.find(write.key);
    if (kept == by_key.end() || ops[write.op].ret > kept->second.call) continue;
    any = true;
    if (kept->second.in_last.contains(write.value)) continue;
    if (kept->second.on_some_node.contains(write.value)) return std::nullopt;
    if (lost.empty() || lost.back().op != write.op) lost.push_back(write);
  }
  return lists && any ? std::optional(lost) : std::nullopt;
}

/// A poll returns only a part of a log, so it takes the checker of logs to tell what is lost.
std::optional<std::vector<ElementAccess>> LostSends(const History& history) {
  const auto sends = SendsOfLostMessages(history);
  if (!sends) return std::nullopt;
  std::vector<ElementAccess> lost;
  for (const uint32_t send : *sends) lost.push_back({send});
  return lost;
}

class LossSearch {
 public:
  LossSearch(const History& history, const Leaders& leaders, const std::vector<Failover>& all,
             const std::vector<ElementAccess>& writes, const std::vector<ElementAccess>& reads,
             const std::vector<ElementAccess>& lost)
      : history_(history), leaders_(leaders), all_(all) {
    for (const ElementAccess& write : writes) {
      written_[{write.key, write.value}] = write.op;
      if (!std::ranges::binary_search(lost, write.op, {}, &ElementAccess::op))
        kept_[history.nodes()[write.op]].push_back(history.times()[write.op].call);
    }
    for (const ElementAccess& read : reads) {
      const int64_t time = history.times()[read.op].ret;
      const size_t next = time < all[0].begin ? 0 : FailoverAt(all, time) + 1;
      last_reads_[{next, read.key}].read = read;
    }
  }

  /// The index of the failover that lost the write; the number of failovers if none did.
  size_t Culprit(const ElementAccess& write) {
    const int64_t time = history_.times()[write.op].ret;
    size_t index = FailoverAt(all_, time);
    if (const auto deposed = EarlierDeposition(index, write.op)) return *deposed;
    if (time >= all_[index].begin && !AtRisk(index, write.op)) ++index;
    // Without the leaders, the history does not show that the last failover was over.
    if (!leaders_.recorded()) return std::min(index, all_.size() - 1);
    if (index == all_.size() || GoneBefore(index, write)) return all_.size();
    while (index + 1 < all_.size() && Survived(index, write)) ++index;
    return IsOfNextFailover(index, write) ? index + 1 : index;
  }

 private:
  /// The last read of a key before a failover.
  struct LastRead {
    ElementAccess read;
    std::unordered_set<ValueId> elements;
    int64_t newest = INT64_MIN;  // when the write of its newest element was called
  };

  const LastRead* ReadBefore(size_t index, int64_t key) {
    const auto found = last_reads_.find({index, key});
    if (found == last_reads_.end()) return nullptr;
    LastRead& last = found->second;
    if (!last.elements.empty()) return &last;
    for (const ValueId element : ElementsOfRead(history_, last.read)) {
      last.elements.insert(element);
      const auto write = written_.find({key, element});
      if (write == written_.end()) continue;
      last.newest = std::max(last.newest, history_.times()[write->second].call);
    }
    return &last;
  }

  /// Whether the old leader may have served this operation, which ended during the failover. The
  /// node that answered may be a follower that passed the request on.
  bool AtRisk(size_t index, uint32_t op) const {
    const Failover& failover = all_[index];
    const auto [call, ret] = history_.times()[op];
    if (failover.to.empty()) return call <= failover.healed;
    const std::string& server = history_.node_names()[history_.nodes()[op]];
    if (server == failover.to && ret >= failover.writes.begin + failover.writes.length) {
      return false;
    }
    if (call <= failover.changed) return true;
    const auto back = leaders_.Rejoined(failover.from, failover.changed, INT64_MAX);
    if (server == failover.from) return call < back.value_or(INT64_MAX);
    return server != failover.to && !failover.old_gone && call < back.value_or(failover.healed);
  }

  /// A deposed leader may acknowledge writes until it learns of its successor, whichever faults
  /// come meanwhile. Returns the failover before `index` that has deposed the node of this write. A
  /// write that the node has kept since then shows that it follows again.
  std::optional<size_t> EarlierDeposition(size_t index, uint32_t op) {
    const std::string& server = history_.node_names()[history_.nodes()[op]];
    const int64_t call = history_.times()[op].call;
    if (server.empty() || all_[index].to == server) return std::nullopt;
    while (index-- > 0 && all_[index].to != server) {
      const Failover& failover = all_[index];
      if (failover.to.empty() || failover.from != server) continue;
      const std::vector<int64_t>& kept = kept_[history_.nodes()[op]];
      const auto next = std::ranges::upper_bound(kept, failover.changed);
      const bool follows = next != kept.end() && *next < call;
      if (follows || leaders_.Rejoined(server, failover.changed, call)) break;
      return index;
    }
    return std::nullopt;
  }

  /// A new leader is seen late, so its failover may be filed under the fault after the true cause.
  bool IsOfNextFailover(size_t index, const ElementAccess& write) {
    if (!all_[index].to.empty() || index + 1 == all_.size()) return false;
    const Failover& next = all_[index + 1];
    return !next.to.empty() && !next.isolated && !GoneBefore(index + 1, write) &&
           next.from == history_.node_names()[history_.nodes()[write.op]];
  }

  /// A read that is merely stale would lack the later writes too.
  bool GoneBefore(size_t index, const ElementAccess& write) {
    const LastRead* last = ReadBefore(index, write.key);
    return last != nullptr && !last->elements.contains(write.value) &&
           last->newest > history_.times()[write.op].ret;
  }

  bool Survived(size_t index, const ElementAccess& write) {
    const LastRead* last = ReadBefore(index + 1, write.key);
    if (last == nullptr || !last->elements.contains(write.value)) return false;
    return all_[index].to.empty() || !AtRisk(index, last->read.op);
  }

  const History& history_;
  const Leaders& leaders_;
  const std::vector<Failover>& all_;
  std::map<std::pair<int64_t, ValueId>, uint32_t> written_;    // by key and element
  std::map<std::pair<size_t, int64_t>, LastRead> last_reads_;  // by failover and key
  std::map<uint16_t, std::vector<int64_t>> kept_;  // by node, the calls of the writes that survived
};

void CountLoss(int64_t time, Failover* failover) {
  const uint64_t before = failover->lost.value_or(0);
  failover->first_lost = before == 0 ? time : std::min(failover->first_lost, time);
  failover->last_lost = std::max(failover->last_lost, time);
  failover->lost = before + 1;
}

}  // namespace

void AddLosses(const History& history, const Leaders& leaders, std::vector<Failover>* all) {
  for (const Operation& op : history.operations()) {
    bool removes = false;  // An element may then be gone for a good reason.
    EachAccess(DataForm::kKeys, history, op,
               [&removes](const auto& access) { removes |= access.use == KeyUse::kRemove; });
    if (removes) return;
  }
  const std::vector<ElementAccess> writes = ElementAccesses(history, true);
  const std::vector<ElementAccess> reads = ElementAccesses(history, false);
  const auto lost = reads.empty() && !writes.empty() ? LostSends(history)
                                                     : LostElementWrites(history, writes, reads);
  if (!lost) return;
  for (Failover& failover : *all) failover.lost = 0;
  if (lost->empty()) return;
  LossSearch search(history, leaders, *all, writes, reads, *lost);
  Failover rest = {.cause = "no failover", .isolated = false, .unexplained = true};
  for (const ElementAccess& write : *lost) {
    const size_t index = search.Culprit(write);
    CountLoss(history.times()[write.op].ret, index < all->size() ? &(*all)[index] : &rest);
  }
  rest.begin = rest.first_lost;
  if (rest.lost) all->push_back(rest);
}

}  // namespace cleave
