// Reads every replica of a store that has a leader and no dump. Its followers refuse reads, or may
// pass them on. So the tour takes one leader after the other away, and repeats the final reads on
// each new one. Replica groups with the same members share a tour, because a node that leaves
// gives up the lead of them all.
//
// - It writes nothing, and strikes only nodes that it has read, because both may repair damage.
// - If possible, a node returns only when the next one leaves. It has missed an election by then,
//   so its log is behind, and the nodes that have not led yet are likely to win.
// - The reads go into the history, where the workload's checker judges them. So no anomaly depends
//   on who really leads.
#pragma once

#include "harness/controller/phases/audit/audit_record.h"
#include "harness/controller/phases/final/last_phase.h"
#include "harness/run/audit_plan.h"
#include "harness/run/test.h"

namespace cleave {

struct LeaderTour {
  const TestSetup& setup;
  const LastPhase& phase;
  AuditPlan::Handover how;
  std::function<bool()> stop;
  /// Why no further leader may be taken away; "" if the tour may go on.
  std::function<std::string()> why_cut_short;
};

/// Heals its faults on every way out. A node that never leads is recorded as not checked.
asio::awaitable<void> ReadEveryReplica(const LeaderTour& tour, AuditRecord* record);

}  // namespace cleave
