// See story_steps.h.
#include "harness/verdict/story_steps.h"

#include <algorithm>
#include <set>
#include <span>

#include "harness/base/format.h"
#include "harness/history/verdict_words.h"
#include "harness/record/summary_record.h"

namespace cleave {
namespace {

/// The links close in several steps, so each round counts as one partition.
std::map<std::string, size_t> CountStormFaults(std::span<const StormStep> steps) {
  std::map<std::string, size_t> counts;
  int64_t cut_round = -1;
  for (const StormStep& step : steps) {
    if (step.kind == StormStep::kKill) ++counts["kill"];
    if (step.kind == StormStep::kPowerLoss) ++counts["power-loss"];
    if (step.kind == StormStep::kPause) ++counts["pause"];
    if (step.kind == StormStep::kHold) ++counts["hold"];
    if (step.kind == StormStep::kAbsence) ++counts["absence"];
    if (step.kind == StormStep::kLostAnswer) ++counts["answer-lost"];
    if (step.kind != StormStep::kLinks || step.nodes.empty()) continue;
    counts["partition"] += std::exchange(cut_round, step.round) != step.round;
  }
  return counts;
}

std::string RoundsOfSteps(std::span<const StormStep> steps) {
  if (steps.empty() || steps.back().round == 0) return "";
  const std::string first = std::to_string(steps.front().round);
  const std::string last = std::to_string(steps.back().round);
  return first == last ? Format("round {}", last) : Format("rounds {} to {}", first, last);
}

StoryStep GapInStorm(std::span<const StormStep> steps) {
  std::vector<std::string> faults;
  for (const auto& [name, count] : CountStormFaults(steps)) {
    faults.push_back(CountOfFault(count, name));
  }
  if (faults.empty()) faults = {CountOf(steps.size(), "more step")};
  const std::string rounds = RoundsOfSteps(steps);
  const std::string text =
      Format("… {}{}", JoinWithAnd(faults), rounds.empty() ? "" : Format(" in {}", rounds));
  return {steps[0].time, {}, "gap", text, true};
}

/// The faults between the two times, after the cut and the pause that were in force at the first.
std::vector<StormStep> FaultsOfStorm(const std::vector<StormStep>& storm, int64_t from,
                                     int64_t to) {
  constexpr int64_t kInstant = 2'000'000;
  std::vector<StormStep> steps;
  for (const StormStep& step : storm) {
    if (step.time > to) break;
    if (step.time >= from) {
      // The links close for a mere instant if the round has nothing to do then.
      if (step.kind == StormStep::kLinks && !steps.empty() && steps.back().kind == step.kind &&
          steps.back().round == step.round &&
          steps.back().time > std::max(from, step.time - kInstant)) {
        steps.pop_back();
      }
      if (!step.text.empty() && !step.NamesLeader()) steps.push_back(step);
      continue;
    }
    std::erase_if(steps, [&step](const StormStep& old) {
      if (step.kind == StormStep::kEnd) return true;
      if (old.kind == StormStep::kPause) return step.kind == StormStep::kResume;
      if (old.kind == StormStep::kLinks) return step.kind == StormStep::kLinks;
      return step.kind == StormStep::kRelease && step.round == old.round;
    });
    const bool lasts = step.kind == StormStep::kLinks || step.kind == StormStep::kPause ||
                       step.kind == StormStep::kHold || step.kind == StormStep::kAbsence;
    if (lasts && !step.nodes.empty()) steps.push_back(step);
  }
  return steps;
}

}  // namespace

Json StoryOfSteps(const std::string& headline, std::vector<StoryStep> steps) {
  std::ranges::stable_sort(steps, {}, &StoryStep::time);
  Json story = {{"headline", headline}, {"whole", true}};
  for (const StoryStep& step : steps) {
    Json& json = story["steps"].emplace_back(
        Json{{"time", step.time}, {"nodes", step.nodes}, {"kind", step.kind}, {"text", step.text}});
    if (step.decides) json["decides"] = true;
  }
  return story;
}

std::vector<StoryStep> FoldedSteps(std::vector<StoryStep> all) {
  constexpr size_t kStepsAtEachEnd = 3;
  std::ranges::stable_sort(all, {}, &StoryStep::time);
  const auto stays = [&](size_t i) {
    return all[i].decides || all[i].stays || i < kStepsAtEachEnd ||
           i + kStepsAtEachEnd >= all.size();
  };
  std::vector<StoryStep> steps;
  for (size_t i = 0; i < all.size();) {
    size_t next = i + 1;
    while (!stays(i) && !stays(next)) ++next;
    const std::string gap = Format("… {} more steps of faults and leaders", Grouped(next - i));
    steps.push_back(next == i + 1 ? all[i] : StoryStep{all[i].time, {}, "gap", gap});
    i = next;
  }
  return steps;
}

StormInStory StormBetween(const std::vector<StormStep>& storm, int64_t write, int64_t miss,
                          const std::vector<int64_t>& moments) {
  constexpr size_t kAfterWrite = 7, kBeforeMiss = 2;
  const std::vector<StormStep> all = FaultsOfStorm(storm, write, miss);
  std::set<size_t> kept;
  for (const int64_t moment : moments) {
    const auto next = std::ranges::upper_bound(all, moment, {}, &StormStep::time);
    const auto crash = std::find_if(next, all.end(), [](const StormStep& step) {
      return step.Crashes() || step.kind == StormStep::kAbsence;
    });
    for (const auto place : {next - all.begin() - 1, next - all.begin(), crash - all.begin()}) {
      kept.insert(place);
    }
  }
  const auto stays = [&](size_t i) {
    return i < kAfterWrite || i + kBeforeMiss >= all.size() || kept.contains(i);
  };
  StormInStory told = {{}, CountStormFaults(all), RoundsOfSteps(all)};
  for (size_t i = 0, next = 1; i < all.size(); i = next++) {
    while (!stays(i) && !stays(next)) ++next;
    told.steps.push_back(next > i + 1
                             ? GapInStorm(std::span(all).subspan(i, next - i))
                             : StoryStep{all[i].time, all[i].nodes, "fault", all[i].Words(), true});
  }
  return told;
}

bool IsBeforeFirstRound(const std::vector<StormStep>& storm, int64_t time) {
  if (storm.empty() || storm.front().Crashes()) return false;
  return std::ranges::none_of(storm, [time](const StormStep& step) {
    return step.time <= time && (step.round > 0 || step.Crashes());
  });
}

std::string InRoundAt(const std::vector<StormStep>& storm, int64_t time) {
  if (IsBeforeFirstRound(storm, time)) return " before round 1,";
  const auto next = std::ranges::upper_bound(storm, time, {}, &StormStep::time);
  if (next == storm.begin() || (next - 1)->round == 0) return "";
  return Format(" in round {}", (next - 1)->round);
}

}  // namespace cleave
