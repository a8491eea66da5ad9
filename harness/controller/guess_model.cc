// Guesses the model of a history. Most functions belong to one model. Where several models share a
// function, the other functions and the values decide: whether transactions append or write, and
// whether a read after adds returns a list or a number.
#include "harness/controller/guess_model.h"

#include <algorithm>

#include "checkers/checker.h"
#include "checkers/function_named.h"
#include "harness/history/event_fields.h"

namespace cleave {
namespace {

struct Hints {
  bool seen[kWellKnownFunctions] = {};
  bool reads_number = false, reads_map = false, reads_list = false;
  bool adds_again = false;               // the same number, twice in a row
  bool appends = false, writes = false;  // in transactions
  bool reads_many = false;               // a read of several keys: [["r",k,null],…]

  bool Any(std::initializer_list<WellKnownFunction> functions) const {
    return std::any_of(functions.begin(), functions.end(), [&](auto f) { return seen[f]; });
  }
};

void LookIntoTransaction(const ValueTable& values, ValueId value, Hints* hints) {
  if (!values.IsList(value)) return;
  for (const ValueId part : values.Elements(value)) {
    if (!values.IsList(part) || values.Elements(part).empty()) continue;
    const ValueId f = values.Elements(part)[0];
    if (values.kind(f) != ValueKind::kString) continue;
    hints->appends = hints->appends || values.AsText(f) == "append";
    hints->writes = hints->writes || values.AsText(f) == "w";
  }
}

Hints HintsOf(const History& history) {
  Hints hints;
  const ValueTable& values = history.values();
  ValueId last_add = kNoValue;
  for (const Operation& op : history.operations()) {
    if (op.function >= kWellKnownFunctions) continue;
    hints.seen[op.function] = true;
    if (op.function == kAdd) {
      hints.adds_again = hints.adds_again || (op.input == last_add && values.IsInt(op.input));
      last_add = op.input;
    }
    if (op.function == kTxn && !hints.appends) LookIntoTransaction(values, op.input, &hints);
    if (op.function == kRead && values.IsList(op.input) && !values.Elements(op.input).empty()) {
      hints.reads_many = hints.reads_many || LooksLikeTransaction(values, op.input);
    }
    if (op.function == kRead && op.outcome == Outcome::kOk && op.output != kNoValue) {
      hints.reads_number = hints.reads_number || values.IsInt(op.output);
      hints.reads_map = hints.reads_map || values.kind(op.output) == ValueKind::kMap;
      hints.reads_list = hints.reads_list || values.IsList(op.output);
    }
  }
  return hints;
}

const char* Guess(const Hints& hints) {
  if (hints.seen[kTxn]) return hints.writes && !hints.appends ? "rw-register" : "append";
  if (hints.reads_many) return "long-fork";
  if (hints.seen[kTransfer]) return "bank";
  if (hints.seen[kAppend]) return hints.seen[kRead] ? "list" : "kv-append";
  if (hints.seen[kDrain]) return "total-queue";
  if (hints.Any({kEnqueue, kDequeue})) return "queue";
  if (hints.Any({kAcquire, kRelease})) return "mutex";
  if (hints.Any({kWrite, kCas, kPut})) return "linearizable";
  if (hints.reads_number && hints.seen[kAdd]) return "counter";
  if (hints.seen[kAdd]) return hints.adds_again && !hints.reads_list ? "counter" : "set";
  if (hints.seen[kRead] && hints.reads_map) return "bank";
  return hints.Any({kRead, kGet}) ? "linearizable" : "";
}

/// Functions that are not well known and belong to one model.
constexpr std::pair<const char*, const char*> kTellingFunctions[] = {{"scan", "migration"},
                                                                     {"broadcast", "eventual-set"},
                                                                     {"send", "log"},
                                                                     {"poll", "log"},
                                                                     {"generate", "unique-ids"}};

/// The names of a history's functions also have those of the nemesis, which do not count.
bool ClientsCall(const History& history, const char* name) {
  const FunctionId f = FunctionNamed(history, name);
  return f != kNoFunction && std::ranges::count(history.operations(), f, &Operation::function) > 0;
}

bool IsPair(const ValueTable& values, ValueId value) {
  return values.IsList(value) && values.Elements(value).size() == 2;
}

}  // namespace

std::string GuessModel(const History& history) {
  for (const auto& [function, model] : kTellingFunctions) {
    if (ClientsCall(history, function)) return model;
  }
  const std::string model = Guess(HintsOf(history));
  return FindChecker(model) == nullptr ? "" : model;
}

bool LooksIndependent(const History& history) {
  const ValueTable& values = history.values();
  bool reads_key = false;
  for (const Operation& op : history.operations()) {
    const bool answered = op.outcome == Outcome::kOk && op.output != kNoValue;
    if (op.key != kNoKey || !IsPair(values, op.input)) return false;
    if (answered && !IsPair(values, op.output)) return false;
    const auto pair = values.Elements(op.input);
    const bool read = op.function == kRead || op.function == kGet;
    reads_key = reads_key || (read && !values.IsList(pair[0]) && pair[1] == kNull);
  }
  return reads_key;
}

}  // namespace cleave
