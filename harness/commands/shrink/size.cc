// See size.h.
#include "harness/commands/shrink/size.h"

#include "harness/commands/shrink/edits.h"
#include "harness/commands/shrink/storm_candidates.h"
#include "harness/commands/shrink/strike_candidates.h"

namespace cleave {
namespace {

Scenario EndingAt(Scenario scenario, int64_t time) {
  scenario.time = time;
  if (WaitsForEvents(scenario.schedule)) return scenario;
  std::set<size_t> kept;
  for (const Episode& episode : Episodes(scenario.schedule)) {
    if (scenario.schedule.faults[episode.start].at < time) kept.insert(kept.size());
  }
  for (ScheduledFault& fault : scenario.schedule.faults) fault.at = std::min(fault.at, time);
  return WithOnly(std::move(scenario), kept);
}

}  // namespace

bool IsAlreadySmall(const Original& original) {
  // A proposal has a second before its fault, one with it, and one after it.
  constexpr int64_t kShortestWithFaults = 3 * kSecond, kShortestWithout = 2 * kSecond;
  constexpr size_t kFewFaults = 2;
  const Scenario& run = original.as_run;
  if (FaultCount(run) == 0) return run.time < kShortestWithout;
  return run.time <= kShortestWithFaults && FaultCount(run) <= kFewFaults &&
         StalledLines(run).size() <= 1 && CountOfStrikes(run) <= 1;
}

size_t FaultsOfRun(const Original& original, const Scenario& scenario) {
  const Scenario& run = original.as_run;
  if (HasStorm(scenario)) return FaultCount(run);
  const size_t storms = std::ranges::count_if(run.schedule.faults, StartsStorm);
  return FaultCount(run) + std::max(original.rounds.size(), storms) - storms;
}

bool IsLarger(const Original& original, const Scenario& scenario) {
  return FaultCount(scenario) > FaultsOfRun(original, scenario) ||
         ScenarioKey(Trimmed(original, scenario)) != ScenarioKey(scenario);
}

Scenario Trimmed(const Original& original, Scenario scenario) {
  const Scenario& run = original.as_run;
  scenario.clients = std::min(scenario.clients, run.clients);
  const bool plainer = FaultCount(scenario) < FaultsOfRun(original, scenario) ||
                       StalledLines(scenario).size() < StalledLines(run).size();
  if (!plainer) {
    scenario.schedule.repeat = false;
    if (scenario.rate > 0 && run.rate > 0) scenario.rate = std::min(scenario.rate, run.rate);
  }
  if (run.ops > 0) scenario.ops = std::min(scenario.ops, run.ops);
  if (scenario.ends_itself || scenario.time <= run.time) return scenario;
  return EndingAt(std::move(scenario), run.time);
}

}  // namespace cleave
