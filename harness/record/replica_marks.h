// Reads the marks by which a history says whose data its final reads show.
#pragma once

#include "harness/base/json_at.h"
#include "harness/history/final_replicas.h"
#include "harness/history/run_course.h"
#include "harness/record/run_effort.h"

namespace cleave {

inline FinalReplicas FinalReplicasOf(const History& history, int nodes) {
  FinalReplicas replicas;
  replicas.nodes = nodes;
  replicas.leader = history.course().leaders.LastNamedOrGuessed();
  for (const RunMark& event : history.course().Marks({kHandoverMark})) {
    replicas.handovers.push_back(event.position);
  }
  for (const RunMark& event : history.course().Marks({kAnsweredByMark})) {
    replicas.answered_by[event.position] = TextAt(event.value, "node");
  }
  return replicas;
}

}  // namespace cleave
