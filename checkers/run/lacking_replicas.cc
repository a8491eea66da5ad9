// See lacking_replicas.h.
#include "checkers/run/lacking_replicas.h"

#include <algorithm>
#include <map>
#include <set>
#include <unordered_map>

#include "checkers/run/key_accesses.h"
#include "harness/base/words.h"
#include "harness/history/anomalies.h"
#include "harness/history/convergence.h"
#include "harness/history/run_course.h"
#include "harness/history/settled_reads.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

/// The last final read of one key on one replica.
struct EndOfReplica {
  uint32_t read;
  ValueId value;
  std::set<ValueId> elements = {};
  Position stored = 0;  // when the last write of this value returned; 0 for the initial one
};
using EndsOfKey = std::map<std::string, EndOfReplica>;  // by node

ValueId KeyOrNull(const History& history, const Operation& op) {
  return op.key == kNoKey ? kNull : history.keys()[op.key];
}

/// Calls `visit(key, value, adds)` for each change that the operation may have made.
void EachChangeOfKey(const History& history, const Operation& op, const auto& visit) {
  const ValueTable& values = history.values();
  if (op.outcome == Outcome::kFail) return;
  const ValueId key = KeyOrNull(history, op);
  if (op.function == kWrite || op.function == kAdd) visit(key, op.input, op.function == kAdd);
  if (op.function == kDelete) visit(key, kNull, false);
  if (!values.IsList(op.input)) return;
  const auto parts = values.Elements(op.input);
  if (op.function == kCas && parts.size() == 2) visit(key, parts[1], false);
  for (const ValueId step : parts) {
    if (op.function != kTxn || !StepWrites(values, step) || values.Elements(step).size() != 3)
      continue;
    const auto words = values.Elements(step);
    visit(words[1], words[2], words[0] != values.FindString("w"));
  }
}

/// Only the keys on which the replicas disagree.
std::unordered_map<ValueId, EndsOfKey> DisputedEnds(const History& history,
                                                    const FinalReplicas& replicas) {
  const auto ops = history.operations();
  const ValueTable& values = history.values();
  const SettledReads settled(history);
  const Position begin = FinalPhase(history);
  std::unordered_map<ValueId, EndsOfKey> keys;
  for (auto i = static_cast<uint32_t>(ops.size()); i-- > 0 && ops[i].call > begin;) {
    std::string node = replicas.NodeOf(history, i);
    if (node.empty()) node = history.node_names()[history.nodes()[i]];
    const auto take = [&](ValueId key, bool writes, ValueId value) {
      if (writes || node.empty() || value == kNoValue) return;
      const auto replaces = [&](const auto& end) {
        return settled.Between(ops[i], ops[end.second.read]);
      };
      if (std::ranges::none_of(keys[key], replaces))
        keys[key].try_emplace(node, EndOfReplica{i, value});
    };
    const bool keyless = ops[i].key == kNoKey && ops[i].function == kRead;
    if (keyless && ops[i].outcome == Outcome::kOk) take(kNull, false, ops[i].output);
    EachKeyAccess(history, ops[i], take);
  }
  std::erase_if(keys, [](const auto& key) {
    const ValueId first = key.second.begin()->second.value;
    return std::ranges::all_of(key.second,
                               [first](const auto& end) { return end.second.value == first; });
  });
  for (auto& [key, ends] : keys) {
    for (auto& [node, end] : ends) {
      if (values.IsList(end.value))
        end.elements.insert(values.Elements(end.value).begin(), values.Elements(end.value).end());
    }
  }
  for (size_t i = 0; i < ops.size() && !keys.empty(); ++i) {
    EachChangeOfKey(history, ops[i], [&](ValueId key, ValueId value, bool) {
      if (!keys.contains(key)) return;
      for (auto& [node, end] : keys.at(key)) {
        if (end.value == value) end.stored = std::max(end.stored, ops[i].ret);
      }
    });
  }
  return keys;
}

struct LackedWrite {
  uint32_t write;
  ValueId key, value;
  const EndsOfKey::value_type *lacks, *shows;
};

CheckResult ResultOfLackedWrites(const History& history, const std::vector<LackedWrite>& all) {
  const ValueTable& values = history.values();
  const auto& [write, key, value, lacks, shows] = all.front();
  std::set<std::string> nodes;
  std::set<std::pair<uint32_t, ValueId>> writes;
  for (const LackedWrite& one : all) {
    nodes.insert(one.lacks->first);
    writes.emplace(one.write, one.key);
  }
  Anomaly anomaly;
  anomaly.name = "diverged";
  anomaly.explanation = lacks->first + " lacks the write of " + values.ToShortText(value) +
                        (key == kNull ? "" : " to key " + values.ToShortText(key)) + ", unlike " +
                        shows->first + ".\nIts last read began " +
                        HowLongAfter(history, write, lacks->second.read) +
                        " the write was acknowledged, and returned " +
                        values.ToShortText(lacks->second.value) + ". The last read on " +
                        shows->first + " returned " + values.ToShortText(shows->second.value) + ".";
  anomaly.operations = {write, shows->second.read, lacks->second.read};
  // As with ClaimOfLoss, a ticket for lost writes covers it, and one for stale reads does not.
  anomaly.detail = {{"former-name", "lost"},
                    {"written-keys", 0},
                    {"nodes", nodes},
                    {kLatestLostWrite, history.operations()[all.back().write].call}};
  const std::string reason = "diverged: " + Grouped(writes.size()) + " of the acknowledged writes";
  return {"read-back", Verdict::kInvalid, reason, {std::move(anomaly)}, writes.size(), nullptr};
}

}  // namespace

std::optional<CheckResult> FindLackingReplicas(const History& history,
                                               const FinalReplicas& replicas) {
  const auto keys = DisputedEnds(history, replicas);
  const auto ops = history.operations();
  int64_t calm_since = 0;
  for (const FaultSpan& fault : history.course().faults)
    calm_since = std::max(calm_since, fault.healed.time);
  std::vector<LackedWrite> lacked;
  for (uint32_t i = 0; i < ops.size() && !keys.empty(); ++i) {
    EachChangeOfKey(history, ops[i], [&](ValueId key, ValueId value, bool adds) {
      if (ops[i].outcome != Outcome::kOk || !keys.contains(key)) return;
      const auto lacks = [&](const EndsOfKey::value_type& replica) {
        const EndOfReplica& end = replica.second;
        if (!adds) return end.stored < ops[i].call && (end.stored > 0 || end.value == kNull);
        return (end.value == kNull || history.values().IsList(end.value)) &&
               !end.elements.contains(value);
      };
      const EndsOfKey& ends = keys.at(key);
      const auto shows = std::ranges::find_if_not(ends, lacks);
      const int64_t due = std::max(calm_since, history.times()[i].ret) + kLongestLag;
      for (const auto& end : ends) {
        if (shows == ends.end() || !lacks(end) || history.times()[end.second.read].call < due)
          continue;
        lacked.push_back({i, key, value, &end, &*shows});
      }
    });
  }
  if (lacked.empty()) return std::nullopt;
  return ResultOfLackedWrites(history, lacked);
}

}  // namespace cleave
