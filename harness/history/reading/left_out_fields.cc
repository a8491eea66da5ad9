// See left_out_fields.h.
#include "harness/history/reading/left_out_fields.h"

#include <algorithm>
#include <numeric>
#include <set>

#include "harness/base/format.h"
#include "harness/history/reading/consumer_fields.h"
#include "harness/history/reading/event_fields.h"
#include "harness/history/reading/history_editor.h"
#include "harness/history/records/record_roles.h"
#include "harness/history/records/record_words.h"

namespace cleave {
namespace {

/// A field in the invocation and in the completion of each operation, in the order of ByProcess.
struct FieldColumn {
  std::vector<ValueId> call, ret;
};

/// The operations in an order that --order time does not change.
std::vector<uint32_t> ByProcess(const History& history) {
  std::vector<uint32_t> order(history.operations().size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, {}, [&](uint32_t i) { return history.operations()[i].process; });
  return order;
}

bool StoresItsInput(FunctionId f) {
  return f == kWrite || f == kPut || f == kCas || f == kAdd || f == kAppend || f == kEnqueue ||
         f == kTransfer;
}

/// Tells what a field looks like.
struct FieldLooks {
  /// In fewer operations, a key may well differ in each, or go with the function by chance.
  static constexpr size_t kFewest = 8;

  const Operation& Op(size_t i) const { return history.operations()[order[i]]; }
  bool Answers(size_t i) const {
    return Op(i).outcome == Outcome::kOk && column.ret[i] != kNoValue &&
           column.ret[i] != column.call[i];
  }

  /// The number of keys; 0 if the field is no key. Most invocations have a key, completions do not
  /// change it, and it is no flag, measurement, serial number or property of the function.
  size_t Keys() const {
    std::set<ValueId> keys;
    std::set<FunctionId> functions;
    std::set<std::pair<FunctionId, ValueId>> pairs;
    size_t filled = 0, named = 0;
    for (size_t i = 0; i < order.size(); ++i) {
      const ValueId cell = column.call[i];
      keys.insert(cell);
      functions.insert(Op(i).function);
      pairs.emplace(Op(i).function, cell);
      if (cell == kNoValue) continue;
      ++filled;
      named += cell != kNull;
      const ValueKind kind = history.values().kind(cell);
      if (kind == ValueKind::kTrue || (Answers(i) && column.ret[i] != kNull)) return 0;
      if (kind == ValueKind::kNumber &&
          history.values().ToText(cell).contains('.'))
        return 0;
    }
    const bool describes = order.size() >= kFewest &&
                           (pairs.size() == functions.size() || keys.size() == order.size());
    // Some operations may have a tag of their own, while the others have nil.
    const bool tags =
        named >= kFewest && named == keys.size() - keys.count(kNull) - keys.count(kNoValue);
    return describes || tags || 2 * filled < order.size() || keys.size() < 2 ? 0 : keys.size();
  }

  /// The cells that may be the argument of an update, or the result of another operation. Unless
  /// the field is named like a result, no operation of that function has such a value already.
  FieldColumn Values(bool named) const {
    const ValueTable& values = history.values();
    const auto none = [](ValueId value) { return value == kNoValue || value == kNull; };
    FieldColumn found{std::vector(order.size(), kNoValue), std::vector(order.size(), kNoValue)};
    std::set<FunctionId> complete;
    for (size_t i = 0; i < order.size(); ++i) {
      const Operation& op = Op(i);
      if (StoresItsInput(op.function)) {
        found.call[i] = column.call[i];
        if (!none(op.input)) complete.insert(op.function);
      } else if (Answers(i) && (op.function != kTxn || values.IsList(column.ret[i]))) {
        found.ret[i] = column.ret[i];
        if (!named && !none(op.output) && values.ToText(op.output) != values.ToText(op.input))
          complete.insert(op.function);
      }
    }
    for (size_t i = 0; i < order.size(); ++i) {
      if (complete.contains(Op(i).function)) found.call[i] = found.ret[i] = kNoValue;
    }
    return found;
  }

  /// Whether an update of type ok has a word like false or "timeout" in the field.
  bool DeniesSuccess() const {
    for (size_t i = 0; i < order.size(); ++i) {
      const FunctionId f = Op(i).function;
      if (!Answers(i) || !(StoresItsInput(f) || f == kAcquire || f == kRelease)) continue;
      if (history.values().IsInt(column.ret[i]) || column.ret[i] == kNull) continue;
      const auto status = StatusNamed(history.values(), column.ret[i]);
      if (status && *status != RecordStatus::kOk) return true;
    }
    return false;
  }

  const History& history;
  const std::vector<uint32_t>& order;
  const FieldColumn& column;
};

FieldColumn ColumnOfCells(const History& history, const std::vector<uint32_t>& order,
                          const std::vector<std::pair<Position, ValueId>>& cells) {
  std::vector<ValueId> by_position(history.event_count(), kNoValue);
  for (const auto& [position, value] : cells) by_position[position] = value;
  FieldColumn column;
  for (const uint32_t i : order) {
    const Operation& op = history.operations()[i];
    column.ret.push_back(op.ret == kNever ? kNoValue : by_position[op.ret]);
    column.call.push_back(history.irregularities().no_invocations ? column.ret.back()
                                                                  : by_position[op.call]);
  }
  return column;
}

/// Adds a guess whose other reading is `edit`. Bit 1 belongs to DoubtNilReads.
void AddFieldGuess(ReaderGuess guess, std::function<void(History*)> edit, ReaderGuesses* guesses) {
  const uint32_t bit = guesses->all.size() < 31 ? 2U << guesses->all.size() : 0;
  guess.other_reading = bit;
  guesses->all.push_back(std::move(guess));
  guesses->read_again = [bit, edit = std::move(edit), earlier = std::move(guesses->read_again)](
                            const History& first, uint32_t readings) {
    History other = (readings & (bit - 1)) != 0 ? earlier(first, readings & (bit - 1)) : first;
    if ((readings & bit) != 0) edit(&other);
    return other;
  };
}

void DoubtField(const std::string& name, RecordRole role, const FieldLooks& looks,
                ReaderGuesses* guesses) {
  const auto doubt = [&](const std::string& what, const std::string& option) {
    return Format("the field \"{}\" was left out, and may be {}: give {}, or --columns ignore={}",
                  name, what, option, name);
  };
  const bool result = role == RecordRole::kOutput || name == "ret" || name == "return";
  if ((result || role == RecordRole::kOk || role == RecordRole::kStatus) && looks.DeniesSuccess()) {
    guesses->all.push_back({doubt("the outcome", "such completions the type fail or info")});
  }
  FieldColumn found = looks.Values(result);
  if (std::ranges::count(found.call, kNoValue) + std::ranges::count(found.ret, kNoValue) <
      2 * std::ssize(looks.order)) {
    const auto edit = [found = std::move(found)](History* other) {
      HistoryEditor(other).SetValues(ByProcess(*other), found.call, found.ret);
    };
    AddFieldGuess({doubt("the value", Format("--value-field {}", name))}, edit, guesses);
  }
  if (const size_t keys = looks.Keys()) {
    // A field that differs in nearly all operations would leave each operation alone.
    const size_t count = looks.order.size();
    const bool doubts_valid = count < FieldLooks::kFewest || 4 * keys < 3 * count;
    const auto edit = [cells = looks.column.call](History* other) {
      HistoryEditor(other).SplitKeys(ByProcess(*other), cells);
    };
    AddFieldGuess({doubt("the key", Format("--columns key={}", name)), doubts_valid}, edit,
                  guesses);
  }
}

}  // namespace

bool IsIrrelevantEventField(std::string_view name) {
  // "value" is unknown only where --value-field has replaced it.
  return name == "exception" || name == "debug" || name == "trace" || name == "op-index" ||
         name == "value";
}

void LeftOutFields::Keep(Position position) {
  constexpr size_t kMostFields = 64;
  for (const auto& [name, value] : pending_) {
    if (cells_.size() < kMostFields || cells_.contains(name)) {
      cells_[name].emplace_back(position, value);
    } else {
      surplus_ = name;
    }
  }
  pending_.clear();
}

void LeftOutFields::Finish(std::string_view file, const RecordNames& given, History* history,
                           ReaderGuesses* guesses) const {
  for (const auto& [role, name] : given.columns) {
    const auto same = [&name](const auto& field) {
      return PlainName(field.first) == PlainName(name);
    };
    if (role != "key" || name == "key" || history->has_origins() || guesses == nullptr) continue;
    if (std::ranges::any_of(cells_, same)) continue;
    guesses->all.push_back(
        {Format("--columns key={} has no effect, because no event has a further field of that "
                "name: correct the name, or leave the option out",
                Excerpt(name))});
  }
  if (cells_.empty()) return;
  const std::vector<uint32_t> order = ByProcess(*history);
  std::string names;
  for (const auto& [name, cells] : cells_) {
    using enum RecordRole;
    const RecordColumn usual = RecordColumns({&name, 1}, given)[0];
    const RecordRole role = usual.role;
    if (role == kIgnored || role == kProcess || role == kNode || role == kError || role == kCall ||
        role == kTime) {
      continue;
    }
    const FieldColumn column = ColumnOfCells(*history, order, cells);
    if (TakeConsumerField(name, order, column.call, column.ret, history)) continue;
    if (usual.named && role == kKey) {
      HistoryEditor(history).SplitKeys(order, column.call);
    } else if (guesses != nullptr) {
      names += Format("{}{}\"", names.empty() ? "\"" : ", \"", Excerpt(name));
      DoubtField(Excerpt(name), role, {*history, order, column}, guesses);
      if (NamesInitialValue(name)) guesses->beside.push_back({name, cells.front().second});
    }
  }
  if (!surplus_.empty() && guesses != nullptr) {
    guesses->all.push_back(
        {Format("the events have too many unknown fields to judge them all: remove those that mean "
                "nothing, such as \"{}\"",
                Excerpt(surplus_))});
  }
  if (names.empty()) return;
  HistoryEditor(history).Warn(
      Format("{}: left out {}; --columns key=NAME or --value-field NAME can say what a field means",
             file, names));
}

}  // namespace cleave
