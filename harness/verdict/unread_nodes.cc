// A pass says nothing of a replica that nobody has read, such as one behind a router. The audit
// lists those that it has tried in vain, and this check lists all others.
#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/history/checks.h"
#include "harness/history/run_course.h"
#include "harness/history/service.h"
#include "harness/verdict/run_checks.h"
#include "targets/stack/stack_file.h"

namespace cleave {

std::optional<CheckResult> ListUnreadNodes(const RunFacts& facts) {
  const History& history = facts.run.history;
  const std::vector<CheckResult>& earlier = facts.earlier.results;
  const bool dumped = At(facts.test.audit, "judged_data") == true;
  if (dumped || WorstOf(earlier) != Verdict::kValid) return std::nullopt;
  if (IsStack(facts.test.target_description)) return std::nullopt;  // Clients read no replica.
  // A migration compares its stores by itself.
  if (!earlier.empty() && CheckNamed(earlier[0].checker).Has(CheckInfo::kComparesRows))
    return std::nullopt;

  NodeSet read;
  const auto ops = history.operations();
  const Position final_phase = FinalPhase(history);
  for (size_t i = ops.size(); i-- > 0 && ops[i].call > final_phase;) {
    if (WasServed(history, i)) read.insert(history.node_names()[history.nodes()[i]]);
  }
  if (read.empty() || facts.test.nodes.size() < 2) return std::nullopt;

  std::string listed;
  for (const CheckResult& result : earlier) {
    if (!CheckNamed(result.checker).Has(CheckInfo::kRecovery | CheckInfo::kListsUnread)) continue;
    for (const Unchecked& gap : result.unchecked) listed += gap.subject + "\n";
  }
  StoreShape shape = history.course().shapes.Last();
  if (!shape.grouped())
    shape = StoreShape::OneGroup({facts.test.nodes.begin(), facts.test.nodes.end()});
  NodeSet unread;
  for (const ReplicaGroup& group : shape.groups) {
    if (!group.name.empty() && HasWholeWord(listed, group.name)) continue;
    for (const std::string& node : group.members) {
      if (!read.contains(node) && !HasWholeWord(listed, node)) unread.insert(node);
    }
  }
  if (unread.empty()) return std::nullopt;
  CheckResult result;
  result.applies = false;
  result.unchecked = {{CheckEnding::kDoesNotApply,
                       Format("the data of {}", Join({unread.begin(), unread.end()})),
                       "no final read and no dump is known to show it"}};
  result.reason = Format("not checked: {}", result.unchecked[0].Words());
  return result;
}

}  // namespace cleave
