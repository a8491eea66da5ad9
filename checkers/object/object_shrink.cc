// Shrinks the evidence against an object; see object.h.
#include <algorithm>
#include <set>

#include "checkers/fewest_that.h"
#include "checkers/object/object.h"
#include "checkers/object/outside_model.h"

namespace cleave {
namespace {

/// Configurations that one attempt may look at. It is a low bound: shrinking only helps the reader.
constexpr uint64_t kStepsPerAttempt = 200'000;

class ObjectShrinker {
 public:
  ObjectShrinker(const Model& model, const SearchBounds& bounds) : model_(model), bounds_(bounds) {
    bounds_.steps = kStepsPerAttempt;
  }

  ObjectEvidence Shrink(const ObjectHistory& object, const SearchResult& found) {
    best_.ops = object.ops;
    best_.result = found;
    Cut();
    LeaveOut([&](const ModelOp& op) { return model_.ElementOf(op); });
    LeaveOut([&](const ModelOp& op) { return model_.Observes(op) ? op.operation : kNoValue; });
    return std::move(best_);
  }

 private:
  /// Cuts the history at the failing return. Later calls say nothing, and operations that return
  /// later have not answered yet. A user's model may be unable to do without their answers.
  void Cut() {
    const uint32_t failed = best_.ops[best_.result.failed].operation;
    const Position end = best_.ops[best_.result.failed].ret;
    std::vector<ModelOp> ops;
    for (ModelOp op : best_.ops) {
      if (op.call > end) continue;
      if (op.operation != failed && op.ret > end) {
        op.ret = kNever;
        if (dynamic_cast<const OutsideModel*>(&model_) == nullptr) op.output = kNoValue;
        if (model_.Observes(op)) continue;
      }
      ops.push_back(op);
    }
    Try(std::move(ops));
  }

  /// Operations of the same group go together. Those of the group kNoValue stay.
  template <class GroupOf>
  void LeaveOut(const GroupOf& group_of) {
    std::set<uint32_t> groups;
    for (const ModelOp& op : best_.ops) groups.insert(group_of(op));
    groups.erase(kNoValue);
    const auto shows = [&](const std::vector<uint32_t>& kept) {
      std::vector<ModelOp> ops;
      for (const ModelOp& op : best_.ops) {
        const uint32_t group = group_of(op);
        const bool stays = std::binary_search(kept.begin(), kept.end(), group);
        if (stays || group == kNoValue) ops.push_back(op);
      }
      return Try(std::move(ops));
    };
    FewestThat(shows, {groups.begin(), groups.end()}, bounds_.budget);
  }

  bool Try(std::vector<ModelOp> ops) {
    SearchResult result = SearchFrontier(model_, ops, bounds_);
    if (result.decision != SearchResult::Decision::kViolation) return false;
    best_.ops = std::move(ops);
    best_.result = std::move(result);
    return true;
  }

  const Model& model_;
  SearchBounds bounds_;
  ObjectEvidence best_;
};

}  // namespace

ObjectEvidence ShrinkObject(const Model& model, const ObjectHistory& object,
                            const SearchResult& found, const SearchBounds& bounds) {
  ObjectShrinker shrinker(model, bounds);
  return shrinker.Shrink(object, found);
}

}  // namespace cleave
