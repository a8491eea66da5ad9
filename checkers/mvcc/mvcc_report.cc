// Reads the reports of etcd's robustness tests. The shapes are those of tests/robustness/model in
// etcd's repository, where a field that is missing is empty.
//
// An unknown field of a request may change what its part of the request does, so that part is not
// judged. An unknown field of an answer may be a new name for a field that is missing beside it, so
// that field counts as unknown and not as empty.
#include <algorithm>

#include "checkers/mvcc/mvcc_builder.h"
#include "checkers/mvcc/mvcc_sort.h"
#include "checkers/shapes/forms.h"

namespace cleave {
namespace {

class MvccReportReader : public MvccBuilder {
  using Kind = MvccStep::Kind;

 public:
  explicit MvccReportReader(const History& history) : MvccBuilder(history, true) {
    for (; at_ < history_.operations().size(); ++at_) {
      const Operation& op = history_.operations()[at_];
      if (op.outcome == Outcome::kFail || AddResponse(op)) continue;
      const std::string_view type = WordOf(values_, FieldOf(values_, op.input, "Type"));
      const bool ok = op.outcome == Outcome::kOk;
      try {
        if (type == "watch") {
          read_.watches.push_back(Watch(op.input));
          open_[op.input] = static_cast<uint32_t>(read_.watches.size() - 1);
          AddResponse(op);
        } else if (type != "defragment" && (ok || type != "range")) {
          Request(type, op);
        }
      } catch (const MvccUnread& unread) {
        const ValueId revision = ok ? FieldOf(values_, op.output, "Revision") : kNoValue;
        if (type == "watch" || type == "range" || type == "compact" || type == "leaseGrant") {
          Lose(unread);
        } else {
          LoseWrite(unread, values_.IsInt(revision) ? values_.AsInt(revision) : 0);
        }
      }
    }
    ReadResponses();
    // The first reports do not say which events create a key.
    for (MvccEntry& entry : read_.entries) {
      if (entry.version == kLaterVersion && !tells_creations_) entry.version = 0;
    }
    // A new etcd is at revision 1. A later beginning may come from a use before the test.
    const int64_t beginning = read_.Beginning();
    const int64_t last = history.has_all_clients() ? beginning : INT64_MAX;
    if (last > 1) read_.foreign.push_back({1, last});
    if (beginning < INT64_MAX) return;
    if (read_.unread.empty()) read_.unread = "no request has an answer with a revision";
    read_.unread_writes = true;
  }

 private:
  static void Refuse(ValueId other) {
    if (other != kNoValue) throw MvccUnread{other};
  }
  /// Whether a field of an answer is missing beside the unknown field `other`.
  bool Renamed(ValueId field, ValueId other) {
    if (other == kNoValue) return false;
    if (!std::ranges::contains(read_.left_out, other) && read_.left_out.size() < 8) {
      read_.left_out.push_back(other);
    }
    if (field == kNoValue) Lose({other});
    return field == kNoValue;
  }
  int64_t Revision(ValueId field, ValueId map, ValueId other) {
    if (Renamed(field, other)) Refuse(other);
    if (field == kNoValue) throw MvccUnread{map, "a revision"};
    return Number(field, 1);
  }
  /// etcd reads a negative revision or limit as none.
  int64_t Option(ValueId field) const { return std::max<int64_t>(0, Number(field, INT64_MIN)); }

  /// The tests hash a value of 20 bytes or more with FNV-1a, except in the puts of transactions.
  ValueId Value(ValueId map) const {
    const auto [text, hash, other] = Fields(map, {"Value", "Hash"});
    Refuse(other);
    if (Number(hash) != 0) return hash;
    if (Text(text).size() < 20) return Text(text).empty() ? kNull : text;
    uint32_t sum = 2166136261U;
    for (const char c : Text(text)) sum = (sum ^ static_cast<unsigned char>(c)) * 16777619U;
    return values_.FindInt(sum) != kNoValue ? values_.FindInt(sum) : text;
  }

  /// The previous entry of an event has no Key of its own.
  MvccEntry Entry(ValueId map, ValueId of_key, bool keys_only) {
    const auto [key, value, mod, version, other] =
        Fields(map, {"Key", "Value", "ModRevision", "Version"});
    if (of_key == kNoValue && Renamed(key, other)) Refuse(other);
    Renamed(version, other);
    const bool hidden = keys_only ? value == kNoValue : Renamed(value, other);
    return {.key = Key(of_key == kNoValue ? key : of_key),
            .value = hidden ? kUnknownValue : Value(value),
            .mod = Revision(mod, map, other),
            .version = Number(version)};
  }

  void Result(ValueId map, MvccStep* step) {
    const auto [kvs, count, deleted, other] = Fields(map, {"KVs", "Count", "Deleted"});
    if (step->kind != Kind::kGet) {
      if (Renamed(step->kind == Kind::kPut ? map : deleted, other)) Refuse(other);
      if (step->kind == Kind::kDelete) step->count = Number(deleted);
      return;
    }
    if (!Renamed(count, other)) step->count = Number(count);
    step->listed = !Renamed(kvs, other);
    const std::span<const ValueId> maps = List(kvs);
    const std::span<uint32_t> entries = Make<uint32_t>(maps.size());
    for (size_t i = 0; i < maps.size(); ++i) {
      // Without a value, one map means an empty value or a hidden one.
      uint32_t& known = EntryOf(maps[i]);
      if (values_.kind(maps[i]) != ValueKind::kMap || known == kNone ||
          read_.entries[known].value == (step->keys_only ? kNull : kUnknownValue)) {
        known = Add(Entry(maps[i], kNoValue, step->keys_only));
      }
      entries[i] = known;
    }
    step->entries = entries;
  }

  MvccStep Get(ValueId map, ValueId* other) {
    const auto [start, end, limit, keys_only, at, unknown] =
        Fields(map, {"Start", "End", "Limit", "KeysOnly", "Revision"});
    *other = unknown;
    return {.keys_only = Flag(keys_only),
            .range = Range(start, end),
            .limit = Option(limit),
            .at = Option(at)};
  }

  /// `result` is kNoValue if the transaction has no answer.
  MvccStep Step(ValueId map, ValueId result) {
    const auto [type, range, put, remove, other] = Fields(map, {"Type", "Range", "Put", "Delete"});
    Refuse(other);
    MvccStep step;
    ValueId option = kNoValue;
    if (Text(type) == "range-operation") {
      step = Get(range, &option);
      if (option != kNoValue && result != kNoValue) Lose({option});
      if (option != kNoValue) return {};
    } else if (Text(type) == "put-operation") {
      const auto [key, value, lease, unknown] = Fields(put, {"Key", "Value", "LeaseID"});
      if (result == kNoValue || key == kNoValue) Refuse(unknown);
      step = {.kind = Kind::kPut,
              .range = Range(key, kNoValue),
              .value = unknown == kNoValue ? Value(value) : kUnknownValue,
              .lease = unknown == kNoValue ? Lease(lease) : kUnknownLease};
      if (unknown != kNoValue) Lose({unknown});
      read_.unread_writes = read_.unread_writes || unknown != kNoValue;
    } else if (Text(type) == "delete-operation") {
      const auto [key, unknown] = Fields(remove, {"Key"});
      Refuse(unknown);
      step = {.kind = Kind::kDelete, .range = Range(key, kNoValue)};
    } else {
      throw MvccUnread{map, "a range, a put or a delete"};
    }
    if (result != kNoValue) Result(result, &step);
    return step;
  }

  std::span<MvccStep> Branch(ValueId list, std::span<const ValueId> results) {
    const std::span<const ValueId> maps = List(list);
    const std::span<MvccStep> steps = Make<MvccStep>(maps.size());
    for (size_t i = 0; i < maps.size(); ++i) {
      steps[i] = Step(maps[i], results.empty() ? kNoValue : results[i]);
    }
    CheckBranch(steps, list);
    return steps;
  }

  void Transaction(ValueId map, ValueId answer, MvccRequest* request) {
    const auto [conditions, then, otherwise, other] =
        Fields(map, {"Conditions", "OperationsOnSuccess", "OperationsOnFailure"});
    Refuse(other);
    ValueId option = kNoValue;
    request->conditions = Make<MvccCondition>(List(conditions).size());
    for (size_t i = 0; i < request->conditions.size(); ++i) {
      using Of = MvccCondition::Field;
      const auto [key, mod, version, unknown] =
          Fields(List(conditions)[i], {"Key", "ExpectedRevision", "ExpectedVersion"});
      if (unknown != kNoValue) option = unknown;
      request->conditions[i] = Number(version) != 0
                                   ? MvccCondition{Key(key), Of::kVersion, Number(version)}
                                   : MvccCondition{Key(key), Of::kMod, Number(mod, INT64_MIN)};
    }
    if (!request->ok()) {
      Refuse(option);
      request->then = Branch(then, {});
      request->otherwise = Branch(otherwise, {});
      return;
    }
    const auto [failure, results, more] = Fields(answer, {"Failure", "Results"});
    if (Renamed(conditions == kNoValue ? answer : failure, more)) Refuse(more);
    const ValueId taken = Flag(failure) ? otherwise : then;
    if (List(taken).size() != List(results).size()) {
      throw MvccUnread{answer == kNoValue ? map : answer, "one result for each operation"};
    }
    if (option != kNoValue) {
      Lose({option});
      request->conditions = {};
    }
    request->succeeded = option != kNoValue || !Flag(failure);
    (request->succeeded ? request->then : request->otherwise) = Branch(taken, List(results));
  }

  void Request(std::string_view type, const Operation& op) {
    MvccRequest request = Begin();
    const auto [name, range, txn, grant, revoke, compact, other] =
        Fields(op.input, {"Type", "Range", "Txn", "LeaseGrant", "LeaseRevoke", "Compact"});
    Refuse(other);
    const auto answer =
        Fields(request.ok() ? op.output : kNoValue,
               {"Revision", "Range", "Txn", "LeaseGrant", "LeaseRevoke", "Compact"});
    const ValueId more = answer.back();
    if (type == "range") {
      ValueId option = kNoValue;
      request.then = Make<MvccStep>(1);
      request.then[0] = Get(range, &option);
      Refuse(option);
      if (!Renamed(answer[1], more)) Result(answer[1], &request.then[0]);
    } else if (type == "txn") {
      if (Renamed(answer[2], more)) Refuse(more);
      Transaction(txn, answer[2], &request);
    } else if (type == "leaseGrant" || type == "leaseRevoke") {
      const bool grants = type == "leaseGrant";
      const auto [lease, option] = Fields(grants ? grant : revoke, {"LeaseID"});
      if (!grants) Refuse(option);
      request.kind = grants ? MvccRequest::Kind::kGrant : MvccRequest::Kind::kRevoke;
      request.lease = Lease(lease);
    } else if (type == "compact") {
      const auto [at, option] = Fields(compact, {"Revision"});
      Refuse(option);
      request.kind = MvccRequest::Kind::kCompact;
      request.at = Option(at);
    } else {
      throw MvccUnread{name == kNoValue ? op.input : name, "a known Type of request"};
    }
    // The revision in the answer to a compaction is not linearizable.
    if (request.ok() && type != "compact") request.revision = Revision(answer[0], op.output, more);
    Add(request);
  }

  MvccEvent Event(ValueId map) {
    const auto [type, key, value, mod, creates, previous, other] =
        Fields(map, {"Type", "Key", "Value", "Revision", "IsCreate", "PrevValue"});
    if (Renamed(key, other) || Renamed(type, other)) Refuse(other);
    const bool put = Text(type) == "put-operation";
    if (key == kNoValue || (!put && Text(type) != "delete-operation")) {
      throw MvccUnread{map, "the event of a put or a delete"};
    }
    tells_creations_ = tells_creations_ || creates != kNoValue;
    MvccEntry entry = {.key = Key(key), .mod = Revision(mod, map, other)};
    if (put) entry.value = Renamed(value, other) ? kUnknownValue : Value(value);
    // An event that has a previous entry has shown that it creates nothing.
    const bool unsure = !put || (previous == kNoValue && Renamed(creates, other));
    entry.version = Flag(creates) ? 1 : unsure ? 0 : kLaterVersion;
    return {Add(entry), previous == kNoValue ? kNone : Add(Entry(previous, key, false))};
  }

  MvccWatch Watch(ValueId input) {
    const auto [key, from, prefix, progress, previous, other] =
        Fields(FieldOf(values_, input, "Watch"),
               {"Key", "Revision", "WithPrefix", "WithProgressNotify", "WithPrevKV"});
    if (other != kNoValue) {
      Lose({other});
      return {.operation = at_, .range = Prefix(kNoValue), .unread = true};
    }
    // etcd refuses a watch from a negative revision, or delivers everything.
    const int64_t first = Number(from, INT64_MIN);
    return {at_, Flag(prefix) ? Prefix(key) : Range(key, kNoValue), first < 0 ? 1 : first};
  }

  MvccMessage Message(ValueId map) {
    const auto [list, progress, revision, error, time, other] =
        Fields(map, {"Events", "IsProgressNotify", "Revision", "Error", "Time"});
    if (Renamed(std::min({list, progress, error}), other)) Refuse(other);
    if (Flag(progress)) Renamed(revision, other);
    const std::span<MvccEvent> events = Make<MvccEvent>(List(list).size());
    for (size_t i = 0; i < events.size(); ++i) events[i] = Event(List(list)[i]);
    return {at_, false, Flag(progress) ? Number(revision) : 0, events};
  }

  /// Returns false unless the operation is a response of an open watch.
  bool AddResponse(const Operation& op) {
    const auto open = open_.find(op.input);
    if (open != open_.end()) responses_.push_back({open->second, at_, op.output});
    return open != open_.end();
  }

  /// Reads one watch after the other, because the values of a watch lie together in memory.
  void ReadResponses() {
    SortByRevision(&responses_, [](const Response& r) { return std::pair(int64_t{r.watch}, 0); });
    for (auto next = responses_.begin(); next != responses_.end();) {
      size_t watch = next->watch;
      const auto end =
          std::find_if(next, responses_.end(), [&](const Response& r) { return r.watch != watch; });
      read_.watches[watch].messages.reserve(static_cast<size_t>(end - next));
      for (; next != end; ++next) {
        at_ = next->operation;
        try {
          read_.watches[watch].messages.push_back(Message(next->output));
        } catch (const MvccUnread& unread) {
          Lose(unread);
          // The rest counts as another watch, whose start is unknown.
          const MvccWatch& old = read_.watches[std::exchange(watch, read_.watches.size())];
          read_.watches.push_back({.operation = at_, .range = old.range, .unread = old.unread});
        }
      }
    }
  }

  struct Response {
    uint32_t watch = 0, operation = 0;
    ValueId output = kNull;
  };
  boost::unordered_flat_map<ValueId, uint32_t> open_;  // by the input, which names the watch
  BigVector<Response> responses_;
  bool tells_creations_ = false;
};

}  // namespace

MvccHistory ReadMvccReport(const History& history) { return MvccReportReader(history).Finish(); }

}  // namespace cleave
