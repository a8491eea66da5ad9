// See outside_model.h.
#include "checkers/object/outside_model.h"

#include <algorithm>
#include <functional>
#include <set>

#include "checkers/fewest_that.h"

namespace cleave {
namespace {

/// The frontier search lists no more states than this, so two such lists cannot be compared.
constexpr size_t kListedStates = 8;
constexpr uint64_t kStepsWithoutUpdates = 200'000;

/// What an operation puts in, or else what it takes out.
ValueId SubjectOf(const Operation& op) { return op.input != kNull ? op.input : op.output; }

}  // namespace

size_t LeaveOutUpdates(const Model& model, const History& history, SearchBounds bounds,
                       ObjectEvidence* evidence) {
  const std::vector<std::string> possible = evidence->result.possible;
  if (possible.empty() || possible.size() >= kListedStates) return 0;
  bounds.steps = kStepsWithoutUpdates;
  const size_t before = evidence->ops.size();
  const uint32_t failed = evidence->ops[evidence->result.failed].operation;
  const auto operations = history.operations();
  // A reader asks where a stale value came from, so the operation that brought it stays.
  const auto stays = [&](const ModelOp& op) {
    return op.operation == failed || (op.input != kNull && op.input == operations[failed].output);
  };
  const auto leave_out = [&](const std::function<uint32_t(const ModelOp&)>& group_of) {
    std::vector<uint32_t> groups;  // the oldest first
    std::set<uint32_t> seen;
    for (const ModelOp& op : evidence->ops) {
      if (!stays(op) && seen.insert(group_of(op)).second) groups.push_back(group_of(op));
    }
    const auto shows = [&](const std::vector<uint32_t>& list) {
      const std::set<uint32_t> kept(list.begin(), list.end());
      std::vector<ModelOp> ops = evidence->ops;
      std::erase_if(ops,
                    [&](const ModelOp& op) { return !stays(op) && !kept.contains(group_of(op)); });
      SearchResult result = SearchFrontier(model, ops, bounds);
      const bool same = result.decision == SearchResult::Decision::kViolation &&
                        ops[result.failed].operation == failed && result.possible == possible;
      if (same) *evidence = {std::move(ops), std::move(result)};
      return same;
    };
    FewestThat(shows, std::move(groups), bounds.budget);
  };
  // An enqueue can go only together with its dequeue.
  leave_out([&](const ModelOp& op) { return SubjectOf(operations[op.operation]); });
  leave_out([](const ModelOp& op) { return op.operation; });
  return before - evidence->ops.size();
}

}  // namespace cleave
