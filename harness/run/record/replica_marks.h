// Reads the marks by which a history says whose data its final reads show.
#pragma once

#include "harness/base/json_at.h"
#include "harness/history/final_replicas.h"
#include "harness/run/record/run_effort.h"

namespace cleave {

inline FinalReplicas FinalReplicasOf(const History& history, int nodes) {
  FinalReplicas replicas;
  replicas.nodes = nodes;
  for (const FaultEvent& event : history.faults()) {
    const std::string& name = history.FunctionName(event.function);
    if (name == kHandoverMark) replicas.handovers.push_back(event.position);
    const bool leads = name == "leader" || name == kGuessedLeaderMark;
    if (event.value == kNoValue || (!leads && name != kAnsweredByMark)) continue;
    const std::string node = TextAt(history.values().ToJson(event.value), "node");
    if (!leads) replicas.answered_by[event.position] = node;
    if (leads && !node.empty()) replicas.leader = node;
  }
  return replicas;
}

}  // namespace cleave
