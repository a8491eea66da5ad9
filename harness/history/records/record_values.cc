// Gives the values of records the form that Cleave's models read: versions, strings that grow, and
// the zero by which a Go program says that a key is absent.
#include <algorithm>

#include "harness/base/format.h"
#include "harness/history/records/record_meaning.h"

namespace cleave {
namespace {

/// A put that expects version 3 makes version 4, and compares nothing else.
void AddVersion(RecordReading& in, const Record& r, TimedOperation* op) {
  using Role = RecordRole;
  ValueTable& values = in.values;
  RawEvent& done = op->completion;
  if (in.Observes(done.function)) {
    done.function = kRead;
    op->input = in.Pair(kNull, kNull);
    const ValueId seen = in.IsZero(r[Role::kSeenVersion]) ? kNull : r[Role::kSeenVersion];
    const bool absent = seen == kNull && in.IsZero(done.value);
    done.value = absent ? in.Pair(values.Int(0), kNull) : in.Pair(seen, done.value);
    return;
  }
  const ValueId version = r.Has(Role::kVersion) ? r[Role::kVersion] : values.Int(0);
  if (!in.Writes(done.function) || !values.IsInt(version) || values.AsInt(version) == INT64_MAX) {
    return in.Fail(r, "only a get or a put can have a Version, which is a number");
  }
  in.NoteOnce(r.origin, "a put succeeds only if the key has its Version, as in MIT's 6.5840");
  done.function = kCas;
  const ValueId next = values.Int(values.AsInt(version) + 1);
  done.value = op->input = in.Pair(next, values.List(std::array{op->input}));
}

/// Appends of 1 and 2 make the string "12", which a table cannot tell from the number.
void AsStrings(RecordReading& in, TimedOperation* op) {
  FunctionId& f = op->completion.function;
  f = f == kRead ? FunctionId{kGet} : f == kWrite ? FunctionId{kPut} : f;
  if (f != kGet && f != kPut && f != kAppend) return;
  for (ValueId* value : {&op->input, &op->completion.value}) {
    if (*value == kNull && (f != kGet || value != &op->input)) *value = in.values.String("");
    if (in.values.IsInt(*value) || in.Is(*value, ValueKind::kNumber)) {
      *value = in.values.String(in.Text(*value));
    }
  }
}

/// A Go program reads "" or 0 from a key that is absent, and cannot tell that from the value.
class ZeroValues {
 public:
  ZeroValues(RecordReading& in, std::vector<TimedOperation>* operations)
      : in_(in), operations_(*operations) {}

  void Run(bool tells_absence) {
    Look();
    if (zero_ == kNoValue) return;
    // Go's structs cannot say null. Flat records may come from any language.
    const bool usual = seen_ && !reads_null_ && in_.Column(RecordRole::kExists).empty() &&
                       (in_.structs || in_.IsText(zero_));
    if (in_.given.has_initial) {
      const bool stands_in =
          GivenZero(&in_) == zero_ ? seen_ && !tells_absence : usual && in_.given.initial != "null";
      if (stands_in && !in_.exact) DeletesWrite(zero_);
      return;
    }
    const bool told = in_.given.omitted == RecordNames::Omitted::kZero && !tells_absence;
    const bool same = told || (usual && !in_.exact);
    const bool deletes = in_.used.contains(kDelete) && seen_ && !tells_absence;
    const bool doubtful = same ? compared_ : usual || deletes || in_.omits_values;
    const std::string zero = in_.values.ToText(zero_);
    if (same) {
      in_.NoteOnce(
          first_,
          Format("{} is taken for an absent key, and is shown as null; --initial says otherwise",
                 zero));
    }
    const bool other = doubtful && in_.Guess(RecordGuess::kZero, first_, [&] {
      return Format(
          "{} may be a value or an absent key: give --initial '{}' if a key begins with it, "
          "otherwise --initial null",
          zero, zero);
    });
    if (same || other) Conflate(other);
  }

 private:
  bool IsZeroScalar(ValueId value) const {
    return value != kNoValue && value != kNull && !in_.IsBool(value) && in_.IsZero(value);
  }
  ValueId Part(const TimedOperation& op, size_t i) const {
    return in_.values.Elements(op.input)[i];
  }
  static bool IsOk(const TimedOperation& op) { return op.completion.type == EventType::kOk; }

  void Look() {
    bool counts_deletes = false, writes_zero = false;
    for (const TimedOperation& op : operations_) {
      const FunctionId f = op.completion.function;
      const ValueId result = in_.Reads(f) && IsOk(op) ? op.completion.value : kNoValue;
      const ValueId seen = f == kCas ? Part(op, 0) : result;
      const ValueId stored = f == kCas ? Part(op, 1) : in_.Writes(f) ? op.input : kNoValue;
      reads_null_ = reads_null_ || result == kNull;
      counts_deletes = counts_deletes || (f == kDelete && op.completion.value != kNull);
      writes_zero = writes_zero || IsZeroScalar(stored);
      compared_ = compared_ || (f == kCas && !IsOk(op) && IsZeroScalar(seen));
      if (seen_ || !(IsZeroScalar(seen) || (zero_ == kNoValue && IsZeroScalar(stored)))) continue;
      seen_ = IsZeroScalar(seen);
      zero_ = seen_ ? seen : stored;
      first_ = op.origin;
    }
    compared_ = compared_ || (counts_deletes && writes_zero);
  }

  /// With `forget`, it also drops the answers for which the store may have told the two apart.
  void Conflate(bool forget) {
    const auto mapped = [&](ValueId value) { return value == zero_ ? kNull : value; };
    for (TimedOperation& op : operations_) {
      RawEvent& done = op.completion;
      if (done.function == kCas) {
        op.input = in_.Pair(mapped(Part(op, 0)), mapped(Part(op, 1)));
        if (!in_.exact) done.value = op.input;
        if (forget && Part(op, 0) == kNull) done.error = kNoValue;
      } else if (done.function != kDelete) {
        op.input = mapped(op.input);
        done.value = mapped(done.value);
      } else if (forget && !in_.exact) {
        done.value = kNull;
      }
    }
  }

  void DeletesWrite(ValueId zero) {
    for (TimedOperation& op : operations_) {
      RawEvent& done = op.completion;
      if (done.function != kDelete) continue;
      if (done.value != kNull && !in_.given.trusts_invocations) {
        in_.Guess(RecordGuess::kLostAnswer, op.origin, [] {
          return std::string(
                     "a delete writes the initial value, so its answer is left out: give ") +
                 "--trust invocation if that does not matter";
        });
      }
      done.function = kWrite;
      done.value = op.input = zero;
    }
  }

  RecordReading& in_;
  std::vector<TimedOperation>& operations_;
  ValueId zero_ = kNoValue;  // the first that was seen, or else the first that was written
  Origin first_;
  bool seen_ = false, reads_null_ = false;
  bool compared_ = false;  // an answer may depend on the difference between zero and absent
};

}  // namespace

ValueId GivenZero(RecordReading* reading) {
  const std::string& initial = reading->given.initial;
  return initial == "0"      ? reading->values.Int(0)
         : initial == "\"\"" ? reading->values.String("")
                             : kNoValue;
}

void ShapeRecordValues(RecordReading* reading, bool tells_absence,
                       std::vector<TimedOperation>* operations) {
  RecordReading& in = *reading;
  const auto reads_list = [&](const TimedOperation& op) {
    return in.Observes(op.completion.function) && in.values.IsList(op.completion.value);
  };
  if (in.versioned) {
    for (size_t i = 0; i < operations->size(); ++i) {
      AddVersion(in, in.file.records[i], &(*operations)[i]);
    }
  } else if (in.registers) {
    ZeroValues(in, operations).Run(tells_absence);
  } else if (in.used.contains(kAppend) && !in.exact &&
             std::ranges::none_of(*operations, reads_list)) {
    for (TimedOperation& op : *operations) AsStrings(in, &op);
  }
}

}  // namespace cleave
