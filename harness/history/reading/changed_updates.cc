// See changed_updates.h.
#include "harness/history/reading/changed_updates.h"

#include <algorithm>
#include <map>

#include "harness/history/reading/versioned_values.h"

namespace cleave {
namespace {

/// Whether `done` is `asked`, but for nulls that it fills in, and further entries of maps.
bool FillsIn(const ValueTable& values, ValueId asked, ValueId done) {
  if (asked == done || asked == kNull) return true;
  const ValueKind kind = values.kind(asked);
  if (kind != values.kind(done)) return false;
  if (kind == ValueKind::kList) {
    return std::ranges::equal(values.Elements(asked), values.Elements(done),
                              [&](ValueId a, ValueId b) { return FillsIn(values, a, b); });
  }
  if (kind != ValueKind::kMap) return false;
  const auto a = values.Elements(asked), b = values.Elements(done);
  std::map<ValueId, ValueId> entries;
  for (size_t i = 0; i < b.size(); i += 2) entries[b[i]] = b[i + 1];
  for (size_t i = 0; i < a.size(); i += 2) {
    if (entries.contains(a[i]) && !FillsIn(values, a[i + 1], entries[a[i]])) return false;
  }
  return true;
}

/// Only for r, w and append. Other micro-operations, such as Kafka's, change their shape.
bool TransactionContradicts(const ValueTable& values, const Operation& op) {
  if (!values.IsList(op.input) || !values.IsList(op.output)) return false;
  const auto triple = [&](ValueId id) {
    return values.IsList(id) && values.Elements(id).size() == 3;
  };
  const auto asked = values.Elements(op.input), done = values.Elements(op.output);
  bool differs = !asked.empty() && asked.size() != done.size();
  for (size_t i = 0; i < asked.size(); ++i) {
    if (!triple(asked[i])) return false;
    const auto a = values.Elements(asked[i]);
    const auto f = values.kind(a[0]) == ValueKind::kString ? values.AsText(a[0]) : "";
    if (f != "r" && f != "w" && f != "append") return false;
    differs = differs || !triple(done[i]);
    for (size_t part = 0; !differs && part < (f == "r" ? 2U : 3U); ++part) {
      differs = !FillsIn(values, a[part], values.Elements(done[i])[part]);
    }
  }
  return differs;
}

/// What an operation writes to a register, if `value` is its input or output; kNoValue if nothing.
ValueId WrittenBy(const ValueTable& values, const Operation& op, ValueId value) {
  if (op.function == kWrite || op.function == kPut) return value;
  const bool cas =
      op.function == kCas && values.IsList(value) && values.Elements(value).size() == 2;
  return cas ? values.Elements(value)[1] : kNoValue;
}

/// Where the values come from that were read.
struct ReadOrigins {
  bool invocations = false, completions = false;  // only from there
  bool crashed_write = false;                     // from neither, and a write has no completion
};

ReadOrigins FindReadOrigins(const History& history) {
  enum : uint8_t { kInvoked = 1, kCompleted = 2, kWasRead = 4 };
  const ValueTable& values = history.values();
  std::vector<uint8_t> marks(values.size());
  const auto mark = [&](ValueId value, uint8_t how) {
    if (value != kNoValue && value != kNull) marks[value] |= how;
  };
  bool crashed = false;
  for (const Operation& op : history.operations()) {
    if (op.outcome == Outcome::kFail) continue;
    const bool ok = op.outcome == Outcome::kOk;
    const ValueId asked = WrittenBy(values, op, op.input), done = WrittenBy(values, op, op.output);
    mark(asked, kInvoked);
    mark(ok && done != kNoValue && done != kNull ? done : asked, kCompleted);
    crashed = crashed || (!ok && asked != kNoValue);
    if (ok && (op.function == kRead || op.function == kGet)) mark(op.output, kWasRead);
    if (ok && op.function == kCas && asked != kNoValue)
      mark(values.Elements(op.input)[0], kWasRead);
  }
  const auto any = [&](int how) { return std::count(marks.begin(), marks.end(), how) != 0; };
  return {any(kWasRead | kInvoked), any(kWasRead | kCompleted), crashed && any(kWasRead)};
}

}  // namespace

ChangedUpdates FindChangedUpdates(const History& history) {
  ChangedUpdates found;
  if (history.irregularities().changed.empty()) return found;
  const ValueTable& values = history.values();
  // A completion that fills in the version does not say that something else was stored.
  const ReadOrigins read = LooksVersioned(history) ? ReadOrigins() : FindReadOrigins(history);
  for (const uint32_t i : history.irregularities().changed) {
    const Operation& op = history.operations()[i];
    if (read.completions && WrittenBy(values, op, op.output) != kNoValue) {
      (read.invocations ? found.contradicting : found.stored).push_back(i);
    } else if (op.function == kTxn ? TransactionContradicts(values, op)
                                   : values.kind(op.input) == values.kind(op.output) &&
                                         !FillsIn(values, op.input, op.output)) {
      found.contradicting.push_back(i);
    }
  }
  // These acknowledge an update even if its own value is a string too.
  std::erase_if(found.contradicting, [&](uint32_t i) {
    const ValueId answer = history.operations()[i].output;
    if (values.kind(answer) != ValueKind::kString) return false;
    const std::string_view text = values.AsText(answer);
    return text.empty() || text == "ok" || text == "OK";
  });
  found.stored_unknown = !found.stored.empty() && read.crashed_write;
  return found;
}

}  // namespace cleave
