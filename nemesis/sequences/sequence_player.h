// Plays sequences at the pace of the store. A step may wait for one of these events:
//
//   failover  a node that no fault has taken away acknowledges a write, or a new leader
//             cannot write
//   leader    the store names another leader; a failover if it never names one
//   service   the clients of every running node get answers again; of one, with `leader_only`
//   snapshot  a node needs a snapshot; half of "within" if the store cannot tell
//   acting    a random part of the time has passed that the last action took
//   moving    ShareBeforeStrike of the time has passed that the last successful move took
//   struck    no fault waits for a point or strikes one
//   last-writes  some keys have got their last write on the node "a": see last_writes.h
//
// No wait is endless, because a store may be right not to react.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/history/event.h"
#include "harness/history/store_shape.h"
#include "harness/record/request/test_options.h"
#include "harness/run/generator.h"
#include "harness/run/target.h"
#include "nemesis/snapshot_wait.h"

namespace cleave {

/// What the player needs to know beside the events of the run.
struct SequenceStage {
  /// Calls its argument once, now or later, with the name of a node or "".
  using Question = std::function<void(std::function<void(const std::string&)>)>;
  std::vector<std::string> nodes;
  Question leader;
  std::optional<SnapshotWait> snapshot;  // empty if the store cannot tell
  std::function<bool(const std::string& node)> running;
  std::function<void(Json value)> record;  // an event of the kind below
  std::vector<std::string> avoid;          // see TargetInfo
  std::vector<StoreAction> actions = {};
  std::function<bool()> hunting = nullptr;     // see PointBook::busy
  std::vector<std::string> coordinators = {};  // an isolated node loses these too
  bool leader_only = false;                    // followers refuse all requests
  int64_t time_to_settle = 0;                  // nanoseconds; see MembershipRules
  bool guesses_leader = false;                 // so only a write shows that there is a new one

  /// The replica group in which a sequence plays.
  struct Turn {
    std::string group = {};  // "": the store has no groups
    std::vector<std::string> members = {};
    bool within = false;  // "all", and the cuts that isolate a node, spare the other groups
  };
  /// Gets the name of the sequence. From then on, `leader` is about this group. May be empty.
  std::function<Turn(const std::string& sequence)> next_turn = nullptr;
  /// The groups and their leaders, as far as they are known. May be empty.
  std::function<StoreShape()> shape = nullptr;
  /// For the step {"send": "writes"}, which begins writes of new keys on a node, and {"send":
  /// "reads"}, which reads those keys there. The answer ends the step. May be empty.
  std::function<Question(bool writes, const std::string& node)> send = nullptr;
};

/// The history has these events: {"played": NAME} when the last fault of a sequence has begun, and
/// {"failover-ms": N} when the store has got over the loss of its leader. See also kMoveTurn.
inline constexpr char kSequenceEvent[] = "sequence";
/// It lists the "sequences" that have waited for a snapshot, if the run has shown none.
inline constexpr char kNoSnapshotEvent[] = "no-snapshot";

struct PlayedSequences {
  GeneratorPtr generator;                     // for the nemesis
  std::function<void(const Event&)> observe;  // must get every operation, and each kActionEvent
};

/// At least one of options.sequences must be playable.
PlayedSequences PlaySequences(const TestOptions& options, SequenceStage stage);

}  // namespace cleave
