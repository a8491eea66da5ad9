// One leader's time in storm:leaders or storm:snapshots, as a plain value. It names no node,
// because only the store decides who leads. docs/storms.md describes the steps.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace cleave {

/// What a storm can do without. The first seven are also faults, which a target may avoid.
inline constexpr std::array kStormIngredients = {
    "kill",         "power-loss",     "pause",  "crash-point", "error-point", "reset",
    "delay",        "absence",        "tail",   "one-way",     "false-start", "silence",
    "late-answers", "follower-reads", "rivals", "order"};

/// What happens to a server. It starts again at once.
enum class CrashKind : uint8_t { kNone, kKill, kPowerLoss, kTornPowerLoss, kDiskError };

/// Crashes at these system calls. Each takes the `count`th point that no such crash has hit yet.
struct AimedCrash {
  CrashKind crash = CrashKind::kNone;
  std::vector<std::string> calls = {};
  int count = 1, times = 1;
  /// The links close before the server starts again, so that no other node can repair it. It then
  /// forms the next majority with the absent nodes.
  bool cuts = false;

  bool operator==(const AimedCrash&) const = default;
};

/// When a round's pause or crash comes, whom it strikes, and who forms the next majority.
struct FaultOrder {
  enum Moment : uint8_t { kBeforeCut, kAfterCut, kInElection };
  /// The candidate is the follower that speaks first in the election, or else any follower. The
  /// voters complete its majority.
  enum Party : uint8_t { kLeader, kCandidate, kVoters };

  Moment moment = kAfterCut;
  int messages = 0;  // of the election that arrive, each in answer to the one before
  std::set<Party> struck = {};
  bool pauses = false;
  CrashKind crash = CrashKind::kNone;
  Party left_out = kLeader;  // of the next majority

  bool operator==(const FaultOrder&) const = default;
};

/// The defaults make a plain change of leader.
struct LeaderRound {
  int64_t number = 0;
  uint64_t seed = 0;  // chooses the nodes and the keys

  bool long_absence = false;          // the absent nodes miss enough writes to need a snapshot
  std::vector<AimedCrash> aimed = {};  // by node, during that absence and the return
  bool returns = true;
  bool drops_at_return = false;  // the messages that were held for the absent nodes
  int reads = 3, writes = 1;
  bool asks_old_leader = true;  // for a write that it has missed
  bool bare_majority = false;   // no further node gets the last write
  bool slow = false;            // all links, from the last write until the next leader serves
  int tail = 0;                 // writes that the leader cannot commit
  bool one_way = false;         // a follower gets the tail, and cannot answer
  std::vector<CrashKind> restarts = {};  // by node
  bool drops = false;                    // the same messages, before the election
  bool false_start = false;              // a candidate is heard, but its answers are held
  bool pauses = false;                   // the old leader

  bool outgrows_tail = false;   // the absent leader misses as many writes as its tail has
  bool follower_reads = false;  // all the time, if followers serve any
  bool blackout = false;        // of the nodes with the last write, at its acknowledgement
  bool silence = false;         // the links stay closed until every node is a candidate
  bool rivals = false;          // two candidates reach the old leader, but not each other
  /// The leader is paused while answers to it are in flight. It gets them after the election.
  enum LateAnswers : uint8_t { kNever, kBeforeWaking, kAfterWaking } late_answers = kNever;

  /// Without it, the links close, nodes restart, and the followers elect a leader, in this order.
  std::optional<FaultOrder> order = std::nullopt;

  bool CutsAtCrash() const { return !aimed.empty() && aimed[0].cuts; }

  bool operator==(const LeaderRound&) const = default;
};

/// By the round's number, and the number of nodes among which it is played.
using DrawnRounds = std::map<std::pair<int64_t, int>, LeaderRound>;

struct LeaderStormPlan {
  uint64_t seed = 0;
  bool snapshots = false;
  std::set<std::string> without = {};  // of kStormIngredients
  std::vector<int64_t> rounds = {};    // only these numbers, again and again; empty: all
  bool blackouts = false;              // more of them, because the run has slow disks
  DrawnRounds drawn = {};  // by an earlier run; the seed draws only the others
};

/// The round at this place, from 0 on. The first `nodes` rounds are plain. They show which
/// majorities serve, and how long an election takes, while the store is still unharmed. Any other
/// round depends only on the seed and its number, and leaving out one ingredient changes no other.
/// A round that was drawn earlier stays as it is, but also loses the ingredients that are left out.
LeaderRound DrawLeaderRound(const LeaderStormPlan& plan, int nodes, int64_t place);

}  // namespace cleave
