// Writes and reads the events, so that their keys stand in one place.
#include "harness/history/faults/storm_steps.h"

#include <algorithm>
#include <array>
#include <map>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/history/run_course.h"

namespace cleave {
namespace {

constexpr std::array<std::string_view, StormStep::kEnd + 1> kNamesOfStormSteps = {
    "round",          "links", "kill",    "power-loss", "pause",       "resume", "leader",
    "guessed-leader", "hold",  "absence", "release",    "lost-answer", "end"};

StormStep CrashInStorm(const Json& value) {
  const bool power = At(value, "power") == true;
  const std::string node = TextAt(value, "node");
  const std::string what = TextAt(value, "text", node + (power ? " lost power" : " was killed"));
  return {
      power ? StormStep::kPowerLoss : StormStep::kKill, {node}, Format("{}, and restarted.", what)};
}

}  // namespace

std::string StormStep::Words() const {
  return round == 0 ? text : Format("Round {}: {}", round, text);
}

Json StormStep::ToJson() const {
  return {{"step", kNamesOfStormSteps[kind]}, {"nodes", nodes}, {"text", text}, {"round", round}};
}

std::vector<StormStep> StormSteps(const History& history) {
  std::vector<StormStep> steps;
  int64_t round = 0;
  for (const RunMark& event : history.course().Marks({kStormStepEvent, kStormCrashEvent})) {
    if (event.time < 0) continue;
    const Json& value = event.value;
    if (event.name == kStormCrashEvent) {
      steps.push_back(CrashInStorm(value));
    } else {
      const auto* const kind = std::ranges::find(kNamesOfStormSteps, TextAt(value, "step"));
      if (kind == kNamesOfStormSteps.end()) continue;
      round = static_cast<int64_t>(CountAt(value, "round"));
      steps.push_back({.kind = static_cast<StormStep::Kind>(kind - kNamesOfStormSteps.begin()),
                       .text = TextAt(value, "text")});
      for (const Json& node : ListAt(value, "nodes")) {
        if (node.is_string()) steps.back().nodes.push_back(node);
      }
    }
    steps.back().round = round;
    steps.back().time = event.time;
    steps.back().position = event.position;
  }
  return steps;
}

std::vector<FaultSpan> IngredientsOfStorms(const History& history) {
  using enum StormStep::Kind;
  struct Ingredient {
    const char* fault;
    StormStep::Kind ends_at;  // kRound: at once
  };
  static const std::map<StormStep::Kind, Ingredient> kIngredients = {
      {kKill, {"kill", kRound}},        {kPowerLoss, {"power-loss", kRound}},
      {kPause, {"pause", kResume}},     {kLinks, {"partition", kLinks}},
      {kHold, {"partition", kRelease}}, {kAbsence, {"partition", kRelease}}};
  const std::vector<StormStep> steps = StormSteps(history);
  std::vector<FaultSpan> faults;
  for (auto step = steps.begin(); step != steps.end(); ++step) {
    const auto ingredient = kIngredients.find(step->kind);
    if (ingredient == kIngredients.end() || step->nodes.empty()) continue;
    const auto [name, ends_at] = ingredient->second;
    const auto ends = [&](const StormStep& later) {
      return later.kind == ends_at || later.kind == kEnd;
    };
    const auto end = ends_at == kRound ? step : std::find_if(step + 1, steps.end(), ends);
    FaultSpan& fault = faults.emplace_back();
    fault.fault = name;
    fault.nodes = step->nodes;
    fault.roles = history.course().roles;
    fault.asked = fault.begun = {step->position, step->time};
    if (end != steps.end()) fault.stopped = fault.healed = {end->position, end->time};
  }
  return faults;
}

}  // namespace cleave
