// Decides whether a key must rest between the stages of its races: see race_stages.h.
#pragma once

#include <algorithm>
#include <optional>

#include "harness/run/generator.h"

namespace cleave {

/// What has become of the changes of one stage.
struct AnswersOfStage {
  int64_t begun = 0;
  std::optional<int64_t> change_before = {};  // the answer to the key's last change before it
  int64_t first_accepted = 0;
  int accepted = 0, refused = 0, turned_away = 0;

  void Add(const GeneratorEvent& answer) {
    const bool ok = answer.type == EventType::kOk;
    if (ok && accepted == 0) first_accepted = answer.time;
    ++(ok ? accepted : answer.served ? refused : turned_away);
  }
  bool AllTurnedAway() const { return turned_away > 0 && accepted + refused == 0; }
};

class RacePace {
 public:
  static constexpr int64_t kRest = 1100 * kMillisecond;

  /// Whether the store seems to limit the changes of a key.
  bool limited() const { return signs_ >= kEnoughSigns; }

  /// A fault looks like a limit too. So now and then, and ever more rarely, a key gets no rest.
  bool RestsAfter(const AnswersOfStage& stage) {
    if (stage.change_before && stage.begun < *stage.change_before + kRest) Learn(stage);
    if (rests_ == 0) return false;
    --rests_;
    return true;
  }

 private:
  static constexpr int kEnoughSigns = 3;
  static constexpr int64_t kFirstRests = 32, kMostRests = 2048;
  /// A client that knows the limit holds a change back, which then only looks slow.
  static constexpr int64_t kHeldBack = 900 * kMillisecond;

  void Learn(const AnswersOfStage& stage) {
    if (stage.accepted > 0 && stage.first_accepted < stage.change_before.value_or(0) + kHeldBack) {
      *this = {};
      return;
    }
    if (stage.accepted == 0 && !stage.AllTurnedAway()) return;
    signs_ =
        std::min(signs_ + (stage.accepted > 0 ? kEnoughSigns : stage.turned_away), kEnoughSigns);
    if (!limited()) return;
    rests_ = next_rests_;
    next_rests_ = std::min(4 * next_rests_, kMostRests);
  }

  int signs_ = 0;
  int64_t rests_ = 0, next_rests_ = kFirstRests;  // in stages
};

}  // namespace cleave
