// Finds the replicas that end without an acknowledged write, while others show it. A checker calls
// each such read stale, or allows it. But the store has had its time, so it is damage.
#include <algorithm>
#include <set>

#include "checkers/run/final_table.h"
#include "harness/base/format.h"
#include "harness/history/anomalies.h"
#include "harness/history/run_course.h"
#include "harness/history/settled_reads.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

struct LackedWrite {
  std::optional<KeyChange> write;  // not set if the table does not say which replica is right
  int64_t key;
  const ReplicaEnd *lacks, *shows;
};

std::string TextOfLastRead(const History& history, DataForm form, const ReplicaEnd& end) {
  const bool whole = form == DataForm::kBank || form == DataForm::kSequence;
  return history.values().ToShortText(whole ? history.operations()[end.read].output
                                            : end.value.id());
}

CheckResult ResultOfDifferences(const History& history, DataForm form,
                                const std::vector<LackedWrite>& all) {
  const ReplicaEnd &one = *all.front().lacks, &other = *all.front().shows;
  Anomaly anomaly;
  anomaly.name = "diverged";
  anomaly.explanation = Format(
      "The replicas on {} and {} never came to agree.\n"
      "The last read on {} returned {}, and the last read on {} returned {}.",
      one.node, other.node, one.node, TextOfLastRead(history, form, one), other.node,
      TextOfLastRead(history, form, other));
  anomaly.operations = {other.read, one.read};
  anomaly.detail = {{"nodes", Json::array({one.node, other.node})}};
  const std::string reason = Format("diverged: {}", CountOf(all.size(), "key"));
  return {"read-back", Verdict::kInvalid, reason, {std::move(anomaly)}, all.size(), nullptr};
}

CheckResult ResultOfLackedWrites(const History& history, DataForm form,
                                 const std::vector<LackedWrite>& all) {
  const ValueTable& values = history.values();
  const LackedWrite& first = all.front();
  const KeyChange change = first.write.value_or(KeyChange());
  std::set<std::string> nodes;
  std::set<std::pair<uint32_t, int64_t>> writes;
  for (const LackedWrite& one : all) {
    nodes.insert(one.lacks->node);
    writes.emplace(one.write.value_or(change).operation, one.key);
  }
  std::string what;
  EachAccess(form, history, history.operations()[change.operation], [&](const auto& access) {
    if (access.key != first.key || TokenOf(access.value) != change.value) return;
    what = values.ToShortText(access.value.id());
  });
  const ValueId key = KeyOfToken(history, first.key);
  Anomaly anomaly;
  anomaly.name = "diverged";
  anomaly.explanation = Format(
      "{} lacks the write of {}{}, unlike {}.\n"
      "Its last read began {} the write was acknowledged, and returned {}. The last read on {} "
      "returned {}.",
      first.lacks->node, what, key == kNull ? "" : Format(" to key {}", values.ToShortText(key)),
      first.shows->node, HowLongAfter(history, change.operation, first.lacks->read),
      TextOfLastRead(history, form, *first.lacks), first.shows->node,
      TextOfLastRead(history, form, *first.shows));
  anomaly.operations = {change.operation, first.shows->read, first.lacks->read};
  anomaly.detail = {{"written-keys", 0},
                    {"nodes", nodes},
                    {kLatestLostWrite, history.operations()[writes.rbegin()->first].call}};
  const std::string reason =
      Format("diverged: {} of the acknowledged writes", Grouped(writes.size()));
  return {"read-back", Verdict::kInvalid, reason, {std::move(anomaly)}, writes.size(), nullptr};
}

CheckResult ResultOfEarlyReads(const LackedWrite& one) {
  const Unchecked gap = {
      CheckEnding::kUnfinished, "whether the replicas come to agree",
      Format("the last reads on {} and {} differ, but the recovery time was not over",
             one.lacks->node, one.shows->node)};
  return {"read-back", Verdict::kUnknown, Format("not checked: {}", gap.Words()), {}, 0, nullptr,
          {gap}};
}

}  // namespace

std::optional<CheckResult> FinalTable::Divergence() const {
  const auto ops = history_.operations();
  int64_t calm_since = 0;
  for (const FaultSpan& fault : history_.course().faults)
    calm_since = std::max(calm_since, fault.healed.time);
  const auto overdue = [&](const ReplicaEnd& end, int64_t since) {
    return history_.times()[end.read].call - std::max(calm_since, since) >= rules_.until_diverged;
  };
  // A write of unknown outcome may come between two reads, unless the run has repeated them.
  const bool at_rest = SettledReads(history_).any() ||
                       !std::ranges::contains(ops, Outcome::kInfo, &Operation::outcome);
  std::vector<LackedWrite> lacked, differing, early;
  for (const auto& [token, key] : keys_) {
    std::vector<const ReplicaEnd*> ends;
    for (const ReplicaEnd& end : key.ends) {
      if (end.last_shown) ends.push_back(&end);
    }
    const auto digest = [](const ReplicaEnd* end) { return TokenOf(end->value, true); };
    const auto odd = std::ranges::adjacent_find(ends, std::not_equal_to(), digest);
    if (odd == ends.end()) continue;

    std::vector<std::map<std::pair<uint32_t, int64_t>, KeyChange>> missed(ends.size());
    for (size_t i = 0; i < ends.size(); ++i) {
      for (const KeyChange& change : Missed(key, *ends[i], LaterWrites::kByTime)) {
        if (change.use != KeyUse::kCount) missed[i][{change.operation, change.value}] = change;
      }
    }
    const size_t before = lacked.size() + early.size();
    for (size_t i = 0; i < ends.size(); ++i) {
      for (const auto& [name, change] : missed[i]) {
        const auto has_it = [&name = name](const auto& own) { return !own.contains(name); };
        const size_t other = std::ranges::find_if(missed, has_it) - missed.begin();
        if (other == ends.size() || ops[ends[other]->read].call < change.ret) continue;
        const bool late = overdue(*ends[i], history_.times()[change.operation].ret);
        (late ? lacked : early).push_back({change, token, ends[i], ends[other]});
      }
    }
    const ReplicaEnd& earlier = **std::next(odd);
    const auto meanwhile = [&](const KeyChange& change) {
      return change.acknowledged() && change.ret > ops[earlier.read].call;
    };
    if (lacked.size() + early.size() > before || !at_rest) continue;
    if (std::ranges::any_of(key.must.changes(), meanwhile)) continue;
    const bool late = overdue(earlier, history_.course().phases.final.time);
    (late ? differing : early).push_back({std::nullopt, token, *odd, &earlier});
  }
  std::ranges::stable_sort(
      lacked, {}, [](const LackedWrite& one) { return one.write.value_or(KeyChange()).operation; });
  if (!lacked.empty()) return ResultOfLackedWrites(history_, rules_.form, lacked);
  if (!differing.empty()) return ResultOfDifferences(history_, rules_.form, differing);
  // If the store promises fresh reads, the model's checker has already judged the early reads.
  if (early.empty() || rules_.later == LaterWrites::kByTime) return std::nullopt;
  return ResultOfEarlyReads(early.front());
}

}  // namespace cleave
