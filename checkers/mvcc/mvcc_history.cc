// See mvcc_history.h.
#include "checkers/mvcc/mvcc_history.h"

#include <algorithm>
#include <map>
#include <stdexcept>

#include "checkers/shapes/forms.h"
#include "checkers/words.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

class MvccReader {
  using Kind = MvccStep::Kind;

 public:
  explicit MvccReader(const History& history) : history_(history), values_(history.values()) {}

  MvccHistory Read() {
    for (; at_ < history_.operations().size(); ++at_) {
      const Operation& op = history_.operations()[at_];
      const std::string& f = history_.FunctionName(op.function);
      if (f == "watch") {
        Watch(op);
      } else if (f == "poll") {
        Poll(op);
      } else {
        read_.requests.push_back(Request(f, op));
      }
    }
    return std::move(read_);
  }

 private:
  [[noreturn]] void Wrong(ValueId value, const std::string& expected) const {
    const Operation& op = history_.operations()[at_];
    throw std::invalid_argument("this model cannot read the value " + values_.ToShortText(value) +
                                " of " + ProcessOf(history_, op) +
                                history_.FunctionName(op.function) + AtEvent(op.call) +
                                "; it expects " + expected);
  }
  ValueId Field(ValueId map, std::string_view name) const { return FieldOf(values_, map, name); }
  /// A field that is passed over might change the meaning of the others.
  void Only(ValueId map, std::initializer_list<std::string_view> names) const {
    bool known = map != kNoValue && values_.kind(map) == ValueKind::kMap;
    for (size_t i = 0; known && i < values_.Elements(map).size(); i += 2) {
      known = std::ranges::count(names, WordOf(values_, values_.Elements(map)[i])) > 0;
    }
    if (!known) Wrong(map, "a map of " + Listed({names.begin(), names.end()}, " and "));
  }
  ValueId Needed(ValueId map, std::string_view name) const {
    if (Field(map, name) == kNoValue) Wrong(map, "the field " + std::string(name));
    return Field(map, name);
  }
  int64_t Number(ValueId map, std::string_view name) const {
    constexpr int64_t kLargest = int64_t{1} << 62;  // so that sums do not overflow
    const ValueId value = Field(map, name);
    if (value == kNoValue) return 0;
    if (!values_.IsInt(value) || values_.AsInt(value) < 0 || values_.AsInt(value) > kLargest) {
      Wrong(value, "a whole number from 0 as " + std::string(name));
    }
    return values_.AsInt(value);
  }
  int64_t Positive(ValueId map, std::string_view name) const {
    if (Number(map, name) == 0) Wrong(map, "a whole number from 1 as " + std::string(name));
    return Number(map, name);
  }
  bool Flag(ValueId map, std::string_view name) const {
    const ValueId value = Field(map, name);
    if (value == kNoValue || values_.kind(value) == ValueKind::kFalse) return false;
    if (values_.kind(value) != ValueKind::kTrue) Wrong(value, "true or false");
    return true;
  }
  std::string_view Key(ValueId map, std::string_view name = "key") const {
    const ValueId value = Needed(map, name);
    if (WordOf(values_, value).empty()) Wrong(value, "a string as " + std::string(name));
    return values_.AsText(value);
  }
  std::span<const ValueId> List(ValueId map, std::string_view name) const {
    const ValueId value = Field(map, name);
    if (value == kNoValue) return {};
    if (!values_.IsList(value)) Wrong(value, "a list as " + std::string(name));
    return values_.Elements(value);
  }
  MvccRange Range(ValueId map) const {
    return {Key(map), Field(map, "end") == kNoValue ? std::string_view() : Key(map, "end")};
  }

  MvccEntry Entry(ValueId map, bool event = false) const {
    Only(map, {"key", "value", "mod", "create", "version", "lease", "deleted", "prev"});
    if (event && Flag(map, "deleted")) return {Key(map), kNoValue, Positive(map, "mod")};
    return {Key(map),
            Needed(map, "value"),
            Positive(map, "mod"),
            Number(map, "create"),
            Number(map, "version"),
            Number(map, "lease")};
  }

  MvccStep Step(std::string_view f, ValueId map) const {
    if (f == "put") {
      Only(map, {"key", "value", "lease"});
      return {Kind::kPut, Range(map), Needed(map, "value"), Number(map, "lease")};
    }
    if (f == "delete") {
      Only(map, {"key", "end"});
      return {Kind::kDelete, Range(map)};
    }
    Only(map, {"key", "end", "limit", "at", "local"});
    return {.range = Range(map), .limit = Number(map, "limit"), .at = Number(map, "at")};
  }

  void Result(ValueId map, MvccStep* step) const {
    const std::string_view name = step->kind == Kind::kGet ? "kvs" : "prev";
    Only(map, {"revision", name, "count"});
    if (step->kind != Kind::kPut) Needed(map, name);
    step->listed = Field(map, name) != kNoValue;
    for (const ValueId entry : List(map, name)) step->entries.push_back(Entry(entry));
    if (Field(map, "count") != kNoValue) step->count = Number(map, "count");
  }

  std::vector<MvccStep> Branch(ValueId map, std::string_view name) const {
    std::vector<MvccStep> steps;
    for (const ValueId step : List(map, name)) {
      const bool pair = values_.IsList(step) && values_.Elements(step).size() == 2;
      const std::string_view f = pair ? WordOf(values_, values_.Elements(step)[0]) : "";
      if (f != "get" && f != "put" && f != "delete") Wrong(step, "[get, put or delete, {…}]");
      steps.push_back(Step(f, values_.Elements(step)[1]));
    }
    // etcd refuses these, and a revision has room for only one change of a key.
    for (const MvccStep& put : steps) {
      for (const MvccStep& other : steps) {
        if (put.kind != Kind::kPut || other.kind == Kind::kGet || &put == &other) continue;
        if (other.range.Has(put.range.key)) Wrong(map, "that a key that is put changes only once");
      }
    }
    return steps;
  }

  MvccCondition Condition(ValueId map) const {
    using Of = MvccCondition::Field;
    Only(map, {"key", "mod", "create", "version", "value"});
    if (values_.Elements(map).size() != 4) Wrong(map, "a key and one of its fields");
    if (Field(map, "value") != kNoValue) return {Key(map), Of::kValue, Field(map, "value")};
    if (Field(map, "create") != kNoValue) return {Key(map), Of::kCreate, Number(map, "create")};
    if (Field(map, "version") != kNoValue) return {Key(map), Of::kVersion, Number(map, "version")};
    return {Key(map), Of::kMod, Number(map, "mod")};
  }

  void Transaction(const Operation& op, MvccRequest* request) const {
    Only(op.input, {"if", "then", "else"});
    for (const ValueId condition : List(op.input, "if")) {
      request->conditions.push_back(Condition(condition));
    }
    request->then = Branch(op.input, "then");
    request->otherwise = Branch(op.input, "else");
    if (!request->ok()) return;
    Only(op.output, {"revision", "succeeded", "results"});
    Needed(op.output, "succeeded");
    request->succeeded = Flag(op.output, "succeeded");
    std::vector<MvccStep>& steps = request->succeeded ? request->then : request->otherwise;
    const std::span<const ValueId> results = List(op.output, "results");
    if (results.size() != steps.size()) Wrong(op.output, "one result for each step");
    for (size_t i = 0; i < steps.size(); ++i) Result(results[i], &steps[i]);
  }

  MvccRequest Request(const std::string& f, const Operation& op) const {
    MvccRequest request{.operation = at_, .outcome = op.outcome, .call = op.call, .ret = op.ret};
    if (f == "transact") {
      Transaction(op, &request);
    } else if (f == "grant" || f == "revoke") {
      Only(op.input, {"lease", "ttl"});
      request.kind = f == "grant" ? MvccRequest::Kind::kGrant : MvccRequest::Kind::kRevoke;
      request.lease = Positive(op.input, "lease");
      request.ttl = Number(op.input, "ttl");
    } else if (f == "compact") {
      Only(op.input, {"at", "physical"});
      request.kind = MvccRequest::Kind::kCompact;
      request.at = Positive(op.input, "at");
    } else {
      request.then = {Step(f, op.input)};
      request.local = Flag(op.input, "local");
      if (request.ok()) Result(op.output, &request.then[0]);
    }
    if (request.ok() && f != "compact") request.revision = Positive(op.output, "revision");
    ValueId error = op.outcome == Outcome::kFail ? history_.errors()[at_] : kNoValue;
    if (values_.IsList(error) && !values_.Elements(error).empty()) {
      error = values_.Elements(error)[0];
    }
    const std::string_view symbol = error == kNoValue ? "" : WordOf(values_, error);
    if (symbol == "future-revision") request.refusal = MvccRequest::Refusal::kFutureRevision;
    if (symbol == "lease-not-found") request.refusal = MvccRequest::Refusal::kNoLease;
    return request;
  }

  void Watch(const Operation& op) {
    Only(op.input, {"id", "key", "end", "from", "prev", "ask-progress", "crowd", "resumes"});
    const int64_t id = Number(op.input, "id");
    open_.erase(id);
    if (op.outcome != Outcome::kOk) return;
    const int64_t from = Number(op.input, "from"), now = Positive(op.output, "revision");
    open_[id] = {read_.watches.size(), op.ret};
    read_.watches.push_back({at_, Range(op.input), from, now});
    Messages(op.output, &read_.watches.back());
  }

  void Poll(const Operation& op) {
    Only(op.input, {"id", "close"});
    const auto found = open_.find(Number(op.input, "id"));
    if (found == open_.end()) {
      if (op.outcome == Outcome::kOk) Wrong(op.input, "the id of a watch that is open");
      return;
    }
    Stream& stream = found->second;
    if (op.call < stream.busy_until) Wrong(op.input, "that the polls of a watch do not overlap");
    stream.busy_until = op.ret == kNever ? op.call : op.ret;
    // A poll without an answer may have taken messages with it.
    stream.broken = stream.broken || op.outcome != Outcome::kOk;
    if (!stream.broken) Messages(op.output, &read_.watches[stream.watch]);
  }

  void Messages(ValueId answer, MvccWatch* watch) const {
    Only(answer, {"id", "revision", "messages", "ended"});
    for (const ValueId map : List(answer, "messages")) {
      Only(map, {"events", "progress", "asked", "compacted"});
      MvccMessage message{at_, {}, Number(map, "progress"), Flag(map, "asked")};
      for (const ValueId event : List(map, "events")) {
        message.events.push_back({Entry(event, true)});
        const ValueId previous = Field(event, "prev");
        if (previous != kNoValue) message.events.back().previous = Entry(previous);
      }
      watch->messages.push_back(std::move(message));
    }
  }

  struct Stream {
    size_t watch = 0;
    Position busy_until = 0;
    bool broken = false;
  };

  const History& history_;
  const ValueTable& values_;
  uint32_t at_ = 0;                 // the operation that is being read
  std::map<int64_t, Stream> open_;  // by id
  MvccHistory read_;
};

}  // namespace

bool MvccRequest::Writes() const {
  return std::ranges::any_of(steps(), [](const MvccStep& step) {
    if (step.kind != MvccStep::Kind::kDelete) return step.kind == MvccStep::Kind::kPut;
    return step.listed ? !step.entries.empty() : step.count > 0;
  });
}

MvccHistory ReadMvccHistory(const History& history) {
  MvccHistory read = MvccReader(history).Read();
  read.text = [&history](uint32_t value) { return history.values().ToShortText(value); };
  read.name = [&history](uint32_t i) {
    const Operation& op = history.operations()[i];
    const std::string& f = history.FunctionName(op.function);
    return ProcessOf(history, op) + (f == "transact" ? "transaction" : f) + OnNode(history, i) +
           AtEvent(op.call);
  };
  return read;
}

}  // namespace cleave
