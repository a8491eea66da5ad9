// See promise_table.h.
#include "harness/commands/suite/results/promise_table.h"

#include <algorithm>
#include <set>

#include "harness/base/format.h"
#include "harness/history/anomalies.h"
#include "harness/history/verdict_words.h"
#include "harness/record/run_effort.h"
#include "harness/record/s3_promises.h"
#include "harness/record/summary_record.h"

namespace cleave {
namespace {

/// "1,500 successful operations on 3 gateways showed no breach, under kill and partition."
std::string EffortForPromise(const std::vector<const NightRun*>& runs) {
  uint64_t ok = 0, gateways = UINT64_MAX;
  std::set<std::string> faults;
  for (const NightRun* run : runs) {
    ok += run->first.ok;
    gateways = std::min(gateways, run->first.judgement.effort.value_or(RunEffort()).nodes_read);
    if (const auto& left_out = run->first.judgement.left_out)
      faults.insert(left_out->struck.begin(), left_out->struck.end());
  }
  return Format("{}{} showed no breach, {}.", CountOf(ok, "successful operation"),
                gateways > 0 ? Format(" on {}", CountOf(gateways, "gateway")) : "",
                faults.empty() ? "without faults"
                               : Format("under {}", JoinWithAnd({faults.begin(), faults.end()})));
}

/// The test of a promise is called ROW/PROMISE, or only PROMISE.
struct NameOfPromise {
  explicit NameOfPromise(std::string_view test)
      : row(test.substr(0, test.rfind('/') + 1)), promise(test.substr(row.size())) {}
  std::string_view row, promise;
};

/// Whether the run would have passed, but for its breaches of other promises.
bool ShowsOwnPromise(const NightRun& run) {
  const RunAttempt& attempt = run.first;
  if (run.status == RunStatus::kPassed) return true;
  const std::string_view own = NameOfPromise(run.test).promise;
  const auto of_promise = [own](const SeenAnomaly& seen) {
    // A stale GET does not put durability in doubt, because the final reads wait for it to catch
    // up. Any other wrong answer does.
    if (own == "durability" && !AnomalyNamed(seen.name).Has(AnomalyInfo::kStale)) return false;
    return !S3PromiseBrokenBy(seen.check, own).empty();
  };
  const bool cut =
      attempt.interrupted || (attempt.judgement.left_out && attempt.judgement.left_out->cut_short);
  return !attempt.anomalies.empty() && std::ranges::all_of(attempt.anomalies, of_promise) && !cut &&
         attempt.error.empty() && !attempt.other_verdict;
}

/// Looks for a breach in all runs of the promise's row. It prefers one without a ticket, and then
/// one from the promise's own run.
std::optional<PromiseResult> BreachOfPromise(const Night& night, const TestedPromise& promise) {
  const NameOfPromise wanted(promise.test);
  const auto rank = [&promise](const PromiseResult& one) {
    return std::pair(one.anomaly->ticket.empty(), one.run->test == promise.test);
  };
  std::optional<PromiseResult> breach;
  for (const NightRun& run : night.runs) {
    const NameOfPromise name(run.test);
    if (name.row != wanted.row ||
        !std::ranges::contains(night.promises, run.test, &TestedPromise::test)) {
      continue;
    }
    for (const SeenAnomaly& seen : run.first.anomalies) {
      if (S3PromiseBrokenBy(seen.check, name.promise) != wanted.promise) continue;
      const PromiseResult found = {&promise, PromiseState::kBroken, seen.sentence, &run, &seen};
      if (!breach || rank(found) > rank(*breach)) breach = found;
    }
  }
  return breach;
}

PromiseResult ResultOfPromise(const Night& night, const TestedPromise& promise) {
  using enum PromiseState;
  if (const auto breach = BreachOfPromise(night, promise)) return *breach;
  std::vector<const NightRun*> runs;
  for (const NightRun& run : night.runs) {
    if (run.test == promise.test) runs.push_back(&run);
  }
  for (const NightRun* run : runs) {
    const std::string& refused = run->first.refused_requests;
    if (!refused.empty()) return {&promise, kRefused, refused, run};
  }
  for (const NightRun* run : runs) {
    if (ShowsOwnPromise(*run)) continue;
    const RunAttempt& attempt = run->first;
    return {&promise, kNotTried,
            Format("Its run did not pass ({}): {}",
                   attempt.other_verdict ? VerdictName(*attempt.other_verdict) : run->causes.at(0),
                   attempt.other_verdict ? attempt.other_reason : run->sentence),
            run};
  }
  if (runs.empty()) {
    return {&promise, kNotTried,
            promise.why_untried.empty() ? "No run has finished." : promise.why_untried};
  }
  std::string shown = runs.front()->first.shown_requests;
  if (!shown.empty()) shown = (runs.size() > 1 ? " In the first run: " : " ") + shown;
  return {&promise, kKept, EffortForPromise(runs) + shown, runs.front()};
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
