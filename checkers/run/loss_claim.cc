// See loss_claim.h.
#include "checkers/run/loss_claim.h"

#include <algorithm>
#include <set>
#include <unordered_map>
#include <unordered_set>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/anomalies.h"
#include "harness/history/faults/fault_spans.h"
#include "harness/history/settled_reads.h"
#include "harness/history/verdict_words.h"
#include "workloads/types/accesses.h"

namespace cleave {
namespace {

struct FinalObservation {
  uint32_t read;
  ValueId value;
  int64_t token;
};

/// What the final reads show of one missing write.
struct ReplicasOfKey {
  std::set<std::string> lacking;          // empty: the history names no nodes
  std::optional<FinalObservation> other;  // the last read of a replica that showed something else
  bool diverged = false;  // the audit has gone from that replica to one that lacks it
};

/// `observations` are the final reads of the key, in their order.
ReplicasOfKey ReplicasOfObservations(const History& history, const FinalReplicas& replicas,
                                     const std::vector<FinalObservation>& observations) {
  const auto call = [&](const FinalObservation& observation) {
    return history.operations()[observation.read].call;
  };
  const auto misses = [&](const FinalObservation& observation) {
    return observation.token == observations.back().token;
  };
  std::map<std::string, FinalObservation> last;
  for (const FinalObservation& observation : observations) {
    const std::string& node = replicas.NodeOf(history, observation.read);
    if (!node.empty()) last[node] = observation;
  }
  // The audit stops at a miss, before it has confirmed who led. It has asked the leader first.
  const auto first_miss =
      std::find_if_not(observations.rbegin(), observations.rend(), misses).base();
  const bool unconfirmed = replicas.NodeOf(history, observations.back().read).empty();
  if (unconfirmed && replicas.HandoverBetween(0, call(*first_miss)))
    last[history.node_names()[history.nodes()[first_miss->read]]] = observations.back();
  last.erase("");
  ReplicasOfKey found;
  for (const auto& [node, observation] : last) {
    if (misses(observation)) {
      found.lacking.insert(node);
    } else if (!found.other || found.other->read < observation.read) {
      found.other = observation;
    }
  }
  // Without a handover, a deposed leader may have shown a write that it has dropped since.
  found.diverged = found.other && !found.lacking.empty() &&
                   replicas.HandoverBetween(call(*found.other), call(observations.back()));
  return found;
}

std::vector<ReplicasOfKey> ReplicasOfWrites(const History& history, const FinalReplicas& replicas,
                                            DataForm data,
                                            const std::vector<MissingWrite>& missing) {
  std::unordered_map<int64_t, std::vector<FinalObservation>> observations;
  for (const MissingWrite& one : missing) observations[one.key];
  const auto ops = history.operations();
  const auto begin = std::ranges::upper_bound(ops, FinalPhase(history), {}, &Operation::call);
  for (auto i = static_cast<uint32_t>(begin - ops.begin()); i < ops.size(); ++i) {
    EachAccess(data, history, ops[i], [&](const KeyAccess<HistoryView>& access) {
      if (access.use != KeyUse::kRead || !observations.contains(access.key)) return;
      observations[access.key].push_back({i, access.value.id(), TokenOf(access.value)});
    });
  }
  std::vector<ReplicasOfKey> all;
  all.reserve(missing.size());
  for (const MissingWrite& one : missing) {
    const std::vector<FinalObservation>& own = observations[one.key];
    all.push_back(own.empty() ? ReplicasOfKey() : ReplicasOfObservations(history, replicas, own));
  }
  return all;
}

bool IsPartOfStore(const std::set<std::string>& nodes, const FinalReplicas& replicas) {
  return !nodes.empty() && nodes.size() < replicas.nodes;
}

std::string ExplainMissingWrite(const History& history, const FinalReplicas& replicas,
                                const MissingWrite& missing, const ReplicasOfKey& seen,
                                LossForm form) {
  constexpr const char* kEndings[] = {"without it", "with an older value", "in a state without it"};
  constexpr const char* kWrites[] = {"a write to it", "the write", "it"};
  const ValueTable& values = history.values();
  std::string what = Format("key {}", values.ToShortText(KeyOfToken(history, missing.key)));
  if (form != LossForm::kAbsent)
    what = Format("the write of {} to {}", values.ToShortText(missing.value), what);
  const std::string nodes = Join({seen.lacking.begin(), seen.lacking.end()});
  const std::string other = seen.other ? replicas.NodeOf(history, seen.other->read) : "";
  const bool part = seen.diverged || IsPartOfStore(seen.lacking, replicas);
  std::string text = part ? nodes + (seen.lacking.size() == 1 ? " lacks " : " lack ") + what
                          : Format("The store lost {}", what);
  if (seen.diverged) text += Format(", unlike {}", other);
  if (part && !seen.other) text += ", and no other node was read";
  text += ".\n" + (part                          ? nodes
                   : SettledReads(history).any() ? "Every node that still answered"
                                                 : "Every node");
  text += Format(
      " ended {}, the last read {} {} was acknowledged.", kEndings[static_cast<size_t>(form)],
      HowLongAfter(history, missing.write, missing.read), kWrites[static_cast<size_t>(form)]);
  if (seen.other) {
    text += Format(" Before that, the last read on {} had returned {}.", other,
                   values.ToShortText(seen.other->value));
  } else if (seen.lacking.size() > 1 && !replicas.leader.empty() && replicas.handovers.empty()) {
    text += " The followers may have passed these reads on to their leader.";
  }
  return text;
}

}  // namespace

ValueId KeyOfToken(const History& history, int64_t token) {
  return static_cast<uint64_t>(token) < history.values().size() ? token : kNull;
}

KeysReadBack CountKeysReadBack(const History& history) {
  const Position final_phase = FinalPhase(history);
  std::unordered_set<int64_t> unread;
  KeysReadBack keys;
  for (const Operation& op : history.operations()) {
    if (op.outcome != Outcome::kOk || op.function == kAdd || op.function == kDelete) continue;
    EachAccess(DataForm::kKeys, history, op, [&](const KeyAccess<HistoryView>& access) {
      const bool writes = access.use == KeyUse::kReplace || access.use == KeyUse::kAdd;
      if (op.call < final_phase && writes) keys.written += unread.insert(access.key).second ? 1 : 0;
      if (op.call > final_phase && !writes) keys.read += unread.erase(access.key);
    });
  }
  return keys;
}

std::optional<CheckResult> ClaimOfLoss(const History& history, const FinalReplicas& replicas,
                                       DataForm data, const std::vector<MissingWrite>& missing,
                                       LossForm form) {
  if (missing.empty()) return std::nullopt;
  const std::vector<ReplicasOfKey> seen = ReplicasOfWrites(history, replicas, data, missing);
  const bool diverged = std::ranges::all_of(seen, &ReplicasOfKey::diverged);
  const size_t first = std::ranges::find(seen, diverged, &ReplicasOfKey::diverged) - seen.begin();
  uint64_t count = 0;
  std::set<std::string> lacking;
  for (const ReplicasOfKey& one : seen) {
    if (one.diverged != diverged) continue;
    ++count;
    lacking.insert(one.lacking.begin(), one.lacking.end());
  }
  Anomaly anomaly;
  anomaly.name = diverged ? "diverged" : "lost";
  anomaly.explanation = ExplainMissingWrite(history, replicas, missing[first], seen[first], form);
  anomaly.operations = {missing[first].write, missing[first].read};
  if (const auto& other = seen[first].other; other && diverged) {
    anomaly.operations.insert(anomaly.operations.begin() + 1, other->read);
  }
  if (missing.size() > 1)
    anomaly.detail[kLatestLostWrite] = history.operations()[missing.back().write].call;
  // If "written-keys" is 0, the count is of writes.
  const KeysReadBack keys = form == LossForm::kAbsent ? CountKeysReadBack(history) : KeysReadBack();
  anomaly.detail["written-keys"] = keys.written;
  if (keys.read < keys.written) anomaly.detail["read-keys"] = keys.read;
  if (diverged || IsPartOfStore(lacking, replicas)) anomaly.detail["nodes"] = lacking;
  const char* const among = form == LossForm::kAbsent ? " of the keys with acknowledged writes"
                                                      : " of the acknowledged writes";
  const std::string reason = anomaly.name + ": " + Grouped(count) + among;
  return CheckResult{"read-back", Verdict::kInvalid, reason, {std::move(anomaly)}, count, nullptr};
}

}  // namespace cleave
