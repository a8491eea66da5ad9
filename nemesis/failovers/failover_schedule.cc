// See failover_schedule.h.
#include "nemesis/failovers/failover_schedule.h"

#include <algorithm>

#include "harness/history/faults/requested_fault.h"

namespace cleave {
namespace {

struct FailoverWay {
  std::string cause, fault;
  bool from_replicas = false, from_coordinators = false;  // what a partition cuts the leader from
  bool may_lag = false;
};

std::vector<FailoverWay> WaysOf(const FailoverStage& stage) {
  const bool cuts = std::ranges::contains(stage.faults, "partition");
  const bool lags = cuts && stage.may_diverge;
  const bool coordinated = !stage.coordinators.empty();
  std::vector<FailoverWay> ways;
  for (const std::string& fault : stage.faults) {
    if (fault == "partition") {
      if (stage.may_diverge) ways.push_back({"isolation", "", true, true, coordinated});
      if (coordinated) ways.push_back({"coordinator cut", "", false, true});
    } else if (fault == "kill") {
      const bool fenced = cuts && stage.restarts_itself;
      ways.push_back({"crash", fault, fenced, fenced, lags});
    } else if (fault == "pause") {
      ways.push_back({"freeze", fault, false, false, lags});
    } else {
      ways.push_back({fault == "command" ? fault : "switchover", fault});
    }
  }
  Random::For(stage.seed, "failovers").Shuffle(ways);
  // A leader that wakes may undo the failover and leave a replica broken, which ends the series.
  const auto last = std::ranges::stable_partition(ways, [](const FailoverWay& way) {
                      return way.fault != "pause";
                    }).begin();
  // A crash behind lagging replicas is the surest way to lose writes, so it comes first.
  auto first = std::ranges::find(ways.begin(), last, "kill", &FailoverWay::fault);
  if (first == last) first = std::ranges::find_if(ways.begin(), last, &FailoverWay::may_lag);
  if (first != last) std::rotate(ways.begin(), first, last);
  return ways;
}

/// The parameters of a partition between the old leader and these nodes.
Json CutFromOld(const FailoverStage& stage, bool replicas, bool coordinators) {
  Json spared = stage.services;
  for (const std::string& node : stage.replicas) {
    if (!replicas) spared.push_back(node);
  }
  for (const std::string& node : stage.coordinators) {
    if (!coordinators) spared.push_back(node);
  }
  return {{"groups", Json::array({Json::array({"old"}), Json::array({kOtherNodes})})},
          {kExceptNodes, spared}};
}

Cue CueOfFailover(Cue::Leader leader, int64_t limit, int64_t delay) {
  const char* const node = leader == Cue::kReplaced ? "old" : "";
  return {.leader = leader, .node = node, .delay = delay, .limit = limit};
}

void AddFailover(const FailoverStage& stage, const FailoverWay& way, bool lag, Schedule* schedule) {
  std::vector<ScheduledFault> starts;
  const auto start = [&starts](const std::string& fault, const char* which, Json value) {
    starts.push_back({0, FaultOperation{true, fault, which}.name(), std::move(value), Cue()});
  };
  if (lag) start("partition", "lag", CutFromOld(stage, true, false));
  if (!way.fault.empty()) start(way.fault, "", {{"nodes", Json::array({"old"})}});
  const bool replicas = way.from_replicas && !lag;
  const bool coordinators = way.from_coordinators && !stage.coordinators.empty();
  if (replicas || coordinators) start("partition", "", CutFromOld(stage, replicas, coordinators));
  if (lag) starts[1].after = CueOfFailover(Cue::kAnyLeader, 0, stage.lag);
  starts[0].after = CueOfFailover(Cue::kSteady, stage.limit, 0);
  starts[0].value[kCauseOfFailover] = way.cause + (lag ? " + lag" : "");
  schedule->faults.append_range(starts);
  // The network is whole again before a server starts.
  std::ranges::stable_partition(
      starts, [](const ScheduledFault& fault) { return fault.f.starts_with("start-partition"); });
  for (const ScheduledFault& fault : starts) {
    const bool first = &fault == starts.data();
    schedule->faults.push_back(
        {0, "stop" + fault.f.substr(fault.f.find('-')), nullptr,
         first ? CueOfFailover(Cue::kReplaced, stage.limit, stage.overlap) : Cue()});
  }
}

size_t RoundsOf(const FailoverStage& stage, const std::vector<FailoverWay>& ways) {
  return stage.failovers + ways.size() - 1;
}

}  // namespace

bool IsSwitchover(const StoreAction& action) {
  constexpr std::string_view kNames[] = {"switchover", "move-leader", "step-down", "failover"};
  return std::ranges::contains(kNames, action.name) && !action.undo &&
         (action.on.empty() || action.on == "leader");
}

bool HasWayToFailOver(const FailoverStage& stage) { return !WaysOf(stage).empty(); }

Schedule FailoverSchedule(const FailoverStage& stage) {
  const std::vector<FailoverWay> ways = WaysOf(stage);
  Schedule schedule;
  schedule.names["old"] = "leader";
  schedule.failovers = stage.failovers;
  for (const std::string& node : stage.bystanders) {
    if (!std::ranges::contains(stage.faults, "kill")) break;
    schedule.faults.push_back({0,
                               "start-kill",
                               {{"nodes", Json::array({node})}},
                               CueOfFailover(Cue::kSteady, stage.limit, 0)});
    schedule.faults.push_back(
        {0, "stop-kill", nullptr, CueOfFailover(Cue::kAnyLeader, 0, kSecond)});
  }
  for (size_t round = 0; round < RoundsOf(stage, ways); ++round) {
    const size_t place = round % ways.size(), pass = round / ways.size();
    AddFailover(stage, ways[place], ways[place].may_lag && (place + pass) % 2 == 0, &schedule);
  }
  // It never begins: see Cues::over.
  schedule.faults.push_back({0, "", nullptr, CueOfFailover(Cue::kSteady, stage.limit, 0)});
  return schedule;
}

FailoverBound BoundOfFailovers(const FailoverStage& stage) {
  const std::vector<FailoverWay> ways = WaysOf(stage);
  size_t most = 0;
  for (const FailoverWay& way : ways) {
    Schedule round;
    AddFailover(stage, way, way.may_lag, &round);
    most = std::max(most, round.faults.size() / 2);  // Each fault starts and stops.
  }
  return {RoundsOf(stage, ways), RoundsOf(stage, ways) * most};
}

}  // namespace cleave
