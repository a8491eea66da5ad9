// See judge_groups.h.
#include "harness/verdict/judge_groups.h"

#include <algorithm>
#include <map>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/run_course.h"
#include "harness/history/store_shape.h"
#include "harness/history/verdict_words.h"
#include "nemesis/group_turns.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

/// `leader` is the last one that was known when the fault began.
uint64_t TurnsInFault(const FaultSpan& span, const ReplicaGroup& group, const std::string& leader) {
  const FaultInfo* const fault = ResolveFault(span.fault, span.injected);
  if (fault == nullptr || span.action || span.effective != true) return 0;
  if (fault->Has(kSendsRequests)) {
    return CountAt(At(At(span.removed, "evidence"), "rounds-by-group"), group.name);
  }
  if (fault->Has(kStrikesRequests)) return 1;
  if (fault->Has(kForcesElections)) return TextAt(span.injected, kGroupOfFault) == group.name;
  if (fault->strikes != Strikes::kNodes && fault->strikes != Strikes::kLinks) return 0;
  const NodeSet struck(span.nodes.begin(), span.nodes.end());
  return leader.empty() ? group.Among(struck) > 0 : struck.contains(leader);
}

std::map<std::string, uint64_t> TurnsOfGroups(const std::vector<FaultSpan>& spans,
                                              const RecordedShape& recorded,
                                              const StoreShape& shape) {
  std::map<std::string, uint64_t> turns;
  std::map<std::string, std::string> leaders;
  auto change = recorded.changes().begin();
  for (const FaultSpan& span : spans) {
    // A fault asks for the leader after its invocation.
    for (; change != recorded.changes().end() && change->time <= span.begun.time; ++change) {
      if (!change->group.leader.empty()) leaders[change->group.name] = change->group.leader;
    }
    for (const ReplicaGroup& group : shape.groups) {
      turns[group.name] += TurnsInFault(span, group, leaders[group.name]);
    }
  }
  return turns;
}

}  // namespace

ReplicaGroup GroupOfWrite(const History& history, const KeysOnDisks& disks,
                          const RecordedShape& recorded, uint32_t write) {
  const std::vector<StepOnDisk>* const steps = disks.StepsOf(write);
  if (steps == nullptr) return {};
  // Later writers may have got the key with its shard.
  const Times open = history.times()[write];
  NodeSet writers;
  for (const StepOnDisk& step : *steps) {
    if (step.step == KeyStep::kWritten && step.time <= open.ret) writers.insert(step.node);
  }
  StoreShape shape = recorded.At(open.ret);
  if (shape.groups.empty()) shape = recorded.Last();
  const ReplicaGroup* const group = writers.empty() ? nullptr : shape.GroupWith(writers);
  return group == nullptr ? ReplicaGroup() : *group;
}

std::optional<CheckResult> JudgeGroups(const RunFacts& facts) {
  constexpr size_t kMostNamedGroups = 8;
  const RecordedShape& recorded = facts.run.history.course().shapes;
  const StoreShape shape = recorded.Last();
  if (!shape.grouped()) return std::nullopt;
  const std::vector<FaultSpan>& spans = facts.run.history.course().faults;
  std::map<std::string, uint64_t> turns = TurnsOfGroups(spans, recorded, shape);
  const bool learnt = shape.source == StoreShape::kLearnt;

  CheckResult result;
  result.data["source"] = learnt ? "learnt" : "declared";
  std::vector<std::string> attacked, spared;
  for (const ReplicaGroup& group : shape.groups) {
    const uint64_t count = turns[group.name];
    result.data["groups"].push_back(
        {{"name", group.name}, {"members", group.members}, {"turns", count}});
    if (count == 0) spared.push_back(group.name);
    if (count > 0) attacked.push_back(Format("{} had {}", group.name, CountOf(count, "turn")));
  }
  result.reason =
      CountOf(shape.groups.size(), "replica group") + (learnt ? ", learnt from the disks" : "");
  if (!attacked.empty() && attacked.size() <= kMostNamedGroups) {
    result.reason += "; " + Join(attacked);
  }
  if (spared.empty() || spans.empty()) return result;
  if (const size_t all = spared.size(); all > kMostNamedGroups) {
    spared.resize(kMostNamedGroups);
    spared.back() = Format("and {} more", Grouped(all - kMostNamedGroups + 1));
  }
  result.unchecked = {{CheckEnding::kDoesNotApply, Format("failovers of {}", Join(spared)),
                       "no fault gave them a turn"}};
  if (spared.size() == 1) result.unchecked[0].cause = "no fault gave it a turn";
  result.reason += Format("; not checked: {}", result.unchecked[0].Words());
  return result;
}

}  // namespace cleave
