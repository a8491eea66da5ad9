// See scenario.h.
#include "harness/commands/shrink/scenario.h"

#include "harness/base/duration.h"
#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/commands/shrink/by_role.h"
#include "harness/commands/shrink/round_words.h"
#include "harness/commands/shrink/storm_candidates.h"
#include "harness/commands/shrink/strike_candidates.h"
#include "harness/commands/suite/results/digest.h"
#include "harness/history/faults/requested_fault.h"
#include "nemesis/nemesis.h"
#include "nemesis/points/log_stall_fault.h"
#include "reports/html.h"

namespace cleave {
namespace {

FaultOperation OperationOf(const ScheduledFault& fault) {
  return FaultOperation::Parse(fault.f).value_or(FaultOperation{});
}

std::string PlainNumber(double number) {
  std::ostringstream out;
  out << number;
  return out.str();
}

std::string PlainSeconds(int64_t time) {
  const int64_t milliseconds = time / kMillisecond;
  return PlainNumber(static_cast<double>(milliseconds) / 1000) + " s";
}

std::string TimeWord(int64_t time) {
  return time % kSecond == 0 ? Format("{}s", time / kSecond) : FormatDuration(time);
}

Schedule ScheduleToRun(const Scenario& scenario) {
  Schedule schedule = WithRoleWords(scenario.schedule, 0).value_or(scenario.schedule);
  AskForLeaders(&schedule);
  int64_t before = 0;
  for (ScheduledFault& fault : schedule.faults) {
    // With another delay, the fault would no longer strike at the call.
    if (fault.after && fault.after->call.empty()) fault.after->delay = fault.at - before;
    before = fault.at;
  }
  constexpr int64_t kSomeWrites = 100 * kMillisecond;
  if (scenario.after_write && !schedule.faults.empty() && !schedule.faults[0].after) {
    schedule.faults[0].served = schedule.faults[0].served.value_or(kSomeWrites);
  }
  return schedule;
}

/// A call comes when it will, and all that follows it moves.
int64_t TimeToWaitForCalls(const Schedule& schedule) {
  const auto calls = std::ranges::count_if(schedule.faults, [](const ScheduledFault& fault) {
    return fault.value.contains("how") || (fault.after && !fault.after->call.empty());
  });
  return calls == 0 ? 0 : (2 + calls) * kSecond;
}

std::string CallInWords(const CallAim& aim) {
  const std::string words = aim.call + (aim.call.empty() || aim.file.empty() ? "" : " ") + aim.file;
  return aim.count == 1 ? words : Format("{} x{}", words, aim.count);
}

std::string EventInWords(const Cue& cue) {
  const std::string node = cue.node.empty() ? "a node" : cue.node;
  if (!cue.call.empty()) return Format("`{}` on {}", CallInWords(cue.call), node);
  if (cue.leader == Cue::kNew) return "another node leads";
  if (cue.leader == Cue::kReplaced) return "another node leads and takes writes";
  if (cue.leader == Cue::kSteady) return "all nodes follow one leader";
  if (!cue.action.empty()) return Format("{} begins", cue.action);
  if (cue.needs_snapshot) return Format("{} needs a snapshot", node);
  if (cue.ok > 0) return CountOf(cue.ok, Format("ok {}", cue.f.empty() ? "operation" : cue.f));
  return Format("{} logs \"{}\"", node, cue.log);
}

std::string WhenInWords(const ScheduledFault& fault) {
  if (fault.served) return Format("at {}, or once the store serves", PlainSeconds(fault.at));
  if (!fault.after) return Format("at {}", PlainSeconds(fault.at));
  const Cue& cue = *fault.after;
  if (!cue.HasEvent()) return Format("{} later", PlainSeconds(cue.delay));
  const std::string event = EventInWords(cue);
  return (cue.delay > 0 ? Format("{} after ", PlainSeconds(cue.delay)) : "after ") + event +
         (cue.limit > 0 ? Format(" (or {} without that)", PlainSeconds(cue.limit)) : "");
}

std::string StallsInWords(const Json& value) {
  const JsonReader in(value);
  const std::vector<std::string> lines = in.Texts("lines"), nodes = in.Texts("nodes");
  return Format("stall the threads{} that log{}",
                nodes.empty() ? "" : Format(" of {}", Join(nodes)),
                lines.empty() ? "" : Format(" `{}`", Join(lines, "`, `")));
}

std::string WhatInWords(const ScheduledFault& fault) {
  const std::string name = fault.f.substr(fault.f.find('-') + 1);
  if (fault.f == FaultOperation{false, kStallPoint, kLogShape}.name()) return "end the stalls";
  if (!OperationOf(fault).starts) return Format("end {}", name);
  if (StallsAtLogs(fault.value)) return StallsInWords(fault.value);
  if (StartsLeaderStorm(fault)) return LeaderStormInWords(fault.value);
  std::string text = DescribeFault(name, fault.value);
  if (text == name && fault.value.contains("shape")) text += " " + TextAt(fault.value, "shape");
  const CallAim aim = ReadCallAim(JsonReader(fault.value.contains("how") ? fault.value : Json()));
  if (!aim.empty()) text += Format(" at `{}`", CallInWords(aim));
  if (!aim.following.empty()) text += Format(", following `{}`", aim.following);
  std::vector<std::string> details;
  for (const auto& [key, value] : fault.value.items()) {
    if (!aim.empty() && (key == "call" || key == "file" || key == "following")) continue;
    if (key == "nodes" || key == "groups" || key == "shape" || key == "seed") continue;
    const std::string word = value.is_string() ? value.get<std::string>() : DumpJson(value);
    details.push_back(key == kAsLeader ? Format("{} leads", word) : Format("{} {}", key, word));
  }
  return details.empty() ? text : Format("{} ({})", text, Join(details));
}

/// 0 if its groups differ in size, so that each plays other rounds.
int MembersInStorm(const Schedule& schedule, const StoreShape& shape) {
  if (!shape.grouped() || shape.groups.empty()) return schedule.nodes;
  const auto [least, most] = std::ranges::minmax_element(shape.groups, {}, &ReplicaGroup::size);
  return least->size() == most->size() ? most->size() : 0;
}

}  // namespace

std::vector<Episode> Episodes(const Schedule& schedule) {
  std::vector<Episode> episodes;
  std::map<std::pair<std::string, std::string>, size_t> active;
  for (size_t i = 0; i < schedule.faults.size(); ++i) {
    const FaultOperation operation = OperationOf(schedule.faults[i]);
    const std::pair key(operation.fault, operation.which);
    if (operation.starts) {
      if (active.emplace(key, episodes.size()).second) episodes.push_back({i});
    } else if (const auto started = active.extract(key)) {
      episodes[started.mapped()].stop = i;
    }
  }
  return episodes;
}

const FaultInfo& InfoOf(const ScheduledFault& operation) {
  return *ResolveFault(OperationOf(operation), operation.value);
}

bool WaitsForEvents(const Schedule& schedule) {
  return std::ranges::any_of(schedule.faults, [](const ScheduledFault& fault) {
    return fault.after && fault.after->HasEvent();
  });
}

bool IsLasting(const ScheduledFault& operation) { return InfoOf(operation).Has(kLeavesDamage); }

bool HasLastingFault(const Scenario& scenario) {
  return std::ranges::any_of(scenario.schedule.faults, IsLasting);
}

std::string ScheduleText(const Scenario& scenario) { return ToText(ScheduleToRun(scenario)); }

TestRequest OptionsOfScenario(const Scenario& scenario, const std::string& schedule_file) {
  TestRequest request;
  request.Set(&TestOptions::nodes, scenario.schedule.nodes);
  if (!scenario.own_load) {
    request.Set(&TestOptions::concurrency, scenario.clients);
    request.Set(&TestOptions::rate, scenario.rate);
  }
  request.Add(TestOptionOf(&TestOptions::op_timeout), TimeWord(scenario.op_timeout));
  if (!scenario.ends_itself) {
    request.Add(TestOptionOf(&TestOptions::time_limit),
                TimeWord(scenario.time + TimeToWaitForCalls(scenario.schedule)));
  }
  if (scenario.ops > 0) request.Set(&TestOptions::ops, scenario.ops);
  if (scenario.one_key) request.Set(&TestOptions::key_count, int64_t{1});
  request.Set(&TestOptions::keep_going, scenario.keep_going);
  if (scenario.keep_asking) request.Set(&TestOptions::keep_asking, true);
  request.Set(&TestOptions::schedule, schedule_file);
  return request;
}

std::string ScenarioKey(const Scenario& scenario) {
  return Join(OptionsOfScenario(scenario, ScheduleText(scenario)).Words()) +
         (scenario.seed ? "seed" : "");
}

std::string SizeInWords(const Scenario& scenario) {
  const size_t faults = FaultCount(scenario);
  std::string text = faults == 0 ? "no faults" : CountOf(faults, "fault");
  if (scenario.schedule.repeat) text += " (repeated)";
  text += ", " + CountOf(scenario.schedule.nodes, "node");
  if (!scenario.own_load) text += ", " + CountOf(scenario.clients, "client");
  if (scenario.one_key) text += ", 1 key at a time";
  if (scenario.ops > 0) return Format("{}, {}", text, CountOf(scenario.ops, "operation"));
  return scenario.ends_itself ? text : Format("{}, {}", text, PlainSeconds(scenario.time));
}

std::vector<std::string> StepsInWords(const Scenario& scenario, const StoreShape& shape) {
  const Schedule schedule = ScheduleToRun(scenario);
  std::vector<std::string> steps, names;
  for (const auto& [name, role] : schedule.names) names.push_back(Format("{} is a {}", name, role));
  if (!names.empty()) steps.push_back(Format("at first: {}", Join(names)));
  for (const ScheduledFault& fault : schedule.faults) {
    std::vector<std::string> lines = {WhatInWords(fault)};
    if (StartsStrikes(fault)) lines = StrikesInWords(fault.value, schedule.nodes);
    lines[0].insert(0, WhenInWords(fault) + ": ");
    std::ranges::move(lines, std::back_inserter(steps));
    const int members = StartsLeaderStorm(fault) ? MembersInStorm(schedule, shape) : 0;
    if (members > 0)
      std::ranges::move(RoundsInWords(fault.value, members), std::back_inserter(steps));
  }
  if (schedule.repeat) steps.emplace_back("and again, until the run ends");
  return steps;
}

}  // namespace cleave
