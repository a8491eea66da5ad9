// Tells from a history at which system calls faults have struck.
#include <algorithm>
#include <set>

#include "checkers/words.h"
#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/faults/log_stalls.h"
#include "harness/history/run_course.h"
#include "harness/record/history_clock.h"
#include "harness/record/struck_faults.h"
#include "harness/verdict/run_checks.h"
#include "nemesis/points/log_stall_fault.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

bool HadStruck(const FaultSpan& span, const std::string& node, Position before) {
  // A fault at a point begins long before it strikes.
  const FaultMoment& struck = span.injected.contains("how") ? span.stopped : span.asked;
  return struck.position <= before && span.effective == true && !span.action &&
         std::ranges::contains(span.nodes, node);
}

}  // namespace

std::optional<CheckResult> SummarizePoints(const History& history) {
  CheckResult result;
  result.checker = "points";
  std::set<std::string> points;
  std::vector<std::string> places;
  uint64_t seen = 0;
  for (const FaultSpan& span : history.course().faults) {
    const Json& evidence = EvidenceOfPlace(span);
    if (evidence.is_null()) continue;
    points.insert(TextAt(evidence, "point"));
    places.push_back(TextAt(evidence, "place"));
    seen = std::max(seen, CountAt(evidence, "points-seen"));
  }
  if (places.empty()) return std::nullopt;
  result.data = {{"strikes", places.size()}, {"struck", points}, {"seen", seen}};
  if (places.size() > 1) {
    result.reason =
        Format("{} at {}", NumberOf("strike", places.size()), NumberOf("point", points.size()));
    if (seen > points.size()) result.reason += Format(" of {}", seen);
    result.reason += "; the last: ";
  }
  result.reason += places.back();
  return result;
}

std::optional<CheckResult> SummarizeLogStalls(const RunFacts& facts) {
  const std::vector<LogStall> stalls = LogStalls(facts.run.history);
  std::map<std::string, uint64_t> kinds;
  for (const LogStall& stall : stalls) ++kinds[stall.kind];
  CheckResult result;
  result.data = {{"stalls", stalls.size()}, {"lines", kinds}};
  if (!stalls.empty()) {
    result.reason = Format("{} at {} of log line", NumberOf("stall", stalls.size()),
                           NumberOf("kind", kinds.size()));
    return result;
  }
  for (const FaultSpan& span : facts.run.history.course().faults) {
    if (!StallsAtLogs(span.injected)) continue;
    result.applies = false;
    result.reason = TextAt(At(span.removed, "evidence"), "why", "no thread was stalled");
    result.unchecked.push_back({CheckEnding::kDoesNotApply, "stalls at log lines", result.reason});
    return result;
  }
  return std::nullopt;
}

std::string LastPlaceOn(const History& history, const std::string& node, Position before) {
  std::string text;
  for (const FaultSpan& span : history.course().faults) {
    if (!HadStruck(span, node, before)) continue;
    const Json& evidence = EvidenceOfPlace(span);
    text.clear();
    if (evidence.is_null()) continue;
    text = Format("Before that, {}. ", TextAt(evidence, "place"));
    std::vector<std::string> calls;
    for (const Json& call : ListAt(evidence, "last-calls")) {
      if (call.is_string()) calls.push_back(call.get<std::string>());
    }
    if (!calls.empty()) text += Format("Its last calls then were: {}. ", Join(calls));
  }
  return text;
}

std::string LastCrashTo(const History& history, const std::string& node, Position before,
                        std::string* point) {
  std::string text;
  for (const FaultSpan& span : history.course().faults) {
    if (!HadStruck(span, node, before)) continue;
    const Json& evidence = EvidenceOfPlace(span);
    const FaultInfo* fault = ResolveFault(span.fault, span.injected);
    const bool restarts = fault != nullptr && fault->Has(kEndsServers | kHealsByRestart);
    if (evidence.is_null() && !restarts) continue;
    *point = TextAt(evidence, "point");
    const std::string place = TextAt(evidence, "place");
    text = place.empty()                   ? Format("after the fault {}", span.fault)
           : place.starts_with(node + " ") ? Format("after it{}", place.substr(node.size()))
                                           : Format("after this fault: {}", place);
    if (At(span.injected, "returns") == "same-pid")
      text += ", with its old process id, as in a container";
  }
  return text;
}

}  // namespace cleave
