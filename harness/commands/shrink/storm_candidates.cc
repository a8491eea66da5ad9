// See storm_candidates.h.
#include "harness/commands/shrink/storm_candidates.h"

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/json_reader.h"
#include "harness/commands/shrink/edits.h"
#include "harness/commands/shrink/strike_candidates.h"
#include "harness/history/faults/requested_fault.h"
#include "nemesis/leaders/leader_storm.h"
#include "nemesis/points/log_stall_fault.h"
#include "nemesis/storm_names.h"

namespace cleave {
namespace {

Scenario StallingOnly(Scenario scenario, const std::vector<std::string>& lines) {
  const std::vector<Episode> episodes = Episodes(scenario.schedule);
  std::set<size_t> kept;
  for (size_t i = 0; i < episodes.size(); ++i) {
    Json& value = scenario.schedule.faults[episodes[i].start].value;
    if (StallsAtLogs(value)) value["lines"] = lines;
    if (!StallsAtLogs(value) || !lines.empty()) kept.insert(i);
  }
  scenario.change = lines.empty() ? "without stalls" : "fewer log lines";
  return WithOnly(scenario, kept);
}

/// The lines whose stalls came nearest before an accused operation are first.
std::vector<std::string> SuspectLines(const Original& original, const Scenario& scenario) {
  const auto distance = [&original](const std::string& line) {
    int64_t least = INT64_MAX;
    for (const LogStall& stall : original.stalls) {
      for (const int64_t time : original.accused) {
        if (stall.kind == line && stall.began <= time) least = std::min(least, time - stall.began);
      }
    }
    return least;
  };
  std::vector<std::string> lines = StalledLines(scenario);
  std::ranges::stable_sort(lines, {}, distance);
  return lines;
}

/// A storm that has played no round cannot have caused the failure. Faults in its place could only
/// find another one. Strikes have their own proposals.
bool HasPlayedStorm(const Original& original, const Scenario& scenario) {
  return HasStorm(scenario) && !original.rounds.empty() && CountOfStrikes(scenario) == 0;
}

/// Lets a storm of leaders repeat the rounds that it played from `begin` to `end`. Returns the time
/// of its plain first rounds, which come before them.
int64_t KeepRounds(const Original& original, int64_t begin, int64_t end, ScheduledFault* start) {
  const int nodes = original.recorded.schedule.nodes;
  const LeaderStormPlan plan = ReadLeaderStorm(start->value);
  const std::span times(std::ranges::lower_bound(original.rounds, start->at),
                        original.rounds.end());
  std::vector<int64_t> kept;
  for (int64_t place = nodes; place < std::ssize(times) && times[place] < end; ++place) {
    if (times[place] <= begin) kept.clear();
    kept.push_back(DrawLeaderRound(plan, nodes, place).number);
  }
  if (kept.empty()) return 0;
  KeepOnlyRounds(kept, &start->value);
  return times[nodes] - start->at;
}

/// Keeps the faults of these kinds, and cuts them to the time from `begin` to `end`.
Scenario Window(const Original& original, const std::set<std::string>& kinds, int64_t begin,
                int64_t end) {
  Scenario scenario = original.recorded;
  std::vector<ScheduledFault>& faults = scenario.schedule.faults;
  const std::vector<Episode> episodes = Episodes(scenario.schedule);
  std::set<size_t> kept;
  for (size_t i = 0; i < episodes.size(); ++i) {
    ScheduledFault& start = faults[episodes[i].start];
    if (start.at >= end || faults[episodes[i].stop.value_or(episodes[i].start)].at <= begin)
      continue;
    if (!kinds.contains(InfoOf(start).name)) continue;
    kept.insert(i);
    if (StartsLeaderStorm(start))
      begin -= std::min(begin, KeepRounds(original, begin, end, &start));
  }
  for (ScheduledFault& fault : faults)
    fault.at = std::clamp(fault.at, begin, end) - begin + kSecond;
  scenario.time = end - begin + 2 * kSecond;
  scenario.change = "the last rounds of the storm";
  return Retimed(WithOnly(scenario, kept), [](const Gap& gap) { return gap.length; });
}

}  // namespace

bool StartsStorm(const ScheduledFault& fault) {
  return fault.f == FaultOperation{true, kStorm}.name();
}

bool StartsLeaderStorm(const ScheduledFault& fault) {
  return StartsStorm(fault) && InfoOf(fault).Has(kSendsRequests);
}

bool HasStorm(const Scenario& scenario) {
  return std::ranges::any_of(scenario.schedule.faults, StartsStorm);
}

std::vector<std::string> StalledLines(const Scenario& scenario) {
  std::set<std::string> lines;
  for (const ScheduledFault& fault : scenario.schedule.faults) {
    if (!StallsAtLogs(fault.value)) continue;
    for (const std::string& line : JsonReader(fault.value).Texts("lines")) lines.insert(line);
  }
  return {lines.begin(), lines.end()};
}

Scenarios SingleLines(const Original& original) {
  const std::vector<std::string> lines = SuspectLines(original, original.recorded);
  if (lines.size() < 2) return {};
  Scenarios list = {StallingOnly(original.recorded, {})};
  for (const std::string& line : lines) list.push_back(StallingOnly(original.recorded, {line}));
  // A race has many symptoms, and the first one must not hide the wanted one.
  for (Scenario& scenario : list) scenario.keep_going = true;
  return list;
}

Scenarios FewerLines(const Original& original, const Scenario& scenario) {
  const std::vector<std::string> lines = SuspectLines(original, scenario);
  Scenarios list;
  for (ptrdiff_t size = std::ssize(lines) / 2; size > 0; size /= 2) {
    for (ptrdiff_t end = std::ssize(lines); end >= size; end -= size) {
      std::vector<std::string> kept = lines;
      kept.erase(kept.begin() + end - size, kept.begin() + end);
      list.push_back(StallingOnly(scenario, kept));
    }
  }
  return list;
}

Scenarios LastRounds(const Original& original, const Scenario& scenario) {
  Scenarios list;
  if (!HasPlayedStorm(original, scenario) || HasLastingFault(original.recorded)) {
    return list;
  }
  std::set<std::string> all;
  for (const ScheduledFault& fault : scenario.schedule.faults) all.insert(InfoOf(fault).name);
  const int64_t moment = std::min(std::ranges::max(original.accused), original.rounds.back());
  for (const int64_t length : {2 * kSecond, 5 * kSecond}) {
    for (const std::set<std::string>& faults : {std::set<std::string>{kStorm}, all}) {
      const int64_t begin = std::max<int64_t>(0, moment - length);
      Scenario last = Window(original, faults, begin, moment + kSecond);
      if (last.time < scenario.time) list.push_back(std::move(last));
    }
  }
  return list;
}

// A link can be held only once, so cuts that overlap are partitions and holds in turn.
Scenarios Handovers(const Original& original, const Scenario& scenario) {
  constexpr int64_t kTime = 5 * kSecond;
  constexpr double kLeastRate = 100;  // A leader must take some writes in 30 ms.
  // A leader that is cut off takes one write from each of its clients, which then wait. Its log
  // must outgrow that of its successor.
  constexpr int kClientsOfNode = 10;
  constexpr std::string_view kSchedules[] = {
      R"([{"after": {"ok": 20}, "f": "start-partition", "value": {"shape": "leader"}},
          {"after": {"leader": "new", "ms": 300}, "f": "stop-partition"}])",
      R"([{"after": {"ok": 20}, "f": "start-partition", "value": {"shape": "leader"}},
          {"after": {"leader": "new", "ms": 30}, "f": "start-hold", "value": {"shape": "leader"}},
          {"after": {"ms": 0}, "f": "stop-partition"},
          {"after": {"leader": "new", "ms": 300}, "f": "stop-hold"}])",
      R"([{"after": {"ok": 20}, "f": "start-partition",
           "value": {"groups": [["follower"], ["others"]]}},
          {"after": {"ok": 20}, "f": "stop-partition"},
          {"after": {"ms": 0}, "f": "start-partition", "value": {"shape": "leader"}},
          {"after": {"leader": "new", "ms": 300}, "f": "stop-partition"}])",
      R"([{"after": {"ok": 20}, "f": "start-partition", "value": {"shape": "leader"}},
          {"after": {"leader": "new", "ms": 30}, "f": "start-hold", "value": {"shape": "leader"}},
          {"after": {"ms": 0}, "f": "stop-partition"},
          {"after": {"leader": "new", "ms": 30}, "f": "start-partition",
           "value": {"shape": "leader"}},
          {"after": {"ms": 0}, "f": "stop-hold"},
          {"after": {"leader": "new", "ms": 300}, "f": "stop-partition"}])"};
  Scenarios list;
  if (!HasPlayedStorm(original, scenario) || scenario.ends_itself || original.has_roles ||
      original.about_time) {
    return list;
  }
  for (const std::string_view faults : kSchedules) {
    Scenario& next = list.emplace_back(scenario);
    next.schedule = ParseSchedule(R"({"repeat": true, "faults": )" + std::string(faults) + "}", "");
    next.schedule.nodes = scenario.schedule.nodes;
    int64_t at = 0;
    for (ScheduledFault& fault : next.schedule.faults) fault.at = at += fault.after->delay;
    for (ScheduledFault& fault : next.schedule.faults) {
      // Reads succeed before the first write, and about half of the operations are reads.
      if (fault.after->ok == 0 || original.write_function.empty()) continue;
      fault.after->f = original.write_function;
      fault.after->ok /= 2;
    }
    next.time = kTime;
    if (next.rate > 0) next.rate = std::max(next.rate, kLeastRate);
    next.clients = std::max(next.clients, kClientsOfNode * next.schedule.nodes);
    next.change = "changes of leader in place of the storm";
  }
  return list;
}

// Tolerance allows the kill only in place of a storm that kills.
Scenarios WithoutStorms(const Original& original, const Scenario& scenario) {
  Scenarios list;
  if (!HasPlayedStorm(original, scenario)) return list;
  for (const std::string plain : {"partition", "kill"}) {
    Scenario& other = list.emplace_back(scenario);
    other.change = Format("a {} in place of the storm", plain);
    for (ScheduledFault& fault : other.schedule.faults) {
      if (InfoOf(fault).name != kStorm) continue;
      const bool starts = StartsStorm(fault);
      if (starts) fault.value = {{"shape", "leader"}};
      fault.f = FaultOperation{starts, plain}.name();
    }
  }
  return list;
}

Scenarios FewerRounds(const Original&, const Scenario& scenario) {
  Scenarios list;
  for (size_t i = 0; i < scenario.schedule.faults.size(); ++i) {
    if (!StartsLeaderStorm(scenario.schedule.faults[i])) continue;
    const LeaderStormPlan plan = ReadLeaderStorm(scenario.schedule.faults[i].value);
    const auto changed = [&](const std::string& change) -> Json& {
      list.emplace_back(scenario).change = Format("the storm without {}", change);
      return list.back().schedule.faults[i].value;
    };
    for (size_t place = 0; place < plan.rounds.size() && plan.rounds.size() > 1; ++place) {
      std::vector<int64_t> kept = plan.rounds;
      kept.erase(kept.begin() + static_cast<ptrdiff_t>(place));
      KeepOnlyRounds(kept, &changed(Format("round {}", plan.rounds[place])));
    }
    // These say the most about the cause.
    for (const std::string ingredient : {"kill", "power-loss", "absence", "tail"}) {
      std::set<std::string> without = plan.without;
      if (without.insert(ingredient).second) changed(ingredient)["without"] = without;
    }
  }
  return list;
}

}  // namespace cleave
