// See judge_servers.h.
#include "harness/controller/judge/judge_servers.h"

#include <algorithm>
#include <map>
#include <set>

#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/faults/fault_spans.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

struct SeenTerm {
  std::string node;
  uint64_t term = 0;
  int64_t time = 0;
};

/// What the faults so far may have taken from the disks.
class LostDisks {
 public:
  explicit LostDisks(const RunFacts& facts)
      : spans_(FaultSpans(facts.run.history)), all_(facts.test.nodes) {}

  void Take(const FaultEvent& event, const std::string& name, const Json& value) {
    if (name == "term" && value.contains("new-disk")) {
      // A node that has left comes back only after all members know of its removal.
      if (At(value, "removed") != true) LoseVotes(event);
      nodes_.insert(TextAt(value, "node"));
      return;
    }
    const bool anywhere =
        name == "start-command" ||
        (name == "start-corrupt" && DumpJson(value).find("undetected") != std::string::npos);
    const bool on_its_nodes = name == "start-replace" || name == "start-damage" ||
                              name == "start-disk-lies" || name == "start-delete-pod";
    if (!anywhere && !(on_its_nodes && event.type == EventType::kInvoke)) return;

    LoseVotes(event);
    const auto span = std::ranges::find(spans_, event.position,
                                        [](const FaultSpan& one) { return one.asked.position; });
    const bool known = on_its_nodes && span != spans_.end() && !span->nodes.empty();
    for (const std::string& node : known ? span->nodes : all_) nodes_.insert(node);
  }

  bool Has(const std::string& node) const { return nodes_.contains(node); }
  /// Since when a member may vote a second time in a term.
  std::optional<int64_t> votes_lost() const { return votes_lost_; }

  std::vector<Unchecked> Gaps() const {
    std::vector<Unchecked> gaps;
    if (votes_lost_) {
      gaps.push_back({CheckEnding::kDoesNotApply, "two leaders after " + Duration(*votes_lost_),
                      "a fault may have destroyed votes"});
    }
    if (!nodes_.empty()) {
      gaps.push_back({CheckEnding::kDoesNotApply,
                      "the terms of " + Join(std::vector(nodes_.begin(), nodes_.end())),
                      "from the loss of the disk on"});
    }
    return gaps;
  }

 private:
  void LoseVotes(const FaultEvent& event) { votes_lost_ = votes_lost_.value_or(event.time); }

  const std::vector<FaultSpan> spans_;
  const std::vector<std::string> all_;
  std::set<std::string> nodes_;
  std::optional<int64_t> votes_lost_;
};

Anomaly TwoLeadersInTerm(const SeenTerm& first, const SeenTerm& second) {
  Anomaly anomaly;
  anomaly.name = "two-leaders";
  anomaly.explanation = first.node + " and " + second.node + " both led in term " +
                        std::to_string(first.term) + ".\nThe probe \"leader\" showed that " +
                        Duration(first.time) + " and " + Duration(second.time) + " into the run.";
  anomaly.detail["nodes"] = Json::array({first.node, second.node});
  return anomaly;
}

Anomaly TermWentBack(const SeenTerm& before, const SeenTerm& after) {
  Anomaly anomaly;
  anomaly.name = "term-went-back";
  anomaly.explanation = "The term of " + after.node + " went back from " +
                        std::to_string(before.term) + " to " + std::to_string(after.term) +
                        ", although it has kept its disk.\nThe probe \"leader\" showed that " +
                        Duration(before.time) + " and " + Duration(after.time) + " into the run.";
  anomaly.detail["node"] = after.node;
  return anomaly;
}

/// The nodes on which the probe succeeded alike before the first fault: see leader_probe.h.
std::vector<std::string> RivalsOfProbe(const History& history) {
  std::vector<std::string> rivals;
  for (const FaultEvent& event : history.faults()) {
    if (history.FunctionName(event.function) != "term") continue;
    const Json value = history.values().ToJson(event.value);
    if (!value.contains("rivals")) continue;
    rivals.clear();
    for (const Json& node : ListAt(value, "rivals")) {
      if (node.is_string()) rivals.push_back(node.get<std::string>());
    }
  }
  return rivals;
}

}  // namespace

std::optional<CheckResult> JudgeTerms(const RunFacts& facts) {
  constexpr size_t kMostShown = 10;
  if (At(facts.test.target_description, "consensus_terms") != true) return std::nullopt;
  const History& history = facts.run.history;
  CheckResult result;
  if (const std::vector<std::string> rivals = RivalsOfProbe(history); !rivals.empty()) {
    result.verdict = Verdict::kUnknown;
    result.reason = "\"leader\" succeeded on " + Join(rivals) +
                    " at once before any fault, so the probe may be wrong instead of the store";
    return result;
  }
  std::map<uint64_t, SeenTerm> leaders;  // by term
  std::map<std::string, SeenTerm> last;  // by node
  std::map<std::string, SeenTerm> led;   // by node: the last term in which it has led
  LostDisks lost(facts);
  for (const FaultEvent& event : history.faults()) {
    const std::string& name = history.FunctionName(event.function);
    const Json value = history.values().ToJson(event.value);
    lost.Take(event, name, value);
    if (name != "term" || value.contains("rivals")) continue;

    const SeenTerm seen = {TextAt(value, "node"), CountAt(value, "term"), event.time};
    if (lost.Has(seen.node)) continue;
    // A probe may show a term that is only in memory. Nobody leads before the term is on the disk.
    if (value.contains("restarted")) {
      last[seen.node] = led[seen.node];
      continue;
    }
    const auto add = [&](Anomaly anomaly) {
      anomaly.detail["term"] = seen.term;
      anomaly.detail["event"] = event.position;
      if (++result.anomaly_count <= kMostShown) result.anomalies.push_back(std::move(anomaly));
    };
    if (seen.term < last[seen.node].term) add(TermWentBack(last[seen.node], seen));
    last[seen.node] = seen;
    if (At(value, "leads") != true) continue;
    led[seen.node] = seen;
    if (lost.votes_lost()) continue;
    const SeenTerm& first = leaders.try_emplace(seen.term, seen).first->second;
    if (first.node != seen.node) add(TwoLeadersInTerm(first, seen));
  }

  result.unchecked = lost.Gaps();
  if (!result.anomalies.empty()) {
    result.verdict = Verdict::kInvalid;
    const std::string& text = result.anomalies.front().explanation;
    result.reason = text.substr(0, text.find(".\n"));
  } else if (leaders.empty() && !lost.votes_lost() && facts.test.options.nodes > 1) {
    result.verdict = Verdict::kUnknown;
    result.reason = R"(the file has "consensus_terms", but "leader" printed no term of a leader)";
  } else {
    result.reason = "one leader in each of " + CountOf(leaders.size(), "observed term");
    if (const std::optional<int64_t> end = lost.votes_lost()) {
      result.reason += " in the first " + Duration(*end) + ", before a fault could destroy votes";
    }
  }
  return result;
}

std::optional<CheckResult> SummarizeStops(const RunFacts& facts) {
  const History& history = facts.run.history;
  std::set<std::string> nodes;
  uint64_t stops = 0, limit = 0;
  for (const FaultEvent& event : history.faults()) {
    if (history.FunctionName(event.function) != "unclean-stop") continue;
    const Json value = history.values().ToJson(event.value);
    nodes.insert(TextAt(value, "node"));
    limit = CountAt(value, "limit-ms");
    ++stops;
  }
  if (stops == 0) return std::nullopt;

  CheckResult result;
  result.reason = "the server of " + Join(std::vector(nodes.begin(), nodes.end())) +
                  " did not stop within " + Duration(static_cast<int64_t>(limit) * 1'000'000) +
                  " and was killed (" + CountOf(stops, "unclean stop") +
                  "); \"stop_timeout\" raises this limit";
  return result;
}

}  // namespace cleave
