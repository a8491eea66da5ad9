// The faults with which the sequence "strike-moves" meets a move of a shard. Nobody knows which
// party or moment a store gets wrong, so a tour goes through all of them. The order of sequences
// takes the tour's next turn, and the guide aims it once the move has begun.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/json.h"
#include "harness/base/random.h"
#include "harness/history/store_shape.h"
#include "nemesis/sequences/sequences.h"

namespace cleave {

inline constexpr char kMovesSequence[] = "strike-moves";
/// The member of a kSequenceEvent that has one of MoveTour::Names, and a dimension of a search.
inline constexpr char kMoveTurn[] = "move-turn";
/// What may follow a strike.
inline constexpr char kMoveBack[] = "move back", kRestartOfParties[] = "restart both groups";

struct MoveFault {
  enum Party : uint8_t { kSource, kDestination, kRouter };
  enum How : uint8_t {
    kKill,
    kIsolate,
    kCutFromFollowers,  // It still reaches the other party, so it can promise what it cannot keep.
    kMute,              // The other party's leader no longer hears it, and so misses its answer.
    kLoseAnswers,       // Routers no longer hear the source, and may repeat a write elsewhere.
  };

  Party party;
  How how;
  bool whole_group = false;  // otherwise only its leader

  const char* fault() const { return how == kKill ? "kill" : "partition"; }
};

const std::vector<MoveFault>& MoveFaults();

struct MoveTurn {
  size_t strike = 0;   // in MoveFaults
  size_t moment = 0;   // the third of the move in which it comes
  std::string sequel;  // kMoveBack, kRestartOfParties or ""

  /// Of the strike and its moment: "kill source leader early".
  std::string Name() const;
};

/// An endless order of turns. From any turn on, each strike comes once before one is repeated. In
/// three such laps it has had each moment, and in nine each moment with each sequel.
class MoveTour {
 public:
  /// With all strikes.
  MoveTour();
  /// With those that the limits allow.
  explicit MoveTour(const SequenceLimits& limits);

  /// Some strike must be allowed.
  MoveTurn At(uint64_t number) const;
  /// The number of turns after which the tour is the same again.
  uint64_t Length() const;
  /// Each strike with each of its moments, and the sequels.
  std::vector<std::string> Names() const;

 private:
  std::vector<size_t> strikes_;
  bool restarts_ = true;
};

/// N of "strike-moves:N" in --sequences, which begins the tour at that turn. Returns nothing for
/// every other word.
std::optional<uint64_t> FirstTurnIn(const std::string& word);

/// The nodes of a run, which are two or more, and those of them that have clients.
struct NodesAtMove {
  NodeSet all, serving;
};

/// The parameters of the strike's fault. `move` has those of the move. Random groups stand in for
/// the parties that it does not name, and random members for unknown leaders.
Json AimAtMove(const MoveFault& strike, const Json& move, const StoreShape& shape,
               const NodesAtMove& nodes, Random& random);
/// The same for the step of a sequel.
Json AimSequel(const std::string& sequel, const Json& move, const StoreShape& shape,
               Random& random);

/// The share of a move that passes before a strike of this moment.
double ShareBeforeStrike(size_t moment, Random& random);

/// `hold` is the step for which a strike has lasted. Adds its sequel to the rest of the round.
/// `moved` says whether the move has succeeded by now.
void AddSequel(ScheduledFault hold, bool moved, std::deque<ScheduledFault>* steps);

}  // namespace cleave
