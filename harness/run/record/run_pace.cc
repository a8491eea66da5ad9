// See run_pace.h. The marks of the phases are in the history, so a stored run has its pace, too.
#include "harness/run/record/run_pace.h"

#include <algorithm>
#include <map>

#include "harness/base/json_at.h"
#include "harness/run/record/history_clock.h"

namespace cleave {
namespace {

constexpr int64_t kPaceUnit = 1'000'000;  // nanoseconds
using PaceSpans = std::vector<std::pair<int64_t, int64_t>>;

/// How much of the time between `from` and `to` some span covers.
int64_t CoveredTime(PaceSpans spans, int64_t from, int64_t to) {
  std::ranges::sort(spans);
  int64_t covered = 0;
  for (const auto& [begin, end] : spans) {
    covered += std::max<int64_t>(0, std::min(end, to) - std::max(begin, from));
    from = std::max(from, end);
  }
  return covered;
}

int64_t MarkedTime(const Json& mark, const char* key, int64_t otherwise) {
  const Json& ms = At(mark, key);
  if (!ms.is_number()) return otherwise;
  return static_cast<int64_t>(std::clamp(ms.get<double>(), 0.0, 1e12) * kPaceUnit);
}

}  // namespace

Json PaceOfRun(const History& history) {
  std::map<std::string, int64_t> began;
  Json marks = Json::object();
  for (const FaultEvent& event : history.faults()) {
    if (history.FunctionName(event.function) != "phase" || event.value == kNoValue) continue;
    const Json mark = history.values().ToJson(event.value);
    if (!mark.is_object() || event.time < 0) continue;
    began[TextAt(mark, "phase")] = event.time;
    marks.update(mark);
  }
  if (!began.contains("main") || !began.contains("heal") || !began.contains("done")) return nullptr;
  const int64_t main = began["main"], heal = began["heal"], done = began["done"];
  const int64_t stop = done - MarkedTime(marks, "stop-ms", 0);
  const int64_t final = began.try_emplace("final", stop).first->second;
  const int64_t recovery = began.try_emplace("recovery", final).first->second;
  const int64_t from = std::min(
      heal, main + MarkedTime(marks, "ballast-ms", 0) + MarkedTime(marks, "warm-up-ms", 0));
  const int64_t to = std::max(from, MarkedTime(marks, "clients-stopped-ms", heal));

  const std::vector<FaultSpan> spans = FaultSpans(history);
  const std::vector<NodeRecoveries> recoveries = Recoveries(history, Clock(history), spans);
  PaceSpans in_force, felt;
  uint64_t faults = 0, actions = 0;
  for (size_t i = 0; i < spans.size(); ++i) {
    const FaultSpan& span = spans[i];
    (span.action ? actions : faults) += span.effective == true;
    if (span.refused || span.action) continue;
    // A fault at a point is in force only from its strike on.
    if (span.injected.contains("how") && span.effective != true) continue;
    const int64_t begin = span.asked.time + MarkedTime(EvidenceOfPlace(span), "after-ms", 0);
    int64_t end = span.healed ? span.healed.time : to;
    in_force.emplace_back(begin, end);
    for (const auto& [node, time] : recoveries[i]) end = std::max(end, time);
    felt.emplace_back(begin, end);
  }
  const int64_t faulty = CoveredTime(in_force, from, to), unwell = CoveredTime(felt, from, to);
  const std::pair<const char*, int64_t> times[] = {{"start", main},
                                                   {"ballast", from - main},
                                                   {"faults", faulty},
                                                   {"outage", unwell - faulty},
                                                   {"calm", to - from - unwell},
                                                   {"answers", heal - to},
                                                   {"heal", recovery - heal},
                                                   {"recovery", final - recovery},
                                                   {"final", stop - final},
                                                   {"stop", done - stop}};
  Json pace = {{"faults", faults}, {"actions", actions}};
  for (const auto& [key, time] : times) pace["ms"][key] = std::max<int64_t>(0, time) / kPaceUnit;
  return pace;
}

}  // namespace cleave
