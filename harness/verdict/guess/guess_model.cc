// Guesses the model of a history. Most functions belong to one model. Where several models share a
// function, the other functions and the values decide: whether transactions append or write, and
// whether a read after adds returns a list or a number.
#include "harness/verdict/guess/guess_model.h"

#include <algorithm>

#include "checkers/checker.h"
#include "checkers/function_named.h"
#include "checkers/shapes/forms.h"
#include "harness/history/reading/event_fields.h"
#include "harness/history/reading/versioned_values.h"

namespace cleave {
namespace {

struct Hints {
  bool seen[kWellKnownFunctions] = {};
  bool reads_number = false, reads_map = false, reads_list = false;
  bool adds_again = false;               // the same number, twice in a row
  bool appends = false, writes = false;  // in transactions
  bool sends = false;                    // in transactions
  bool writes_many = false;              // a `write` of several keys, or ["write",k,v] in a txn
  bool reads_subkeys = false;            // a read of k returns [k, [subkey…]]
  bool reads_stamps = false;             // a read returns [{"val","sts"}…]
  bool names_owners = false;             // an acquire has {"owner": "red"}
  bool names_tokens = false;             // an acquire returns {"fence": 7}
  bool reads_many = false;               // a read of several keys: [["r",k,null],…]
  bool revisions = false;                // a put, get or delete of {"key"} returns {"revision"}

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
    hints->sends = hints->sends || values.AsText(f) == "send";
    hints->writes = hints->writes || values.AsText(f) == "w";
    hints->writes_many = hints->writes_many || values.AsText(f) == "write";
  }
}

void LookIntoAnswer(const ValueTable& values, const Operation& op, Hints* hints) {
  if (op.function == kAcquire && values.kind(op.output) == ValueKind::kMap) {
    for (const ValueId value : {op.input, op.output}) {
      hints->names_owners |= FieldOf(values, value, CheckOptions().owner_field) != kNoValue;
    }
    hints->names_tokens = hints->names_tokens || FencingToken(values, op.output) != kNoValue;
  }
  if ((op.function == kGet || op.function == kPut || op.function == kDelete) &&
      op.output != op.input && values.kind(op.input) == ValueKind::kMap) {
    hints->revisions = hints->revisions || (FieldOf(values, op.input, "key") != kNoValue &&
                                            FieldOf(values, op.output, "revision") != kNoValue);
  }
  if (op.function != kRead || !values.IsList(op.output)) return;
  const auto parts = values.Elements(op.output);
  if (parts.empty()) return;
  hints->reads_stamps = hints->reads_stamps || FieldOf(values, parts[0], "sts") != kNoValue;
  if (parts.size() != 2 || op.input == kNull || parts[0] != op.input) return;
  // The subkeys of 7 are named "7_0", "7_1" and so on.
  const auto is_subkey = [&](ValueId part) {
    return part == kNull || WordOf(values, part).starts_with(values.ToText(op.input) + "_");
  };
  if (values.IsList(parts[1]) && std::ranges::all_of(values.Elements(parts[1]), is_subkey)) {
    hints->reads_subkeys = hints->reads_subkeys || !values.Elements(parts[1]).empty();
  }
}

Hints HintsOf(const History& history) {
  Hints hints;
  const ValueTable& values = history.values();
  ValueId last_add = kNoValue;
  for (const Operation& op : history.operations()) {
    if (op.function >= kWellKnownFunctions) continue;
    hints.seen[op.function] = true;
    if (op.function == kTxn && (hints.appends || hints.sends)) continue;  // It can add nothing.
    if (op.function == kAdd) {
      hints.adds_again = hints.adds_again || (op.input == last_add && values.IsInt(op.input));
      last_add = op.input;
    }
    if (!hints.appends && IsTransaction(values, op)) {
      LookIntoTransaction(values, op.input, &hints);
      const bool many =
          op.function == kWrite && values.IsList(op.input) && values.Elements(op.input).size() > 1;
      hints.writes_many = hints.writes_many || many;
    }
    if (op.outcome == Outcome::kOk && op.output != kNoValue) LookIntoAnswer(values, op, &hints);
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
  if (hints.revisions) return "mvcc";
  if (hints.sends) return "log";
  if (hints.appends) return "append";
  if (hints.seen[kTxn] && hints.writes) return "rw-register";
  if (hints.writes_many) return "multi-register";
  if (hints.seen[kTxn]) return "append";
  if (hints.reads_many) return "long-fork";
  if (hints.seen[kTransfer]) return "bank";
  if (hints.seen[kAppend]) return hints.seen[kRead] ? "list" : "kv-append";
  if (hints.seen[kDequeue] && hints.seen[kAcquire]) return "jobs";
  if (hints.seen[kDrain]) return "total-queue";
  if (hints.Any({kEnqueue, kDequeue})) return "queue";
  if (hints.names_owners) return "lock";
  if (hints.Any({kAcquire, kRelease})) return hints.names_tokens ? "fenced-mutex" : "mutex";
  if (hints.reads_subkeys && hints.seen[kWrite]) return "sequential";
  if (hints.reads_stamps && hints.seen[kAdd]) return "monotonic";
  if (hints.Any({kWrite, kCas, kPut})) return "linearizable";
  if (hints.reads_number && hints.seen[kAdd]) return "counter";
  if (hints.seen[kAdd]) return hints.adds_again && !hints.reads_list ? "counter" : "set";
  if (hints.seen[kRead] && hints.reads_map) return "bank";
  return hints.Any({kRead, kGet}) ? "linearizable" : "";
}

/// Functions that are not well known and belong to one model.
constexpr std::pair<const char*, const char*> kTellingFunctions[] = {{"scan", "migration"},
                                                                     {"broadcast", "eventual-set"},
                                                                     {"watch", "mvcc"},
                                                                     {"transact", "mvcc"},
                                                                     {"send", "log"},
                                                                     {"poll", "log"},
                                                                     {"etcd", "etcd"},
                                                                     {"read-init", "causal"},
                                                                     {"generate", "unique-ids"},
                                                                     {"sql", "sql"}};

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
  if (LooksVersioned(history)) return "versioned-register";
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
    if (pair[0] == kNull) return false;  // an open version, not a key
    const bool versioned = IsPair(values, pair[1]) && values.Elements(pair[1])[0] == kNull &&
                           values.Elements(pair[1])[1] == kNull;
    const bool asks =
        (read && (pair[1] == kNull || versioned)) || HasMicroOperations(values, pair[1]);
    reads_key = reads_key || (asks && !values.IsList(pair[0]));
  }
  return reads_key;
}

}  // namespace cleave
