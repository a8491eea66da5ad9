// One leader's time in storm:leaders or storm:snapshots, as a plain value. It names no node,
// because only the store decides who leads. docs/storms.md describes the steps.
#pragma once

#include <array>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace cleave {

/// What a storm can do without. The first seven are also faults, which a target may avoid.
inline constexpr std::array kStormIngredients = {
    "kill",        "power-loss", "pause",        "crash-point",    "error-point",
    "reset",       "delay",      "absence",      "tail",           "one-way",
    "false-start", "silence",    "late-answers", "follower-reads", "rivals"};

/// What happens to a server. It starts again at once.
enum class StormBlow : uint8_t { kNone, kKill, kPowerLoss, kTornPowerLoss, kDiskError };

/// Blows at these system calls. Each takes the `count`th point that no such blow has hit yet.
struct AimedBlow {
  StormBlow blow = StormBlow::kNone;
  std::vector<std::string> calls = {};
  int count = 1, times = 1;

  bool operator==(const AimedBlow&) const = default;
};

/// The defaults make a plain change of leader.
struct LeaderRound {
  int64_t number = 0;
  uint64_t seed = 0;  // chooses the nodes and the keys

  bool long_absence = false;          // the absent nodes miss enough writes to need a snapshot
  std::vector<AimedBlow> aimed = {};  // by node, during that absence and the return
  bool returns = true;
  bool drops_at_return = false;  // the messages that were held for the absent nodes
  int reads = 3, writes = 1;
  bool asks_old_leader = true;  // for a write that it has missed
  bool bare_majority = false;   // no further node gets the last write
  bool slow = false;            // all links, from the last write until the next leader serves
  int tail = 0;                 // writes that the leader cannot commit
  bool one_way = false;         // a follower gets the tail, and cannot answer
  std::vector<StormBlow> restarts = {};  // by node
  bool drops = false;                    // the same messages, before the election
  bool false_start = false;              // a candidate is heard, but its answers are held
  bool pauses = false;                   // the old leader

  // Only a wide storm has the rest.
  bool outgrows_tail = false;   // the absent leader misses as many writes as its tail has
  bool follower_reads = false;  // all the time, if followers serve any
  bool blackout = false;        // of the nodes with the last write, at its acknowledgement
  bool silence = false;         // the links stay closed until every node is a candidate
  bool rivals = false;          // two candidates reach the old leader, but not each other
  /// The leader is paused while answers to it are in flight. It gets them after the election.
  enum LateAnswers : uint8_t { kNever, kBeforeWaking, kAfterWaking } late_answers = kNever;

  bool operator==(const LeaderRound&) const = default;
};

struct LeaderStormPlan {
  uint64_t seed = 0;
  bool snapshots = false;
  std::set<std::string> without = {};  // of kStormIngredients
  std::vector<int64_t> rounds = {};    // only these numbers, again and again; empty: all
  /// A stored schedule that lacks this must go on playing the rounds that it was shrunk to.
  bool wide = false;
  bool blackouts = false;  // more of them, because the run has slow disks
};

/// The round at this place, from 0 on. The first `nodes` rounds are plain. They show which
/// majorities serve, and how long an election takes, while the store is still unharmed. Any other
/// round depends only on the seed and its number, and leaving out one ingredient changes no other.
LeaderRound DrawLeaderRound(const LeaderStormPlan& plan, int nodes, int64_t place);

}  // namespace cleave
