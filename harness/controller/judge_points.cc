// See judge_points.h.
#include "harness/controller/judge_points.h"

#include <algorithm>
#include <set>

#include "checkers/words.h"
#include "harness/base/words.h"
#include "harness/history/fault_spans.h"
#include "reports/facts.h"
#include "reports/html.h"

namespace cleave {

std::optional<CheckResult> SummarizePoints(const History& history) {
  CheckResult result;
  result.checker = "points";
  std::set<std::string> points;
  std::vector<std::string> places;
  uint64_t seen = 0;
  for (const FaultSpan& span : FaultSpans(history)) {
    const Json& evidence = EvidenceOfPlace(span);
    if (evidence.is_null()) continue;
    points.insert(TextAt(evidence, "point"));
    places.push_back(TextAt(evidence, "place"));
    seen = std::max(seen, CountAt(evidence, "points-seen"));
  }
  if (places.empty()) return std::nullopt;
  result.data = {{"strikes", places.size()}, {"struck", points}, {"seen", seen}};
  if (places.size() > 1) {
    result.reason = NumberOf("strike", places.size()) + " at " + NumberOf("point", points.size());
    if (seen > points.size()) result.reason += " of " + std::to_string(seen);
    result.reason += "; the last: ";
  }
  result.reason += places.back();
  return result;
}

std::string LastPlaceOn(const History& history, const std::string& node, Position before) {
  std::string text;
  for (const FaultSpan& span : FaultSpans(history)) {
    const Json& evidence = EvidenceOfPlace(span);
    // A fault at a point begins long before it strikes.
    const FaultMoment& struck = span.injected.contains("how") ? span.stopped : span.asked;
    if (struck.position > before || span.effective != true) continue;
    if (std::ranges::count(span.nodes, node) == 0 || span.action) continue;
    text.clear();
    if (evidence.is_null()) continue;
    text = "Before that, " + TextAt(evidence, "place") + ". ";
    std::vector<std::string> calls;
    for (const Json& call : ListAt(evidence, "last-calls")) {
      if (call.is_string()) calls.push_back(call.get<std::string>());
    }
    if (!calls.empty()) text += "Its last calls then were: " + Join(calls) + ". ";
  }
  return text;
}

}  // namespace cleave
