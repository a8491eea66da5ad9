// Models of counters and unique ids.
#include <algorithm>

#include "checkers/findings.h"
#include "checkers/object/collection_model.h"

namespace cleave {
namespace {

/// The state is the number's two halves, the higher one first.
class CounterModel : public Model {
 public:
  /// Throws std::invalid_argument if the counter could leave 64 bits, where it would wrap around.
  explicit CounterModel(const ModelContext& context) : history_(*context.history) {
    const ValueTable& values = history_.values();
    if (values.IsInt(context.initial)) initial_ = values.AsInt(context.initial);
    int64_t up = initial_, down = initial_;
    for (const Operation& op : history_.operations()) {
      if (op.function == kRead || op.outcome == Outcome::kFail) continue;
      const int64_t delta = Delta({op.function, false, op.input});
      int64_t& bound = delta > 0 ? up : down;
      bound = Sum(bound, delta);
    }
  }
  ModelState Initial() const override { return Halves(static_cast<uint64_t>(initial_)); }

  void Step(const ModelState& state, const ModelOp& op,
            std::vector<ModelState>* next) const override {
    const int64_t now = Number(state);
    if (op.function != kRead) {
      next->push_back(Halves(static_cast<uint64_t>(now) + static_cast<uint64_t>(Delta(op))));
    } else if (op.output == kNoValue ||
               (history_.values().IsInt(op.output) && history_.values().AsInt(op.output) == now)) {
      next->push_back(state);
    }
  }

  std::string Describe(const ModelState& state) const override {
    return std::to_string(Number(state));
  }

 private:
  static ModelState Halves(uint64_t number) {
    return {static_cast<uint32_t>(number >> 32), static_cast<uint32_t>(number)};
  }
  static int64_t Number(const ModelState& state) {
    return static_cast<int64_t>(uint64_t{state[0]} << 32 | state[1]);
  }
  /// How much the operation adds; 1 or -1 if it names no number.
  int64_t Delta(const ModelOp& op) const {
    const int64_t by = history_.values().IsInt(op.input) ? history_.values().AsInt(op.input) : 1;
    return history_.FunctionName(op.function).starts_with("dec") ? Sum(-1 - by, 1) : by;
  }

  const History& history_;
  int64_t initial_ = 0;
};

/// The state is the ids that were given, in order.
class IdsModel : public CollectionModel {
 public:
  using CollectionModel::CollectionModel;

  void Step(const ModelState& state, const ModelOp& op,
            std::vector<ModelState>* next) const override {
    ModelState after = state;
    if (op.output != kNoValue) {
      const auto at = std::lower_bound(after.begin(), after.end(), op.output);
      if (at != after.end() && *at == op.output) return;
      after.insert(at, op.output);
    }
    next->push_back(std::move(after));
  }
};

}  // namespace

std::vector<ModelInfo> CounterModels() {
  return {
      {"linearizable-counter",
       "a number: add, inc, dec, read",
       "the counter is at",
       MakeModel<CounterModel>,
       {"add", "inc", "increment", "dec", "decrement", "read"}},
      {"linearizable-ids",
       "ids that are never given twice: generate",
       "the ids given are",
       MakeModel<IdsModel>,
       {"generate"}},
  };
}

}  // namespace cleave
