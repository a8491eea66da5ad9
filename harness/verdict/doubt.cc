// See doubt.h.
#include "harness/verdict/doubt.h"

#include <algorithm>
#include <set>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/history/anomalies.h"
#include "harness/history/checks.h"
#include "harness/history/run_course.h"

namespace cleave {
namespace {

/// Where and until when an anomaly was observed.
struct EvidenceScope {
  int64_t end = INT64_MAX;
  std::set<std::string> nodes;  // empty: it does not say
};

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
  for (const auto& [kind, moments] : history.course().moments) {
    for (const FaultMoment& event : moments) {
      if (At(anomaly.detail, "event") == event.position) end = std::max(end, event.time);
    }
  }
  if (end != kNoTime) {
    scope.end = end;
  } else if (!IsCrash(anomaly.name)) {
    // Only a crash is found later. The mark has rounded the duration of the stop down.
    scope.end = history.course().phases.last_stop - 1'000'000;
  }
  if (scope.nodes.contains("")) scope.nodes.clear();
  return scope;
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
           history.course().leaders.MayHaveLed(node, scope.end);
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
    result->reason += Format("; the store may not be to blame: {}", doubt.cause);
    for (Anomaly& one : anomalies) {
      one.explanation.insert(0, Format("The store may not be to blame ({}). ", doubt.cause));
    }
    return true;
  }
  if (std::erase_if(anomalies, covered) == 0) return false;
  result->reason += Format("; some anomalies are in doubt, and are not shown: {}", doubt.cause);
  return true;
}

bool ConcernsOtherNodes(const Anomaly& anomaly, const std::vector<Anomaly>& listed) {
  return std::ranges::none_of(listed, [&anomaly](const Anomaly& other) {
    return At(other.detail, "node") == At(anomaly.detail, "node") &&
           At(other.detail, "nodes") == At(anomaly.detail, "nodes");
  });
}

}  // namespace cleave
