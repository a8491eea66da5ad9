// See promise_table.h.
#include "harness/suite/results/promise_table.h"

#include <algorithm>
#include <set>

#include "harness/base/words.h"
#include "harness/history/verdict_words.h"
#include "harness/run/record/run_effort.h"
#include "harness/run/record/summary_record.h"

namespace cleave {
namespace {

/// "1,500 successful operations on 3 gateways showed no breach, under kill and partition."
std::string EffortForPromise(const std::vector<const NightRun*>& runs) {
  uint64_t ok = 0, gateways = UINT64_MAX;
  std::set<std::string> faults;
  for (const NightRun* run : runs) {
    ok += run->first.ok;
    gateways =
        std::min(gateways, EffortFromJson(run->first.effort).value_or(RunEffort()).nodes_read);
    if (const auto& left_out = run->first.left_out)
      faults.insert(left_out->struck.begin(), left_out->struck.end());
  }
  return CountOf(ok, "successful operation") +
         (gateways > 0 ? " on " + CountOf(gateways, "gateway") : "") + " showed no breach, " +
         (faults.empty() ? "without faults"
                         : "under " + JoinWithAnd({faults.begin(), faults.end()})) +
         ".";
}

PromiseResult ResultOfPromise(const Night& night, const TestedPromise& promise) {
  using enum PromiseState;
  std::vector<const NightRun*> runs;
  for (const NightRun& run : night.runs) {
    if (run.test != promise.test && run.test != promise.other_test) continue;
    const auto seen = std::ranges::find(run.first.anomalies, promise.check, &SeenAnomaly::check);
    if (seen != run.first.anomalies.end()) return {&promise, kBroken, seen->sentence, &run, &*seen};
    if (run.test == promise.test) runs.push_back(&run);
  }
  for (const NightRun* run : runs) {
    const std::string& refused = run->first.refused_requests;
    if (!refused.empty()) return {&promise, kRefused, refused, run};
  }
  for (const NightRun* run : runs) {
    if (run->status == RunStatus::kPassed) continue;
    return {&promise, kNotTried,
            "Its run did not pass (" + run->causes.at(0) + "): " + run->sentence, run};
  }
  if (!runs.empty()) return {&promise, kKept, EffortForPromise(runs), runs.front()};
  return {&promise, kNotTried,
          promise.why_untried.empty() ? "No run has finished." : promise.why_untried};
}

}  // namespace

const char* PromiseStateName(PromiseState state) {
  constexpr const char* kNames[] = {"broken", "refused by the store", "kept", "not tried"};
  return kNames[static_cast<size_t>(state)];
}

std::vector<PromiseResult> PromisesOfNight(const Night& night) {
  std::vector<PromiseResult> results;
  results.reserve(night.promises.size());
  for (const TestedPromise& promise : night.promises)
    results.push_back(ResultOfPromise(night, promise));
  return results;
}

std::string HeadlineOfPromises(const std::vector<PromiseResult>& results) {
  using enum PromiseState;
  std::vector<std::string> parts;
  for (const PromiseState state : {kBroken, kRefused, kKept, kNotTried}) {
    const size_t count = std::ranges::count(results, state, &PromiseResult::state);
    if (count == 0) continue;
    parts.push_back((parts.empty() ? CountOf(count, "promise") : Grouped(count)) +
                    (count == 1 ? " was " : " were ") + PromiseStateName(state));
  }
  return JoinWithAnd(parts) + ".";
}

}  // namespace cleave
