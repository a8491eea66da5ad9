// Two-phase commit as a target, and the table of its seeded bugs.
#include "targets/two-phase-commit/protocol.h"

#include "targets/two-phase-commit/bugs.h"
#include "targets/two-phase-commit/node.h"

namespace cleave::two_phase_commit {

embedded::ProtocolInfo Info() {
  embedded::ProtocolInfo info;
  info.name = "two-phase-commit";
  info.summary = "each key is on one node, and transactions over several nodes are atomic";
  info.workload = "append";
  info.sharded = true;
  info.bugs = {
      {kNoDecisionLog, "the coordinator tells its decisions, but does not write them to its log"},
      {kCommitsAlone, "a node that waits too long for a decision commits by itself"},
      {kPrepareNotPersisted, "a node votes for a transaction before it is on its disk"},
      {kEarlyRelease, "a node releases its keys when it has voted, and not when all is decided"},
  };
  info.make = [](const embedded::NodeOptions& options, const std::vector<std::string>& records,
                 int64_t now) { return std::make_unique<Node>(options, records, now); };
  return info;
}

}  // namespace cleave::two_phase_commit
