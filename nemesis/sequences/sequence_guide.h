// Fits the steps of sequences to the store: it chooses their nodes, and sees the events of
// Cue::Paced.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/history/store_shape.h"
#include "harness/record/request/test_options.h"
#include "harness/run/faults/store_timeouts.h"
#include "harness/run/target.h"
#include "nemesis/schedules/step_guide.h"
#include "nemesis/sequences/work_wait.h"

namespace cleave {

/// What the guide needs to know beside the events of the run.
struct SequenceStage {
  /// Calls its argument once, now or later, with the name of a node or "".
  using Question = std::function<void(std::function<void(const std::string&)>)>;
  std::vector<std::string> nodes;
  Question leader;
  bool knows_snapshots = false;
  std::function<bool(const std::string& node)> running;
  std::function<void(Json value)> record;  // an event of the kind below
  std::vector<std::string> avoid;          // see TargetInfo
  StoreTimeouts* timeouts = nullptr;       // must be set
  std::vector<StoreAction> actions = {};
  std::vector<std::string> coordinators = {};    // an isolated node loses these too
  bool leader_only = false;                      // followers refuse all requests
  int64_t time_to_settle = 0;                    // nanoseconds; see MembershipRules
  bool guesses_leader = false;                   // so only a write shows that there is a new one
  std::function<bool()> lacks_leader = nullptr;  // so no failover will come; may be empty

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

  /// The rest is for a stack.
  std::vector<StackRole> roles = {};
  int64_t lease = 0;  // see TargetTraits
  std::function<Question(const StackRole& role)> leader_of = nullptr;
  /// Whether the two have exchanged any packet. Otherwise a cut between them would do nothing.
  std::function<bool(const StackRole& role, const StackRole& other)> talk = nullptr;
  WorkRules work = {};
};

/// The history has these events: {"played": NAME} when the last fault of a sequence has begun, and
/// {"failover-ms": N} when the store has got over the loss of its leader. See also kMoveTurn.
inline constexpr char kSequenceEvent[] = "sequence";
/// It lists the "sequences" that have waited for a snapshot, if the run has shown none.
inline constexpr char kNoSnapshotEvent[] = "no-snapshot";

/// At least one of options.sequences must be playable. The guide must get every operation, and each
/// kActionEvent.
std::unique_ptr<StepGuide> GuideSequences(const TestOptions& options, SequenceStage stage);

}  // namespace cleave
