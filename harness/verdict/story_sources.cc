// See story_sources.h.
#include "harness/verdict/story_sources.h"

#include <algorithm>

#include "harness/base/json_at.h"
#include "harness/history/run_course.h"
#include "harness/verdict/judge_groups.h"

namespace cleave {

std::vector<LeaderInStory> NamedAndGuessedLeaders(const History& history,
                                                  const std::vector<StormStep>& storm) {
  std::vector<LeaderInStory> leaders;
  for (const auto& [time, node] : LeadersNamed(history)) leaders.push_back({time, node, false});
  for (const Leaders::Report& one : history.course().leaders.reports()) {
    if (one.guessed && one.group.empty()) leaders.push_back({one.time, one.node, true});
  }
  if (const auto first = std::ranges::find_if(storm, &StormStep::NamesLeader);
      first != storm.end()) {
    std::erase_if(leaders, [&](const LeaderInStory& polled) {
      return first->time <= polled.time && polled.time <= storm.back().time;
    });
  }
  for (const StormStep& step : storm) {
    if (!step.NamesLeader() || step.nodes.empty()) continue;
    leaders.push_back({step.time, step.nodes[0], step.kind == StormStep::kGuessedLeader});
  }
  std::ranges::stable_sort(leaders, {}, &LeaderInStory::time);
  return leaders;
}

std::vector<LeaderInStory> LeadersOfGroup(const StorySources& run, const std::string& group) {
  if (run.shape.changes().empty()) return run.leaders;
  std::vector<LeaderInStory> leaders;
  for (const RecordedShape::Change& change : run.shape.changes()) {
    if (change.group.name != group) continue;
    leaders.push_back({change.time, change.group.leader, change.group.guessed});
  }
  return leaders;
}

ReplicaGroup GroupInStory(const StorySources& run, const WriteFate& fate) {
  const StoreShape shape = run.shape.Last();
  const ReplicaGroup* const named = fate.record ? shape.Find(fate.record->log) : nullptr;
  return named != nullptr ? *named : GroupOfWrite(run.history, run.disks, run.shape, fate.write);
}

}  // namespace cleave
