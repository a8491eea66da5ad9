// When each fault of a history was active, and what is known about it, from the nemesis's events.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/history/history.h"

namespace cleave {

/// An event in the life of a fault. `position` is kNever if there was no such event.
struct FaultMoment {
  Position position = kNever;
  int64_t time = kNoTime;
  explicit operator bool() const { return position != kNever; }
};

/// An event of the nemesis, or a note of the run.
struct RunMark : FaultMoment {
  EventType type = EventType::kInfo;
  std::string name;
  Json value;
};

/// The history of a stack begins with this event. Its value has the role of each node.
inline constexpr char kRolesMark[] = "roles";
using NodeRoles = std::map<std::string, std::string>;

/// "n2 n3 (worker) n4 (db)". `roles` may be nullptr.
std::string NodesWithRoles(const std::vector<std::string>& nodes, const NodeRoles* roles);

/// One fault. It was certainly in force from `begun` to `stopped`, and perhaps from `asked` to
/// last().
struct FaultSpan {
  std::string fault;               // "partition"
  FaultMoment asked, begun;        // the invocation of the start, and its completion
  FaultMoment stopped, healed;     // the same of the stop that healed the fault
  Json parameters;                 // as requested
  Json injected, removed;          // the values of the last completions; null if there are none
  std::vector<std::string> nodes;  // those that it touched; empty if the events do not say
  std::optional<bool> effective;   // whether it took effect; not set: there is no evidence
  bool failed = false;             // the start's completion has an error
  bool refused = false;            // it has no evidence either, so the fault was never in force
  bool action = false;             // maintenance of the store; `effective`: it succeeded
  std::shared_ptr<const NodeRoles> roles;  // of all nodes; nullptr if the history names none

  Position last() const { return refused ? begun.position : healed.position; }
};

/// Returns the faults in the order of their starts. A stop ends the latest fault of its kind that
/// is in force. If the stop's evidence says "healed": false, the fault stays in force.
/// O(fault events).
std::vector<FaultSpan> SpansOfMarks(std::span<const RunMark> marks);
/// A copy of RunCourse::faults.
std::vector<FaultSpan> FaultSpans(const History& history);

/// Where the final reads of one of Cleave's runs begin; kNever if the history has none.
Position FinalPhase(const History& history);

}  // namespace cleave
