// See race_stages.h.
#include "workloads/race_stages.h"

#include <optional>

#include "harness/run/generators/generator_parts.h"
#include "workloads/race_pace.h"
#include "workloads/recent_keys.h"

namespace cleave {
namespace {

/// Damage to one digit never turns a multiple of 11 into another, so it looks like no other write.
constexpr int64_t kRaceValueStep = 11;
constexpr size_t kMostRestingKeys = 16;
constexpr int kTriesOfStage = 3;

struct RacedKey {
  int64_t number;
  std::shared_ptr<const RacePlan> plan;
  /// Neighbouring keys have other values, so that a value in the wrong key shows.
  int64_t first_value = (number % 80 + 1) * 1000 * kRaceValueStep, next_value = first_value;
  int64_t held = 0, held_before = 0;  // as far as the answers tell; 0: no value
  size_t stage = 0;
  int tries = 0;
  std::optional<int64_t> changed = {};  // when its last change was answered

  /// 0 if no change of this key had that value.
  int64_t Own(const Json& read) const {
    const int64_t value = read.is_number_integer() ? read.get<int64_t>() : 0;
    return value >= first_value && value < next_value && value % kRaceValueStep == 0 ? value : 0;
  }
};

struct Racer {
  RaceScript moves;  // that are left
  int32_t thread = -1;
  bool busy = false;
  int64_t seen = 0, stores = 0;
};

class GroupOfRacers : public Generator {
 public:
  explicit GroupOfRacers(RaceGroup group)
      : group_(std::make_shared<const RaceGroup>(std::move(group))), next_key_(group_->first_key) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    Step step;
    if (gen::Blocked(context, self, &step)) return step;
    const auto next = std::make_shared<GroupOfRacers>(*this);
    // A filter may have dropped an operation, which then gets no completion.
    for (Racer& racer : next->racers_) racer.busy &= !IsFree(context, racer.thread);
    next->Advance();
    if (!next->key_) {
      if (context.free.size() < context.threads.size()) return gen::Pending(next);
      if (!next->BeginStage(context.time)) return gen::Pending(next, next->DueOfResting());
    }
    Racer* const racer = next->ReadyRacer(context);
    if (racer == nullptr) return gen::Pending(next);
    step = gen::Emit(context, next->TakeMove(racer), next);
    step.thread = racer->thread;
    return step;
  }

  GeneratorPtr Update(const Context&, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    const auto own = std::ranges::find_if(
        racers_, [&](const Racer& racer) { return racer.busy && racer.thread == event.thread; });
    if (event.type == EventType::kInvoke || own == racers_.end()) return self;
    const auto next = std::make_shared<GroupOfRacers>(*this);
    next->TakeAnswer(event, &next->racers_[own - racers_.begin()]);
    next->Advance();
    return next;
  }

 private:
  static bool IsFree(const Context& context, int32_t thread) {
    return std::ranges::binary_search(context.free, thread);
  }
  static bool IsAtWork(const Racer& racer) { return racer.busy || !racer.moves.empty(); }
  int64_t DueOfResting() const { return resting_[0].changed.value_or(0) + RacePace::kRest; }

  bool BeginStage(int64_t now) {
    if (next_up_) {
      key_ = std::exchange(next_up_, std::nullopt);
    } else if (!resting_.empty() && DueOfResting() <= now) {
      key_ = resting_[0];
      resting_.erase(resting_.begin());
    } else if (resting_.size() < kMostRestingKeys) {
      key_ = RacedKey{next_key_, std::make_shared<const RacePlan>(group_->plan(next_key_))};
      next_key_ += group_->key_step;
    } else {
      return false;
    }
    for (const RaceScript& script : key_->plan->at(key_->stage)) racers_.push_back({script});
    answers_ = {.begun = now, .change_before = key_->changed};
    base_ = key_->held;
    closing_ = false;
    return true;
  }

  Racer* ReadyRacer(const Context& context) {
    for (Racer& racer : racers_) {
      if (IsAtWork(racer) && racer.thread >= 0 && IsFree(context, racer.thread)) return &racer;
    }
    const auto waiting = std::ranges::find_if(
        racers_, [](const Racer& racer) { return racer.thread < 0 && IsAtWork(racer); });
    if (waiting == racers_.end()) return nullptr;
    waiting->thread = gen::FreeThread(context);
    return &*waiting;
  }

  Op TakeMove(Racer* racer) {
    using enum RaceMove;
    const RaceMove move = racer->moves[0];
    racer->moves.erase(racer->moves.begin());
    racer->busy = true;
    racer->stores = 0;
    const Json name = KeyName(key_->number);
    if (move == kRead || move == kDelete)
      return MakeOp(move == kRead ? "read" : "delete", nullptr, name);
    racer->stores = std::exchange(key_->next_value, key_->next_value + kRaceValueStep);
    if (move == kWrite) return MakeOp("write", racer->stores, name);
    const int64_t known = move == kSwap       ? base_
                          : move == kLateSwap ? key_->held_before
                                              : racer->seen;
    const Json expected = move == kCreate ? Json() : Json(known != 0 ? known : key_->first_value);
    return MakeOp("cas", Json::array({expected, racer->stores}), name);
  }

  void TakeAnswer(const GeneratorEvent& event, Racer* racer) {
    const bool ok = event.type == EventType::kOk;
    racer->busy = false;
    if (event.op->f == "read") {
      const auto read = group_->reads->find(event.thread);
      racer->seen = ok && read != group_->reads->end() ? key_->Own(read->second) : 0;
      // The order of the answers does not tell which of several changes was the last.
      if (closing_ && answers_.accepted > 1 && racer->seen != 0) key_->held = racer->seen;
      return;
    }
    answers_.Add(event);
    key_->changed = event.time;
    if (ok) key_->held = racer->stores;
    // Drops the thread's other moves. The runner now backs off, and would hold up the whole group.
    if (!ok && !event.served) racer->moves = {RaceMove::kRead};
  }

  /// Drops the moves that make no sense now, and ends the stage after its last answer.
  void Advance() {
    if (!key_) return;
    for (Racer& racer : racers_) {
      if (racer.busy || racer.moves.empty()) continue;
      if (pace_.limited() && answers_.accepted > 0) {
        std::erase_if(racer.moves, [](RaceMove move) { return move != RaceMove::kRead; });
      } else if (racer.moves[0] == RaceMove::kSwapOfRead && racer.seen == 0) {
        racer.moves.erase(racer.moves.begin());
      }
    }
    if (std::ranges::any_of(racers_, IsAtWork)) return;
    racers_.clear();
    if (!std::exchange(closing_, true)) {
      racers_.push_back({{RaceMove::kRead}});
      return;
    }
    RacedKey key = *std::exchange(key_, std::nullopt);
    if (key.held != base_) key.held_before = base_;
    const bool again = answers_.AllTurnedAway() && ++key.tries < kTriesOfStage;
    if (!again) key.tries = 0;
    const bool rests = pace_.RestsAfter(answers_) || again;
    if (!again && ++key.stage == key.plan->size()) return;
    if (rests) resting_.push_back(key);
    if (!rests) next_up_ = key;
  }

  std::shared_ptr<const RaceGroup> group_;
  int64_t next_key_;
  std::optional<RacedKey> key_, next_up_;
  std::vector<RacedKey> resting_;  // the first that is due comes first
  RacePace pace_;
  // Of the stage of `key_`:
  std::vector<Racer> racers_;
  AnswersOfStage answers_;
  int64_t base_ = 0;
  bool closing_ = false;  // only its last read is left
};

}  // namespace

GeneratorPtr PlayRaces(RaceGroup group) {
  return std::make_shared<GroupOfRacers>(std::move(group));
}

}  // namespace cleave
