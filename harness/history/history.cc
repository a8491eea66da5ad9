// Pairs events into operations, and describes operations in words.
#include "harness/history/history.h"

#include <algorithm>

#include "harness/base/check.h"
#include "harness/base/visible_text.h"

namespace cleave {
namespace {

constexpr uint32_t kClosed = UINT32_MAX;
constexpr const char* kFunctionNames[] = {"read",    "write",    "cas",     "add",   "txn",
                                          "append",  "enqueue",  "dequeue", "drain", "acquire",
                                          "release", "transfer", "get",     "put",   "delete"};
static_assert(std::size(kFunctionNames) == kWellKnownFunctions);

/// Whether both are lists of [f key value], and the second at most fills in values that are null.
bool RepeatsTransaction(const ValueTable& values, ValueId input, ValueId output) {
  if (!values.IsList(input) || !values.IsList(output)) return false;
  const auto asked = values.Elements(input), done = values.Elements(output);
  if (asked.size() != done.size()) return false;
  ValueId difference = 0;  // no branch could predict which are reads
  for (size_t i = 0; i < asked.size(); ++i) {
    if (!values.IsList(asked[i]) || !values.IsList(done[i])) return false;
    const auto a = values.Elements(asked[i]), b = values.Elements(done[i]);
    if (a.size() != 3 || b.size() != 3) return false;
    difference |= (a[0] ^ b[0]) | (a[1] ^ b[1]) | std::min(a[2], a[2] ^ b[2]);
  }
  return difference == 0;
}

bool IsChangedUpdate(const ValueTable& values, const Operation& op) {
  constexpr unsigned kUpdates = 1 << kWrite | 1 << kPut | 1 << kCas | 1 << kAdd | 1 << kAppend |
                                1 << kEnqueue | 1 << kTransfer | 1 << kTxn;
  const unsigned update = kUpdates >> std::min<unsigned>(op.function, kWellKnownFunctions) & 1;
  if (update * (op.input ^ op.output) == 0) return false;
  if (op.output == kNull || op.output == kNoValue) return false;
  return op.function != kTxn || !RepeatsTransaction(values, op.input, op.output);
}

}  // namespace

const char* EventTypeName(EventType type) {
  constexpr const char* kNames[] = {"invoke", "ok", "fail", "info"};
  return kNames[static_cast<size_t>(type)];
}

const char* OutcomeName(Outcome outcome) {
  constexpr const char* kNames[] = {"ok", "fail", "info"};
  return kNames[static_cast<size_t>(outcome)];
}

HistoryBuilder::HistoryBuilder() {
  history_.functions_.assign(std::begin(kFunctionNames), std::end(kFunctionNames));
  mismatch_ = history_.values_.String("mismatch");
}

void HistoryBuilder::Reserve(size_t events) {
  const size_t operations = events / 2 + 1;
  history_.operations_.reserve(operations);
  history_.times_.reserve(operations);
  history_.nodes_.reserve(operations);
  history_.errors_.reserve(operations);
}

std::optional<FunctionId> HistoryBuilder::FindFunction(std::string_view name) const {
  const auto known = history_.functions_.begin() + kWellKnownFunctions;
  const auto it = std::find(history_.functions_.begin(), known, name);
  if (it != known) return static_cast<FunctionId>(it - history_.functions_.begin());
  const auto other = other_functions_.find(name);
  if (other == other_functions_.end()) return std::nullopt;
  return other->second;
}

FunctionId HistoryBuilder::Function(std::string_view name) {
  if (const auto known = FindFunction(name)) return *known;
  auto& names = history_.functions_;
  CHECK(names.size() < UINT16_MAX) << "a history has at most 65,535 function names";
  names.emplace_back(name);
  const auto number = static_cast<FunctionId>(names.size() - 1);
  other_functions_.emplace(name, number);
  return number;
}

inline KeyId HistoryBuilder::Key(ValueId value) {
  if (value == kNoValue || value == kNull) return kNoKey;
  const bool known = value < key_of_value_.size() && key_of_value_[value] != kNoKey;
  return known ? key_of_value_[value] : NewKey(value);
}

KeyId HistoryBuilder::NewKey(ValueId value) {
  if (value >= key_of_value_.size()) {
    key_of_value_.resize(std::max<size_t>(value + 1, key_of_value_.size() * 2), kNoKey);
  }
  history_.keys_.push_back(value);
  return key_of_value_[value] = static_cast<KeyId>(history_.keys_.size() - 1);
}

uint16_t HistoryBuilder::NodeOf(ValueId name) {
  if (name == kNull) return 0;
  if (name >= node_of_value_.size()) node_of_value_.resize(name + 1, 0);
  uint16_t& node = node_of_value_[name];
  if (node == 0) {
    // If there are more names than numbers, the remaining names share the last number. No cluster
    // has so many nodes.
    if (history_.node_names_.size() == UINT16_MAX) return UINT16_MAX - 1;
    node = static_cast<uint16_t>(history_.node_names_.size());
    const bool text = values().kind(name) == ValueKind::kString;
    history_.node_names_.push_back(text ? std::string(values().AsText(name))
                                        : values().ToText(name));
  }
  return node;
}

std::optional<std::string> HistoryBuilder::Add(const RawEvent& event) {
  CHECK(history_.event_count_ < kNever - 1) << "a history holds at most 2^32 - 2 events";
  if (event.process == kNemesis) {
    history_.faults_.push_back(
        {history_.event_count_, event.time, event.type, event.function, event.value});
  } else {
    uint32_t& open = open_.try_emplace(event.process, kClosed).first->second;
    if (!(event.type == EventType::kInvoke ? Invoke(event, open) : Complete(event, open))) {
      return WhyImpossible(event, open);
    }
  }
  ++history_.event_count_;
  return std::nullopt;
}

std::string HistoryBuilder::WhyImpossible(const RawEvent& event, uint32_t open) const {
  const auto name = [&](FunctionId f) { return VisibleText(Shortened(history_.functions_[f])); };
  const bool unnamed = event.process < 0 && !history_.process_names_.contains(event.process);
  const std::string who =
      unnamed ? "a process without a number" : "process " + history_.ProcessName(event.process);
  if (event.type == EventType::kInvoke) {
    return who + " invokes " + name(event.function) + " while its " + history_.Describe(open) +
           " is still open: a process does one thing at a time";
  }
  if (open == kClosed) {
    return std::string(EventTypeName(event.type)) + " without an invocation: " + who +
           " has no open operation";
  }
  const Operation& op = history_.operations_[open];
  if (event.has_function && event.function != op.function) {
    return who + " completes " + name(event.function) + " but had invoked " + name(op.function);
  }
  return who + " completes an operation on key " + history_.values_.ToShortText(event.key) +
         " but had invoked one on " +
         (op.key == kNoKey ? "no key" : history_.values_.ToShortText(history_.keys_[op.key]));
}

[[gnu::always_inline]] inline bool HistoryBuilder::Invoke(const RawEvent& event, uint32_t& open) {
  if (open != kClosed) return false;
  history_.irregularities_.early_call |= event.time < latest_return_ && event.time != kNoTime;
  latest_call_ = std::max(latest_call_, event.time);
  open = static_cast<uint32_t>(history_.operations_.size());
  history_.operations_.push_back(
      {event.process, event.function, Outcome::kInfo, false, false, false, Key(event.key),
       event.value == kNoValue ? kNull : event.value, kNoValue, history_.event_count_, kNever});
  history_.times_.push_back({event.time, kNoTime});
  history_.nodes_.push_back(event.node == kNoValue ? 0 : NodeOf(event.node));
  history_.errors_.push_back(kNoValue);
  return true;
}

[[gnu::always_inline]] inline bool HistoryBuilder::Complete(const RawEvent& event, uint32_t& open) {
  if (open == kClosed) return false;
  Operation& op = history_.operations_[open];
  if (event.has_function && event.function != op.function) return false;
  if (const KeyId key = Key(event.key); key != kNoKey && key != op.key) return false;
  const uint32_t index = std::exchange(open, kClosed);
  op.output = event.value;
  op.final = event.final;
  history_.times_[index].ret = event.time;
  history_.errors_[index] = event.error;
  if (event.node != kNoValue && event.node != kNull) history_.nodes_[index] = NodeOf(event.node);
  switch (event.type) {
    case EventType::kOk: op.outcome = Outcome::kOk; break;
    case EventType::kFail: op.outcome = Outcome::kFail; break;
    default: return true;  // info: may take effect at any later time, so ret stays kNever
  }
  op.ret = history_.event_count_;
  history_.irregularities_.early_return |= event.time < latest_call_ && event.time != kNoTime;
  latest_return_ = std::max(latest_return_, event.time);
  if (op.outcome == Outcome::kFail) {
    const auto parts = values().IsList(event.error) ? values().Elements(event.error)
                                                    : std::span<const ValueId>(&event.error, 1);
    op.mismatch = !parts.empty() && parts[0] == mismatch_;
    if (event.observed != kNoValue) {
      op.has_observed = true;
      op.output = event.observed;
    }
  } else if (IsChangedUpdate(values(), op)) {
    history_.irregularities_.changed.push_back(index);
  }
  return true;
}

History HistoryBuilder::Finish() {
  History done = std::move(history_);
  *this = HistoryBuilder();
  done.ForgetCourse();
  // If no process had a number, people should read "process 0" and not "process -2".
  auto& operations = done.operations_;
  if (std::all_of(operations.begin(), operations.end(),
                  [](const Operation& op) { return op.process < kNemesis; })) {
    for (Operation& op : operations) op.process = kNemesis - 1 - op.process;
    for (auto& [process, name] : std::exchange(done.process_names_, {})) {
      done.process_names_[kNemesis - 1 - process] = std::move(name);
    }
  }
  return done;
}

std::string History::ProcessName(int32_t process) const {
  const auto named = process_names_.find(process);
  if (named == process_names_.end()) return std::to_string(process);
  return VisibleText(Shortened(named->second));
}

Json History::ProcessJson(int32_t process) const {
  const auto named = process_names_.find(process);
  if (named == process_names_.end()) return process;
  const Json number = TryParseJson(named->second);
  return number.is_number_integer() ? number : Json(named->second);
}

std::string History::OriginOf(size_t operation) const {
  if (operation >= origins_.size()) return "";
  const Origin& origin = origins_[operation];
  if (origin.record != 0) return "record " + std::to_string(origin.record);
  const std::string file = origin.file == 0 ? "line " : VisibleText(files_[origin.file - 1]) + ":";
  return file + std::to_string(origin.line);
}

size_t History::MemoryUse() const {
  return values_.MemoryUse() + operations_.size() * sizeof(Operation) +
         times_.size() * sizeof(Times) + nodes_.size() * sizeof(uint16_t) +
         errors_.size() * sizeof(ValueId) + faults_.size() * sizeof(FaultEvent) +
         keys_.size() * sizeof(ValueId);
}

std::string History::Describe(size_t operation) const {
  const Operation& op = operations_[operation];
  std::string text = VisibleText(Shortened(functions_[op.function]));
  if (op.key != kNoKey) text += " " + values_.ToShortText(keys_[op.key]);
  const bool pair =
      op.function == kCas && values_.IsList(op.input) && values_.Elements(op.input).size() == 2;
  // A read of several keys returns them together with their values.
  const bool repeated = op.function == kRead && op.outcome == Outcome::kOk &&
                        op.output != kNoValue && values_.IsList(op.input) &&
                        values_.IsList(op.output) &&
                        values_.Elements(op.input).size() == values_.Elements(op.output).size();
  if (pair) {
    const auto parts = values_.Elements(op.input);
    text += " " + values_.ToShortText(parts[0]) + "→" + values_.ToShortText(parts[1]);
  } else if (op.input != kNull && op.function != kTxn && !repeated) {
    text += " " + values_.ToShortText(op.input);
  }
  if (op.function == kTxn) {
    const bool seen = op.outcome == Outcome::kOk && op.output != kNoValue && op.output != kNull;
    text += " " + values_.ToShortText(seen ? op.output : op.input);
  } else if (op.outcome == Outcome::kOk && op.output != kNoValue &&
             ((op.output != op.input && op.output != kNull) || op.function == kRead ||
              op.function == kGet)) {
    text += " = " + values_.ToShortText(op.output);
  }
  if (op.mismatch) text += " (mismatch)";
  if (op.has_observed) text += " (saw " + values_.ToShortText(op.output) + ")";
  if (op.outcome == Outcome::kFail && !op.mismatch && !op.has_observed) text += " (failed)";
  if (op.outcome == Outcome::kInfo) text += " (unknown outcome)";
  if (operation < origins_.size()) text += " [" + OriginOf(operation) + "]";
  return text;
}

}  // namespace cleave
