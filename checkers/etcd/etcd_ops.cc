// See etcd_ops.h. The shapes are those of tests/robustness/model in etcd's repository. A field that
// is missing is empty. A request with a field that is not listed here is not understood.
#include "checkers/etcd/etcd_ops.h"

#include <algorithm>
#include <stdexcept>

#include "checkers/by_key.h"
#include "checkers/shapes/forms.h"

namespace cleave {
namespace {

struct EtcdNotUnderstood {
  std::string what;
};

class EtcdParser {
 public:
  explicit EtcdParser(const ValueTable& values) : values_(values) {}

  /// Returns false for a request that says nothing about keys.
  bool Request(ValueId input, EtcdOp* op) const {
    const std::string_view type = Text(input, "Type");
    const auto body = [&](const char* name, std::initializer_list<std::string_view> fields) {
      Only(input, {"Type", name});
      Only(Field(input, name), fields);
      return Field(input, name);
    };
    if (type == "range") {
      const ValueId range = body("Range", {"Start", "End", "Limit", "Revision"});
      op->then = {Range(range)};
      op->at = Number(range, "Revision");
    } else if (type == "txn") {
      Transaction(body("Txn", {"Conditions", "OperationsOnSuccess", "OperationsOnFailure"}), op);
    } else if (type == "leaseGrant") {
      body("LeaseGrant", {"LeaseID"});
      op->name = "grant of a lease";
    } else if (type == "leaseRevoke") {
      op->kind = EtcdOp::Kind::kRevoke;
      op->name = "revocation of a lease";
      op->lease = Number(body("LeaseRevoke", {"LeaseID"}), "LeaseID");
    } else if (type == "compact") {
      op->kind = EtcdOp::Kind::kCompact;
      op->name = "compaction";
      op->at = Number(body("Compact", {"Revision"}), "Revision");
    } else if (type != "defragment") {
      throw EtcdNotUnderstood{"the request " + EtcdText(type)};
    }
    if (op->then.size() == 1 && op->conditions.empty()) {
      constexpr const char* kNames[] = {"read", "put", "delete"};
      op->name = kNames[static_cast<size_t>(op->then[0].kind)];
    }
    return type != "defragment";
  }

  void Response(ValueId input, ValueId output, EtcdOp* op) const {
    if (op->kind == EtcdOp::Kind::kCompact) return;  // its revision is not linearizable
    op->revision = Number(output, "Revision");
    if (op->revision == 0) throw EtcdNotUnderstood{"a response without a Revision"};
    if (Text(input, "Type") == "range") {
      op->results = {Result(Field(output, "Range"))};
      return;
    }
    const ValueId txn = Field(output, "Txn");
    Only(txn, {"Failure", "Results"});
    const ValueId failure = Field(txn, "Failure");
    if (failure != kNoValue && values_.kind(failure) != ValueKind::kTrue) Wrong("Failure", failure);
    op->succeeded = failure == kNoValue;
    for (const ValueId result : List(txn, "Results")) op->results.push_back(Result(result));
    if (op->results.size() != op->steps().size()) {
      throw EtcdNotUnderstood{"a response without one result for each operation"};
    }
    for (size_t i = 0; i < op->results.size(); ++i) {
      const EtcdStep::Kind kind = op->steps()[i].kind;
      op->writes |= kind == EtcdStep::Kind::kPut ||
                    (kind == EtcdStep::Kind::kDelete && op->results[i].deleted > 0);
    }
  }

  /// Returns false if the operation is not the response of a watch.
  bool Watched(const Operation& op, uint32_t operation, EtcdOps* found) const {
    if (Text(op.input, "Type") != "watch") return false;
    const ValueId request = Field(op.input, "Watch");
    Only(request, {"Key", "Revision", "WithPrefix", "WithProgressNotify", "WithPrevKV"});
    EtcdWatch watch = {Text(request, "Key"), "", Number(request, "Revision")};
    if (Field(request, "WithPrefix") != kNoValue) {
      watch.end = watch.key.substr(0, watch.key.find_last_not_of('\xff') + 1);
      if (watch.end.empty()) watch.end = "\xff";  // which becomes "\0", the end of all keys
      ++watch.end.back();
    }
    EtcdWatch::Response response = {operation};
    if (Field(op.output, "IsProgressNotify") != kNoValue) {
      response.progress = Number(op.output, "Revision");
    }
    for (const ValueId id : List(op.output, "Events")) response.events.push_back(Event(id));
    const auto known = found->watches.emplace(Text(op.input, "ID"), std::move(watch)).first;
    known->second.responses.push_back(std::move(response));
    return true;
  }

 private:
  EtcdEvent Event(ValueId id) const {
    Only(id, {"Type", "Key", "Value", "Revision", "IsCreate", "PrevValue"});
    const std::string_view type = Text(id, "Type"), key = Text(id, "Key");
    if (type != "put-operation" && type != "delete-operation") Wrong("the event", id);
    EtcdEvent event = {{key, Value(id), Number(id, "Revision")},
                       type == "delete-operation",
                       Field(id, "IsCreate") != kNoValue};
    if (const ValueId old = Field(id, "PrevValue"); old != kNoValue) {
      event.previous = {key, Value(old), Number(old, "ModRevision"), Number(old, "Version")};
    }
    if (event.entry.revision == 0 || (event.previous && event.previous->revision == 0)) {
      Wrong("the event", id);
    }
    return event;
  }

  [[noreturn]] void Wrong(std::string_view name, ValueId value) const {
    throw EtcdNotUnderstood{std::string(name) + " " + values_.ToShortText(value)};
  }
  ValueId Field(ValueId map, std::string_view name) const {
    if (map == kNoValue) return kNoValue;
    if (values_.kind(map) != ValueKind::kMap) Wrong("the value", map);
    return FieldOf(values_, map, name);
  }
  void Only(ValueId map, std::initializer_list<std::string_view> names) const {
    if (map == kNoValue) return;
    if (values_.kind(map) != ValueKind::kMap) Wrong("the value", map);
    for (size_t i = 0; i < values_.Elements(map).size(); i += 2) {
      const ValueId name = values_.Elements(map)[i];
      if (std::ranges::count(names, WordOf(values_, name)) == 0) Wrong("the field", name);
    }
  }
  std::string_view Text(ValueId map, std::string_view name) const {
    const ValueId value = Field(map, name);
    if (value != kNoValue && values_.kind(value) != ValueKind::kString) Wrong(name, value);
    return value == kNoValue ? "" : values_.AsText(value);
  }
  int64_t Number(ValueId map, std::string_view name) const {
    const ValueId value = Field(map, name);
    if (value == kNoValue) return 0;
    if (!values_.IsInt(value)) Wrong(name, value);
    const int64_t number = values_.AsInt(value);
    if (name != "LeaseID" && (number < 0 || number == INT64_MAX)) Wrong(name, value);
    return number;
  }
  std::span<const ValueId> List(ValueId map, std::string_view name) const {
    const ValueId value = Field(map, name);
    if (value != kNoValue && !values_.IsList(value)) Wrong(name, value);
    return value == kNoValue ? std::span<const ValueId>() : values_.Elements(value);
  }

  /// The tests hash a value of 20 bytes or more with FNV-1a, except in the puts of transactions.
  EtcdValue Value(ValueId holder) const {
    const ValueId value = Field(holder, "Value");
    Only(value, {"Value", "Hash"});
    const std::string_view text = Text(value, "Value");
    if (text.size() < 20) return {text, Number(value, "Hash")};
    uint32_t hash = 2166136261U;
    for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * 16777619U;
    return {"", hash};
  }

  EtcdStep Range(ValueId range) const {
    return {EtcdStep::Kind::kRange, Text(range, "Start"), Text(range, "End"),
            Number(range, "Limit")};
  }

  EtcdStep Step(ValueId step) const {
    const std::string_view type = Text(step, "Type");
    if (type == "range-operation") {
      Only(step, {"Type", "Range"});
      Only(Field(step, "Range"), {"Start", "End", "Limit"});
      return Range(Field(step, "Range"));
    }
    const bool put = type == "put-operation";
    if (!put && type != "delete-operation") {
      throw EtcdNotUnderstood{"the operation " + EtcdText(type)};
    }
    Only(step, {"Type", put ? "Put" : "Delete"});
    const ValueId body = Field(step, put ? "Put" : "Delete");
    Only(body, {"Key", "Value", "LeaseID"});
    return {.kind = put ? EtcdStep::Kind::kPut : EtcdStep::Kind::kDelete,
            .key = Text(body, "Key"),
            .lease = Number(body, "LeaseID"),
            .value = Value(body)};
  }

  /// etcd refuses a transaction that puts a key and changes it once more.
  std::vector<EtcdStep> Branch(ValueId txn, std::string_view name) const {
    std::vector<EtcdStep> steps;
    for (const ValueId id : List(txn, name)) {
      const EtcdStep step = Step(id);
      for (const EtcdStep& other : steps) {
        if (other.key != step.key || std::min(other.kind, step.kind) != EtcdStep::Kind::kPut)
          continue;
        throw EtcdNotUnderstood{"a transaction that changes " + EtcdText(step.key) + " twice"};
      }
      steps.push_back(step);
    }
    return steps;
  }

  void Transaction(ValueId txn, EtcdOp* op) const {
    for (const ValueId condition : List(txn, "Conditions")) {
      Only(condition, {"Key", "ExpectedRevision", "ExpectedVersion"});
      op->conditions.push_back({Text(condition, "Key"), Number(condition, "ExpectedRevision"),
                                Number(condition, "ExpectedVersion")});
    }
    op->then = Branch(txn, "OperationsOnSuccess");
    op->otherwise = Branch(txn, "OperationsOnFailure");
  }

  EtcdResult Result(ValueId id) const {
    Only(id, {"KVs", "Count", "Deleted"});
    EtcdResult result{{}, Number(id, "Count"), Number(id, "Deleted")};
    for (const ValueId entry : List(id, "KVs")) {
      Only(entry, {"Key", "Value", "ModRevision", "Version"});
      result.entries.push_back({Text(entry, "Key"), Value(entry), Number(entry, "ModRevision"),
                                Number(entry, "Version")});
    }
    return result;
  }

  const ValueTable& values_;
};

bool MayChangeEtcd(const EtcdOp& op) {
  const auto changes = [](const EtcdStep& step) { return step.kind != EtcdStep::Kind::kRange; };
  return op.kind == EtcdOp::Kind::kRevoke || std::ranges::any_of(op.then, changes) ||
         std::ranges::any_of(op.otherwise, changes);
}

}  // namespace

EtcdOps ExtractEtcdOps(const History& history) {
  EtcdOps found;
  const EtcdParser parser(history.values());
  for (uint32_t i = 0; i < history.operations().size(); ++i) {
    const Operation& recorded = history.operations()[i];
    if (history.FunctionName(recorded.function) != "etcd") UnknownFunction(history, i, "etcd");
    if (recorded.outcome == Outcome::kFail) continue;
    EtcdOp op{.operation = i, .call = recorded.call, .ret = recorded.ret};
    try {
      if (parser.Watched(recorded, i, &found) || !parser.Request(recorded.input, &op)) continue;
      if (op.ok()) parser.Response(recorded.input, recorded.output, &op);
      if (op.ok() || MayChangeEtcd(op)) found.ops.push_back(std::move(op));
    } catch (const EtcdNotUnderstood& problem) {
      if (!found.unread.empty()) continue;
      found.unread = "this model cannot read " + problem.what + " of event " +
                     std::to_string(recorded.call) +
                     (history.has_origins() ? " (" + history.OriginOf(i) + ")" : "");
    }
  }
  return found;
}

std::string EtcdPlace(const History& history, const EtcdOp& op) {
  return history.has_origins() ? history.OriginOf(op.operation)
                               : "event " + std::to_string(op.call);
}

std::string EtcdName(const History& history, const EtcdOp& op) {
  return std::string("the ") + op.name + " (" + EtcdPlace(history, op) + ")";
}

std::string EtcdText(std::string_view text) { return Shortened(DumpJson(std::string(text))); }

std::string EtcdText(const EtcdValue& value) {
  return value.hash == 0 ? EtcdText(value.text) : "hash " + std::to_string(value.hash);
}

}  // namespace cleave
