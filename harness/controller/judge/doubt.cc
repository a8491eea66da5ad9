// See doubt.h.
#include "harness/controller/judge/doubt.h"

#include <algorithm>
#include <set>

#include "harness/base/json_at.h"
#include "harness/history/anomalies.h"
#include "harness/history/checks.h"
#include "harness/run/record/run_effort.h"

namespace cleave {
namespace {

/// Where and until when an anomaly was observed.
struct EvidenceScope {
  int64_t end = INT64_MAX;
  std::set<std::string> nodes;  // empty: it does not say
};

/// When Cleave began to stop the servers for good. Only a crash is found later.
int64_t BeginOfLastStop(const History& history) {
  for (const FaultEvent& event : history.faults()) {
    if (history.FunctionName(event.function) != "phase" || event.time == kNoTime) continue;
    const Json mark = history.values().ToJson(event.value);
    if (!mark.contains("stop-ms")) continue;
    // The mark has rounded the duration down.
    return event.time - static_cast<int64_t>(CountAt(mark, "stop-ms") + 1) * 1'000'000;
  }
  return INT64_MAX;
}

EvidenceScope ScopeOfEvidence(const History& history, const CheckResult& result,
                              const Anomaly& anomaly) {
  EvidenceScope scope;
  for (const Json& node : ListAt(anomaly.detail, "nodes")) {
    if (node.is_string()) scope.nodes.insert(node.get<std::string>());
  }
  if (anomaly.detail.contains("node")) scope.nodes.insert(TextAt(anomaly.detail, "node"));
  int64_t end = kNoTime;
  if (!CheckNamed(result.checker).Has(CheckInfo::kCitesHints)) {
    for (const uint32_t i : anomaly.operations) {
      end = std::max({end, history.times()[i].call, history.times()[i].ret});
      scope.nodes.insert(history.node_names()[history.nodes()[i]]);
    }
  }
  for (const FaultEvent& event : history.faults()) {
    if (At(anomaly.detail, "event") == event.position) end = std::max(end, event.time);
  }
  if (end != kNoTime) {
    scope.end = end;
  } else if (!IsCrash(anomaly.name)) {
    scope.end = BeginOfLastStop(history);
  }
  if (scope.nodes.contains("")) scope.nodes.clear();
  return scope;
}

bool HasLedUntil(const History& history, const std::string& node, int64_t time) {
  return std::ranges::any_of(history.faults(), [&](const FaultEvent& event) {
    const std::string& name = history.FunctionName(event.function);
    return (name == "leader" || name == kGuessedLeaderMark) && event.time <= time &&
           TextAt(history.values().ToJson(event.value), "node") == node;
  });
}

/// A server crashes by itself. But a node may need any other one to serve, and it may pass on what
/// its leader says.
bool IsInScope(const Doubt& doubt, const History& history, const CheckResult& result,
               const Anomaly& anomaly) {
  if (doubt.since.empty()) return true;
  const EvidenceScope scope = ScopeOfEvidence(history, result, anomaly);
  return std::ranges::any_of(doubt.since, [&](const auto& beginning) {
    const auto& [node, time] = beginning;
    if (time > scope.end) return false;
    if (scope.nodes.empty() || scope.nodes.contains(node)) return true;
    if (IsCrash(anomaly.name)) return false;
    return SeverityOf(anomaly.name) == Severity::kNoRecovery ||
           HasLedUntil(history, node, scope.end);
  });
}

}  // namespace

bool ApplyDoubt(const Doubt& doubt, const History& history, CheckResult* result) {
  const auto covered = [&](const Anomaly& anomaly) {
    return doubt.covers(*result, anomaly) && IsInScope(doubt, history, *result, anomaly);
  };
  std::vector<Anomaly>& anomalies = result->anomalies;
  if (result->verdict != Verdict::kInvalid) return false;
  if (anomalies.empty() ? covered({}) : std::ranges::all_of(anomalies, covered)) {
    result->verdict = Verdict::kUnknown;
    result->reason += "; the store may not be to blame: " + doubt.cause;
    for (Anomaly& one : anomalies) {
      one.explanation.insert(0, "The store may not be to blame (" + doubt.cause + "). ");
    }
    return true;
  }
  if (std::erase_if(anomalies, covered) == 0) return false;
  result->reason += "; some anomalies are in doubt, and are not shown: " + doubt.cause;
  return true;
}

}  // namespace cleave
