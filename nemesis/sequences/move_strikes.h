// The faults with which the sequence "strike-moves" meets a move of a shard. The order of sequences
// draws a strike, and the player aims it once the move has begun and its parties are known.
#pragma once

#include <string>
#include <vector>

#include "harness/base/json.h"
#include "harness/base/random.h"
#include "harness/history/store_shape.h"

namespace cleave {

inline constexpr char kMovesSequence[] = "strike-moves";

struct MoveStrike {
  enum Party : uint8_t { kSource, kDestination, kRouter };
  enum How : uint8_t {
    kKill,
    kIsolate,
    kCutFromFollowers,  // It still reaches the other party, so it can promise what it cannot keep.
    kMute,              // The other party's leader no longer hears it, and so misses its answer.
  };

  Party party;
  How how;
  bool whole_group = false;  // otherwise only its leader

  const char* fault() const { return how == kKill ? "kill" : "partition"; }
};

/// A strike that is listed twice comes twice as often.
const std::vector<MoveStrike>& MoveStrikes();

/// The parameters of the strike's fault. `move` has those of the move. Random groups stand in for
/// the parties that it does not name, and random members for unknown leaders. `nodes` are two or
/// more.
Json AimAtMove(const MoveStrike& strike, const Json& move, const StoreShape& shape,
               const std::vector<std::string>& nodes, Random& random);

/// The share of a move that passes before the strike. Any is possible, but most are a little past
/// the middle, because the owner changes after the copy and before the cleanup.
double ShareBeforeStrike(Random& random);

}  // namespace cleave
