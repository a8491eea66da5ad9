// The sequences of sequences.json: faults in an order that has shown bugs in many stores. Unlike a
// schedule, a sequence has neither times nor nodes, so it fits every store. A step is one of these:
//
//   {"start": FAULT, PLACE: NAMES, …}  other members are parameters of the fault
//   {"stop": FAULT}                    what is still active at the end is stopped then
//   {"beats": N}                       a beat is the time that the store needs for a failover
//   {"wait": EVENT, "within": BEATS}   see Cue::Paced and ReadSequenceStep
//   {"send": WHAT, "nodes": NAME}      requests of its own: see SequenceStage::send
//
// PLACE is "nodes", or says which links are cut: those of the nodes ("isolate"), between them
// ("apart"), to them ("to"), or all others ("hub").
//
// A sequence with "on" is for a stack, and plays within one role after the other: see role_turns.h.
// Its PLACE "cut" cuts the nodes off from the other role of a link, or else from all other nodes.
// Its member "queue" is no parameter of the fault: see work_steps.h.
//
// NAMES are words of node_words.h, with spaces between them. "leader" is the present leader. Three
// names are chosen together at their first use: "old" is the leader, and "a" and "b" are two of its
// "followers". Any node stands in for an unknown leader. In every text, "x|y" is a choice.
//
// The FAULT "action" is any action of --nemesis. Without a PLACE it chooses its own node, and "old"
// is that node from then on.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/run/nodes/roles.h"
#include "nemesis/schedules/step.h"

namespace cleave {

struct FaultSequence {
  /// All but the first are about a stack: each of its roles, those with their own commands, its
  /// stores, the roles with a leader and followers, or the links between two roles.
  enum On : uint8_t { kAllNodes, kRoles, kCommands, kStores, kReplicas, kLinks };

  std::string name, summary;
  bool usual = false;  // one of the default faults
  int nodes = 1;       // the fewest that it needs
  int times = 1;       // how often it is played in a row, because it must win a race
  std::map<std::string, std::string> prefers = {};  // options that help it, for `cleave explore`
  Json steps = {};                                  // as they are written, with their choices
  bool leaderless = false;  // for stores that promise eventual consistency, in place of the others
  bool by_name = false;     // no group of sequences has it, and a search gives it runs of its own
  On on = kAllNodes;
  /// It shows its bug only if the workload calls one of these functions. Empty: under any workload.
  std::vector<std::string> needs = {};
};

/// Stands for all usual sequences in --sequences.
inline constexpr char kUsualSequences[] = "usual";
inline constexpr char kLeaderlessSequences[] = "leaderless";
inline constexpr char kSlowClockSequence[] = "slow-clock-writes-last";
inline constexpr char kMinoritySequence[] = "minority-write";

const std::vector<FaultSequence>& FaultSequences();

/// What a run allows.
struct SequenceLimits {
  int nodes = 0;
  std::vector<std::string> faults;      // the words of --nemesis; those with a shape do not count
  std::vector<std::string> avoid = {};  // see TargetInfo
  std::vector<StackRole> roles = {};    // TargetInfo::stack
};

/// The parts of "x|y", or of another list.
std::vector<std::string> Alternatives(const std::string& text, char separator = '|');

/// Whether `avoid` names the fault, its package, or the fault with this shape. "majority" covers
/// "all", and "kill" covers every fault that ends servers.
bool IsAvoided(const std::vector<std::string>& avoid, const std::string& fault,
               const std::string& shape = "");
/// What a fault must avoid if it may strike any node. A few nodes of a stack may be all those of a
/// store, so a role that avoids a fault on some of its nodes rules out the whole fault.
std::vector<std::string> AvoidedOnAnyNode(const SequenceLimits& limits);
std::vector<std::string> AvoidedOnAnyNode(const TargetInfo& target);
/// Whether the fault may strike one node of this role. `avoid` is that of the whole stack.
bool RoleSurvives(const StackRole& role, const std::string& fault,
                  const std::vector<std::string>& avoid);
/// The fault with each usual shape that is possible and not avoided: "kill:one", ….
std::vector<std::string> ShapesLeft(const std::string& fault, const SequenceLimits& limits);

/// For each "start" of the sequence, such as "kill|power-loss", the faults that the limits allow.
/// Empty if the sequence cannot be played.
std::map<std::string, std::vector<std::string>> FaultsFor(const FaultSequence& sequence,
                                                          const SequenceLimits& limits);
/// The same for one turn.
std::map<std::string, std::vector<std::string>> FaultsOfSteps(const FaultSequence& sequence,
                                                              const SequenceLimits& limits);

/// The sequences with these names. "leaderless", and of the others "usual" and "all", stand for
/// those that can be played. Throws UsageError for an unknown name, and for a named sequence that
/// cannot be played.
std::vector<const FaultSequence*> ChooseSequences(const std::vector<std::string>& names,
                                                  const SequenceLimits& limits);

/// Reads one of the steps above. A choice that has not been made stays in its text.
ScheduledFault ReadSequenceStep(Json written);
/// The parameters of a step's fault. `cast` has all nodes: "old" first, then "a".
Json ParametersOfStep(const ScheduledFault& step, const std::vector<std::string>& cast,
                      const std::string& leader);

}  // namespace cleave
