// See sequence_order.h.
#include "nemesis/sequences/sequence_order.h"

#include <algorithm>

#include "harness/base/check.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/run/nodes/shard_mover.h"
#include "nemesis/actions/action.h"

namespace cleave {
namespace {

ScheduledFault StartOfWord(const RequestedFault& word) {
  ScheduledFault start = StartStep(word.fault);
  if (word.shape) start.value["shape"] = *word.shape;
  return start;
}

/// A background or an action may keep the store from reacting, which says nothing about its pace.
void ExpectNoFailover(FaultSteps* steps) {
  constexpr double kBeatsOfPatience = 5;
  for (ScheduledFault& step : *steps) {
    if (!step.after || step.after->paced != Cue::kFailover) continue;
    if (step.after->beats == 0) step.after->beats = kBeatsOfPatience;
  }
}

}  // namespace

SequenceOrder::SequenceOrder(const TestOptions& options, const std::vector<std::string>& avoid,
                             std::span<const StoreAction> actions, std::vector<StackRole> roles)
    : limits_{options.nodes, options.nemesis, avoid, std::move(roles)},
      rounds_(options.rounds),
      random_(Random::For(options.seed, "sequences")),
      tour_(limits_),
      next_turn_(Random::For(options.seed, "moves").Below(MoveTour().Length())) {
  const std::vector<const FaultSequence*> chosen = ChooseSequences(options.sequences, limits_);
  for (const FaultSequence* sequence : chosen) {
    for (RoleTurn& turn : TurnsOf(*sequence, limits_))
      sequences_.push_back({sequence, std::move(turn)});
  }
  CHECK(!sequences_.empty()) << "no sequence can be played";
  for (const std::string& word : options.sequences) {
    next_turn_ = FirstTurnIn(word).value_or(next_turn_);
  }
  for (const FaultSequence* sequence : chosen) {
    for (const auto& choice : FaultsFor(*sequence, limits_)) {
      unused_.insert(choice.second.begin(), choice.second.end());
    }
  }
  for (const std::string& word : options.nemesis) {
    const RequestedFault requested(word);
    const StoreAction* action = FindAction(actions, requested.fault);
    if (action == nullptr) {
      if (!unused_.contains(requested.fault)) backgrounds_.push_back(word);
      continue;
    }
    // Changes of members are slow, so they stay out of other sequences if some are made for them.
    if (action->changes_members && unused_.contains(action->name)) continue;
    unused_.insert(action->name);
    if (IsMove(*action)) moves_.push_back(action->name);
    Json& start = actions_.emplace_back(StartOfWord(requested)).value;
    // About once a beat.
    const int64_t rest = std::max<int64_t>(1, options.nemesis_interval / kMillisecond / 10);
    if (!action->undo && !action->disrupts) start[kEveryMs] = rest;
  }
}

FaultSteps SequenceOrder::Next() {
  const bool all_struck = unused_.empty() && played_ / 2 >= backgrounds_.size();
  if (rounds_ > 0 && played_ >= rounds_ * sequences_.size() && all_struck) return {};
  if (played_ > 0 && played_ % sequences_.size() == 0) random_.Shuffle(sequences_);
  const Played& played = sequences_[played_ % sequences_.size()];
  const FaultSequence& sequence = *played.sequence;
  FaultSteps steps = {WaitStep(Cue::kBeats, 0.7)};
  for (int i = 0; i < sequence.times; ++i) AddOnce(played, &steps);
  if (!backgrounds_.empty() && played_ % 2 == 1) {
    const RequestedFault background(backgrounds_[played_ / 2 % backgrounds_.size()]);
    steps.push_front(StartOfWord(background));
    ExpectNoFailover(&steps);
    steps.push_back(StopStep(background.fault));
  }
  steps.push_back(WaitStep(Cue::kService));
  const bool has_action = std::ranges::any_of(steps, FindDeclaredAction, &ScheduledFault::started);
  if (!has_action && !actions_.empty()) AddAction(&steps);
  steps.push_back(WaitStep(Cue::kBeats, 0.3));
  ++played_;
  return steps;
}

void SequenceOrder::AddAction(FaultSteps* steps) {
  actions_.push_back(actions_.front());
  actions_.pop_front();
  const std::string name = actions_.back().started();
  unused_.erase(name);
  if (!actions_.back().value.contains(kEveryMs)) ExpectNoFailover(steps);
  steps->push_front(actions_.back());
  steps->push_back(StopStep(name));
  steps->push_back(WaitStep(Cue::kService));
}

void SequenceOrder::AddOnce(const Played& played, FaultSteps* steps) {
  const FaultSequence& sequence = *played.sequence;
  std::map<std::string, std::string> chosen;
  const bool of_moves = sequence.name == kMovesSequence;
  const MoveTurn turn = of_moves ? tour_.At(next_turn_++) : MoveTurn();
  for (auto& [text, faults] : FaultsOfSteps(sequence, played.turn.limits)) {
    random_.Shuffle(faults);
    const auto unused = std::ranges::find_first_of(faults, unused_);
    chosen[text] = unused != faults.end() ? *unused : faults[0];
    if (of_moves && text == kAnyAction && unused == faults.end() && !moves_.empty()) {
      chosen[text] = moves_[random_.Below(moves_.size())];
    } else if (of_moves && Alternatives(text).size() > 1) {
      chosen[text] = MoveFaults()[turn.strike].fault();
    }
    unused_.erase(chosen[text]);
  }
  steps->push_back({.recast = true});
  std::vector<std::string> active;
  for (Json written : sequence.steps) {
    for (Json& value : written) {
      if (!value.is_string()) continue;
      const auto text = value.get<std::string>();
      const std::vector<std::string> choices = Alternatives(text);
      value = chosen.contains(text) ? chosen[text] : choices[random_.Below(choices.size())];
    }
    using enum ScheduledFault::AtMove::Role;
    ScheduledFault& step = steps->emplace_back(ReadSequenceStep(written));
    const Cue::Paced wait = step.after ? step.after->paced : Cue::kUnpaced;
    if (of_moves && !step.names.empty()) step.move = {kStrike, turn.strike, turn.Name()};
    if (wait == Cue::kMoving) step.move.number = turn.moment;
    if (wait == Cue::kBeats && !turn.sequel.empty()) {
      step.move = {.role = kHold, .turn = turn.sequel, .action = chosen.at(kAnyAction)};
    }
    if (!step.started().empty()) active.push_back(step.started());
    std::erase(active, written.value("stop", ""));
  }
  // The network is whole again before servers start.
  std::partition(active.begin(), active.end(),
                 [](const auto& fault) { return fault == "partition"; });
  for (const std::string& fault : active) steps->push_back(StopStep(fault));
}

}  // namespace cleave
