// See run_pace.h. The marks of the phases are in the history, so a stored run has its pace, too.
#include "harness/record/run_pace.h"

#include <algorithm>

#include "harness/base/json_at.h"
#include "harness/history/run_course.h"
#include "harness/record/fault_outages.h"
#include "harness/record/history_clock.h"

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

Json PaceOfRun(const History& history, const Judgement& judgement) {
  const RunPhases& phases = history.course().phases;
  const int64_t main = phases.main.time, heal = phases.heal.time, done = phases.done.time;
  if (main < 0 || heal < 0 || done < 0) return nullptr;
  const int64_t stop = std::min(done, phases.last_stop);
  const int64_t final = phases.final.time < 0 ? stop : phases.final.time;
  const int64_t recovery = phases.recovery.time < 0 ? final : phases.recovery.time;
  const int64_t from = std::min(heal, phases.schedule_start());
  const int64_t to = std::max(from, phases.clients_stopped < 0 ? heal : phases.clients_stopped);

  const std::vector<FaultSpan>& spans = history.course().faults;
  const std::vector<FaultOutage> outages = OutagesOfFaults(judgement, spans);
  PaceSpans in_force, felt;
  uint64_t faults = 0, actions = 0;
  for (size_t i = 0; i < spans.size(); ++i) {
    const FaultSpan& span = spans[i];
    (span.action ? actions : faults) += span.effective == true;
    if (span.refused || span.action) continue;
    // A fault at a point is in force only from its strike on.
    if (span.injected.contains("how") && span.effective != true) continue;
    const int64_t begin = span.asked.time + MarkedTime(EvidenceOfPlace(span), "after-ms", 0);
    const int64_t end = span.healed ? span.healed.time : to;
    in_force.emplace_back(begin, end);
    felt.emplace_back(begin, end + outages[i].recovery.value_or(0));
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
