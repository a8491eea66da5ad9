// A server that accepts a damaged file may run on without some of its data. A run that has never
// looked at that node must say so.
#include <set>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/run_course.h"
#include "harness/record/replica_marks.h"
#include "harness/verdict/run_checks.h"

namespace cleave {

std::optional<CheckResult> JudgeDamagedNodes(const RunFacts& facts) {
  const History& history = facts.run.history;
  std::set<std::string> unread;
  for (const FaultSpan& fault : history.course().faults) {
    for (const Json& node : ListAt(At(fault.removed, "evidence"), "lasting")) {
      if (node.is_string()) unread.insert(node.get<std::string>());
    }
  }
  const Json& audit = facts.test.audit;
  const bool compared = At(audit, "judged_data") == true || !ListAt(audit, "findings").empty();
  if (unread.empty() || compared) return std::nullopt;
  const FinalReplicas replicas = FinalReplicasOf(history, facts.test.options.nodes);
  const auto ops = history.operations();
  const Position final_phase = FinalPhase(history);
  for (size_t i = ops.size(); i-- > 0 && ops[i].call > final_phase;) {
    const bool reads = ops[i].function == kRead || ops[i].function == kTxn;
    const std::string& node = replicas.NodeOf(history, i);
    // A follower may have passed the read on.
    const bool own = replicas.leader.empty() || replicas.leader == node ||
                     replicas.answered_by.upper_bound(ops[i].call) != replicas.answered_by.end() ||
                     (replicas.answered_by.empty() && replicas.HandoverBetween(0, ops[i].call));
    if (reads && ops[i].outcome == Outcome::kOk && own) unread.erase(node);
  }
  if (unread.empty()) return std::nullopt;
  const Unchecked gap = {CheckEnding::kDoesNotApply,
                         Format("the data of {}", Join({unread.begin(), unread.end()})),
                         "the server ran on with a damaged file, and no final read shows its copy"};
  CheckResult result;
  result.applies = false;
  result.reason = Format("not checked: {}", gap.Words());
  result.unchecked = {gap};
  return result;
}

}  // namespace cleave
