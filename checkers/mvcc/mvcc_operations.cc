// Reads the operations that targets/etcd/mvcc.md describes.
#include "checkers/mvcc/mvcc_builder.h"
#include "checkers/shapes/forms.h"
#include "checkers/words.h"
#include "harness/base/format.h"

namespace cleave {
namespace {

class MvccOperationReader : public MvccBuilder {
  using Kind = MvccStep::Kind;

 public:
  explicit MvccOperationReader(const History& history) : MvccBuilder(history, false) {
    for (; at_ < history_.operations().size(); ++at_) {
      const Operation& op = history_.operations()[at_];
      const std::string_view f = history_.FunctionName(op.function);
      try {
        if (f == "watch") {
          Watch(op);
        } else if (f == "poll") {
          Poll(op);
        } else {
          Request(f, op);
        }
      } catch (const MvccUnread& unread) {
        if (f == "put" || f == "delete" || f == "transact" || f == "revoke") {
          LoseWrite(unread, 0);
        } else {
          Lose(unread);
        }
      }
    }
  }

 private:
  /// A field that is passed over might change the meaning of the others.
  template <size_t N>
  std::array<ValueId, N + 1> Only(ValueId map, const std::string_view (&names)[N]) const {
    const auto found = Fields(map, names);
    if (found[N] == kNoValue && map != kNoValue) return found;
    throw MvccUnread{map, Format("a map of {}", Listed({names, names + N}, " and "))};
  }
  static ValueId Needed(ValueId field, ValueId map, const char* name) {
    if (field == kNoValue) throw MvccUnread{map, Format("the field {}", name)};
    return field;
  }
  int64_t Positive(ValueId field, ValueId map, const char* name) const {
    return Number(Needed(field, map, name), 1);
  }
  int64_t Revision(const Operation& op) const {
    return Positive(FieldOf(values_, op.output, "revision"), op.output, "revision");
  }

  MvccEvent Event(ValueId map) {
    const auto [key, value, mod, create, version, lease, deleted, prev, other] =
        Only(map, {"key", "value", "mod", "create", "version", "lease", "deleted", "prev"});
    if (EntryOf(map) == kNone) {
      MvccEntry entry = {Key(Needed(key, map, "key")), kNoValue, Positive(mod, map, "mod")};
      if (!Flag(deleted)) {
        entry = {entry.key,       Needed(value, map, "value"),
                 entry.mod,       Number(create),
                 Number(version), Lease(lease)};
      }
      EntryOf(map) = Add(entry);
    }
    return {EntryOf(map), prev == kNoValue ? kNone : Entry(prev)};
  }

  uint32_t Entry(ValueId map) {
    const bool known = values_.kind(map) == ValueKind::kMap && EntryOf(map) != kNone;
    const uint32_t entry = known ? EntryOf(map) : Event(map).entry;
    if (read_.entries[entry].deleted()) throw MvccUnread{map, "the field value"};
    return entry;
  }

  MvccStep Step(std::string_view f, ValueId map) {
    if (f == "put") {
      const auto [key, value, lease, other] = Only(map, {"key", "value", "lease"});
      return {.kind = Kind::kPut,
              .range = Range(Needed(key, map, "key"), kNoValue),
              .value = Needed(value, map, "value"),
              .lease = Lease(lease)};
    }
    if (f == "delete") {
      const auto [key, end, other] = Only(map, {"key", "end"});
      return {.kind = Kind::kDelete, .range = Range(Needed(key, map, "key"), end)};
    }
    const auto [key, end, limit, at, local, other] =
        Only(map, {"key", "end", "limit", "at", "local"});
    return {.range = Range(Needed(key, map, "key"), end), .limit = Number(limit), .at = Number(at)};
  }

  void Result(ValueId map, MvccStep* step) {
    const char* const name = step->kind == Kind::kGet ? "kvs" : "prev";
    const auto [revision, list, count, other] = Only(map, {"revision", name, "count"});
    // Go writes an empty list as null. A null `prev` may also mean that nobody asked for it.
    if (step->kind == Kind::kGet) Needed(FieldOf(values_, map, name), map, name);
    if (step->kind == Kind::kDelete) Needed(list, map, name);
    step->listed = list != kNoValue || step->kind == Kind::kGet;
    const std::span<const ValueId> maps = List(list);
    const std::span<uint32_t> entries = Make<uint32_t>(maps.size());
    for (size_t i = 0; i < maps.size(); ++i) entries[i] = Entry(maps[i]);
    step->entries = entries;
    if (count != kNoValue) step->count = Number(count);
  }

  std::span<MvccStep> Branch(ValueId list) {
    const std::span<MvccStep> steps = Make<MvccStep>(List(list).size());
    for (size_t i = 0; i < steps.size(); ++i) {
      const ValueId step = List(list)[i];
      const bool pair = values_.IsList(step) && values_.Elements(step).size() == 2;
      const std::string_view f = pair ? WordOf(values_, values_.Elements(step)[0]) : "";
      if (f != "get" && f != "put" && f != "delete") {
        throw MvccUnread{step, "[get, put or delete, {…}]"};
      }
      steps[i] = Step(f, values_.Elements(step)[1]);
    }
    CheckBranch(steps, list);
    return steps;
  }

  MvccCondition Condition(ValueId map) {
    using Of = MvccCondition::Field;
    const auto [key, mod, create, version, value, other] =
        Only(map, {"key", "mod", "create", "version", "value"});
    const int numbers = (mod != kNoValue) + (create != kNoValue) + (version != kNoValue);
    if (key == kNoValue || numbers > 1 ||
        (numbers == 0 ? value == kNoValue : value != kNoValue && value != kNull)) {
      throw MvccUnread{map, "a key and one of its fields"};
    }
    if (numbers == 0) return {Key(key), Of::kValue, value};
    if (create != kNoValue) return {Key(key), Of::kCreate, Number(create)};
    if (version != kNoValue) return {Key(key), Of::kVersion, Number(version)};
    return {Key(key), Of::kMod, Number(mod)};
  }

  void Transaction(const Operation& op, MvccRequest* request) {
    const auto [conditions, then, otherwise, other] = Only(op.input, {"if", "then", "else"});
    request->conditions = Make<MvccCondition>(List(conditions).size());
    for (size_t i = 0; i < request->conditions.size(); ++i) {
      request->conditions[i] = Condition(List(conditions)[i]);
    }
    request->then = Branch(then);
    request->otherwise = Branch(otherwise);
    if (!request->ok()) return;
    const auto [revision, succeeded, results, more] =
        Only(op.output, {"revision", "succeeded", "results"});
    request->succeeded = Flag(Needed(succeeded, op.output, "succeeded"));
    const std::span<MvccStep> steps = request->steps();
    if (List(results).size() != steps.size()) {
      throw MvccUnread{op.output, "one result for each step"};
    }
    for (size_t i = 0; i < steps.size(); ++i) Result(List(results)[i], &steps[i]);
  }

  void Request(std::string_view f, const Operation& op) {
    MvccRequest request = Begin();
    if (f == "transact") {
      Transaction(op, &request);
    } else if (f == "grant" || f == "revoke") {
      const auto [lease, ttl, other] = Only(op.input, {"lease", "ttl"});
      request.kind = f == "grant" ? MvccRequest::Kind::kGrant : MvccRequest::Kind::kRevoke;
      request.lease = Lease(lease);
      request.ttl = Number(ttl);
      if (request.lease == 0) throw MvccUnread{op.input, "a lease other than 0"};
    } else if (f == "compact") {
      request.kind = MvccRequest::Kind::kCompact;
      request.at = Positive(Only(op.input, {"at", "physical"})[0], op.input, "at");
    } else {
      request.then = Make<MvccStep>(1);
      request.then[0] = Step(f, op.input);
      request.local = f == "get" && Flag(Fields(op.input, {"local"})[0]);
      if (request.ok()) Result(op.output, &request.then[0]);
    }
    if (request.ok() && f != "compact") request.revision = Revision(op);
    ValueId error = op.outcome == Outcome::kFail ? history_.errors()[at_] : kNoValue;
    if (values_.IsList(error) && !List(error).empty()) error = List(error)[0];
    const std::string_view symbol = WordOf(values_, error);
    if (symbol == "future-revision") request.refusal = MvccRequest::Refusal::kFutureRevision;
    if (symbol == "lease-not-found") request.refusal = MvccRequest::Refusal::kNoLease;
    Add(request);
  }

  void Watch(const Operation& op) {
    const int64_t id = Number(Fields(op.input, {"id"})[0]);
    open_.erase(id);
    const auto fields =
        Only(op.input, {"key", "end", "from", "id", "prev", "ask-progress", "crowd", "resumes"});
    if (op.outcome != Outcome::kOk) return;
    read_.watches.push_back({at_, Range(Needed(fields[0], op.input, "key"), fields[1]),
                             Number(fields[2]), Revision(op)});
    Messages(op.output, &read_.watches.back());
    open_[id] = {read_.watches.size() - 1, op.ret};
  }

  void Poll(const Operation& op) {
    const auto found = open_.find(Number(Fields(op.input, {"id"})[0]));
    if (found == open_.end()) {
      if (op.outcome == Outcome::kOk) throw MvccUnread{op.input, "the id of a watch that is open"};
      return;
    }
    Stream& stream = found->second;
    // A poll that has no answer, or that cannot be read, may have taken messages with it.
    const bool broken = std::exchange(stream.broken, true);
    if (op.call < stream.busy_until) {
      read_.watches[stream.watch].messages.clear();
      throw MvccUnread{op.input, "that the polls of a watch do not overlap"};
    }
    stream.busy_until = op.ret == kNever ? op.call : op.ret;
    Only(op.input, {"id", "close"});
    if (broken || op.outcome != Outcome::kOk) return;
    Messages(op.output, &read_.watches[stream.watch]);
    stream.broken = false;
  }

  void Messages(ValueId answer, MvccWatch* watch) {
    for (const ValueId map : List(Only(answer, {"messages", "id", "revision", "ended"})[0])) {
      const auto [list, progress, asked, compacted, other] =
          Only(map, {"events", "progress", "asked", "compacted"});
      const std::span<MvccEvent> events = Make<MvccEvent>(List(list).size());
      for (size_t i = 0; i < events.size(); ++i) events[i] = Event(List(list)[i]);
      watch->messages.push_back({at_, Flag(asked), Number(progress), events});
    }
  }

  struct Stream {
    size_t watch = 0;
    Position busy_until = 0;
    bool broken = false;
  };
  boost::unordered_flat_map<int64_t, Stream> open_;  // by id
};

}  // namespace

MvccHistory ReadMvccHistory(const History& history) {
  return MvccOperationReader(history).Finish();
}

}  // namespace cleave
