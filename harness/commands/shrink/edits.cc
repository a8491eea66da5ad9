// See edits.h.
#include "harness/commands/shrink/edits.h"

#include "harness/base/format.h"

namespace cleave {
namespace {

int64_t RoundedGap(int64_t length) {
  const int64_t unit = (length >= 500 * kMillisecond ? 100 : 10) * kMillisecond;
  return (length + unit / 2) / unit * unit;
}

constexpr char kGoneNode[] = "\n";

void EraseGoneNodes(Json* list) {
  for (size_t i = list->size(); list->is_array() && i-- > 0;) {
    Json& item = (*list)[i];
    EraseGoneNodes(&item);
    const bool gone =
        item.is_string() && item.get<std::string>().find(kGoneNode) != std::string::npos;
    if (gone || item.empty()) list->erase(i);
  }
}

}  // namespace

Scenario Retimed(Scenario scenario, const std::function<int64_t(const Gap&)>& length) {
  const bool lasting = HasLastingFault(scenario);
  std::vector<ScheduledFault>& faults = scenario.schedule.faults;
  int64_t old_time = 0, time = 0;
  int active = 0;
  for (size_t i = 0; i < faults.size(); ++i) {
    const Gap gap{i, faults[i].at - old_time, active == 0};
    time += lasting && i > 0 ? gap.length : RoundedGap(length(gap));
    old_time = std::exchange(faults[i].at, time);
    active += faults[i].f.starts_with("start-") ? 1 : -1;
  }
  // With events or rounds, the rest of the run is no quiet time.
  const bool quiet = !scenario.schedule.repeat && !WaitsForEvents(scenario.schedule);
  time += length({faults.size(), std::max<int64_t>(0, scenario.time - old_time), quiet});
  scenario.time = std::max(kSecond, RoundedGap(time));
  return scenario;
}

Scenario WithOnly(Scenario scenario, const std::set<size_t>& episodes) {
  const std::vector<Episode> all = Episodes(scenario.schedule);
  std::set<size_t> kept;
  for (const size_t i : episodes) kept.insert({all[i].start, all[i].stop.value_or(all[i].start)});
  std::vector<ScheduledFault> faults = std::exchange(scenario.schedule.faults, {});
  for (const size_t i : kept) scenario.schedule.faults.push_back(std::move(faults[i]));
  if (kept.empty()) scenario.schedule = {scenario.schedule.nodes, {}};
  return scenario;
}

Scenario Repeated(Scenario scenario, int rounds) {
  if (HasLastingFault(scenario)) return scenario;
  Schedule& schedule = scenario.schedule;
  scenario.ops *= rounds;
  if (schedule.repeat || schedule.faults.empty()) {
    scenario.time *= rounds;
    return scenario;
  }
  const int64_t rest = std::max<int64_t>(0, kSecond - schedule.faults[0].at);
  for (ScheduledFault& fault : schedule.faults) fault.at += rest;
  const int64_t round = WaitsForEvents(schedule) ? scenario.time : schedule.faults.back().at;
  scenario.time = RoundedGap(rounds * round + schedule.faults[0].at - 100 * kMillisecond);
  schedule.repeat = true;
  return scenario;
}

Scenario WithoutNodes(const Scenario& scenario, const std::set<int>& removed) {
  if (HasLastingFault(scenario)) return scenario;
  Scenario smaller = scenario;
  smaller.schedule.nodes = 0;
  std::map<std::string, std::string> names;
  for (int node = 1; node <= scenario.schedule.nodes; ++node) {
    names[Format("n{}", node)] =
        removed.contains(node) ? kGoneNode : Format("n{}", ++smaller.schedule.nodes);
  }
  const auto rename = [&names](std::string* word) {
    if (names.contains(*word)) *word = names[*word];
  };
  for (ScheduledFault& fault : smaller.schedule.faults) {
    ForEachWord(&fault.value, rename);
    for (Json& list : fault.value) EraseGoneNodes(&list);
    if (fault.after) rename(&fault.after->node);
    rename(&fault.leader);
    if (fault.leader == kGoneNode) return scenario;
  }
  return smaller;
}

}  // namespace cleave
