// See register_values.h.
#include "reports/drawing/register_values.h"

#include <algorithm>
#include <optional>
#include <set>

namespace cleave {
namespace {

/// The operations that have taken effect, as bits, and the value after them. That is kNoValue at
/// first, because a proof leaves out what came before it.
using RegisterState = std::pair<uint32_t, ValueId>;

/// Nothing if the operation cannot take effect on this value.
std::optional<ValueId> ValueAfter(const History& history, const Operation& op, ValueId value) {
  const auto may_be = [value](ValueId other) { return value == kNoValue || value == other; };
  if (op.function == kWrite) return op.input;
  if (op.function == kDelete) return kNull;
  if (op.function == kRead) return may_be(op.output) ? std::optional(op.output) : std::nullopt;
  const auto pair = history.values().Elements(op.input);
  return may_be(pair[0]) ? std::optional(pair[1]) : std::nullopt;
}

/// Those that tell something of the value; none unless all are of one register.
std::vector<Operation> OperationsOfRegister(const History& history,
                                            std::span<const uint32_t> operations) {
  std::vector<Operation> ops;
  bool written = false;
  for (const uint32_t i : operations) {
    const Operation& op = history.operations()[i];
    const bool cas = op.function == kCas && history.values().IsList(op.input) &&
                     history.values().Elements(op.input).size() == 2;
    const bool known =
        cas || op.function == kRead || op.function == kWrite || op.function == kDelete;
    if (!known || op.key != history.operations()[operations[0]].key) return {};
    if (op.outcome == Outcome::kFail || (op.function == kRead && op.outcome != Outcome::kOk))
      continue;
    written = written || cas || op.function == kWrite;
    ops.push_back(op);
  }
  // A set has reads and deletes too.
  return written ? ops : std::vector<Operation>();
}

/// Lets any operations take effect that were called by `now`. Returns false if it gives up.
bool AddReachableStates(const History& history, const std::vector<Operation>& ops, Position now,
                        std::set<RegisterState>* states) {
  constexpr size_t kMostStates = 5000;
  std::vector<RegisterState> open(states->begin(), states->end());
  while (!open.empty() && states->size() <= kMostStates) {
    const RegisterState state = open.back();
    open.pop_back();
    for (size_t i = 0; i < ops.size(); ++i) {
      if (ops[i].call > now || (state.first >> i & 1) != 0) continue;
      const std::optional<ValueId> value = ValueAfter(history, ops[i], state.second);
      if (value && states->emplace(state.first | 1U << i, *value).second)
        open.emplace_back(state.first | 1U << i, *value);
    }
  }
  return open.empty();
}

/// The first call of a write that is not among `operations`, and that may have come after one.
Position FirstOtherWrite(const History& history, std::span<const uint32_t> operations) {
  const auto all = history.operations();
  const Operation& first = all[std::ranges::min(operations)];
  for (uint32_t i = 0; i < all.size(); ++i) {
    const Operation& op = all[i];
    const bool writes = op.function != kRead && op.outcome != Outcome::kFail;
    if (writes && op.key == first.key && op.ret > first.call &&
        !std::ranges::contains(operations, i))
      return op.call;
  }
  return kNever;
}

}  // namespace

std::vector<RegisterValues> ValuesOfRegister(const History& history,
                                             std::span<const uint32_t> operations, uint32_t wrong) {
  constexpr size_t kMostOperations = 32;
  const std::vector<Operation> ops = OperationsOfRegister(history, operations);
  if (ops.size() > kMostOperations) return {};
  std::set<Position> events;
  for (const Operation& op : ops) events.insert({op.call, op.ret});
  events.erase(kNever);
  std::set<RegisterState> states = {{0, kNoValue}};
  std::vector<RegisterValues> spans;
  for (const Position now : events) {
    if (!spans.empty()) spans.back().to = now;
    if (const auto ends = std::ranges::find(ops, now, &Operation::ret); ends != ops.end()) {
      const uint32_t bit = 1U << (ends - ops.begin());
      std::erase_if(states, [bit](const RegisterState& state) { return (state.first & bit) == 0; });
    }
    if (now == history.operations()[wrong].ret && states.empty()) {
      const Position other = FirstOtherWrite(history, operations);
      for (RegisterValues& span : spans) span.or_newer = other < span.to;
      return spans;
    }
    if (states.empty() || !AddReachableStates(history, ops, now, &states)) break;
    std::set<ValueId> held;
    for (const RegisterState& state : states) held.insert(state.second);
    const std::vector<ValueId> values(held.begin(), held.end());
    if (held.contains(kNoValue) || (!spans.empty() && spans.back().values == values)) continue;
    spans.push_back({now, now, values});
  }
  return {};
}

}  // namespace cleave
