// See record_meaning.h. This file finds functions and inputs, and calls the other steps.
#include "harness/history/records/record_meaning.h"

#include <algorithm>
#include <memory>
#include <unordered_map>

#include "harness/base/format.h"
#include "harness/history/reading/event_fields.h"
#include "harness/history/records/csv_records.h"
#include "harness/history/records/record_answers.h"

namespace cleave {
namespace {

class RecordMeaning {
  using Role = RecordRole;

 public:
  RecordMeaning(const RecordFile& file, uint32_t other_readings, EventCollector* collector)
      : in_(file, other_readings, collector), values_(collector->values()), outcomes_(&in_) {}

  std::vector<TimedOperation> Run() {
    const std::vector<Record>& records = in_.file.records;
    for (const Record& r : records) {
      has_pairs_ = has_pairs_ || r[Role::kNew] != kNoValue;
      numbered_ = numbered_ || values_.IsInt(r[Role::kFunction]);
      in_.versioned = in_.versioned || r[Role::kVersion] != kNoValue;
      has_keys_ = has_keys_ || r.Has(Role::kKey);
    }
    in_.exact = in_.given.for_own_model && !in_.versioned;
    if (const ValueId zero = GivenZero(&in_); zero != kNoValue) missing_ = zero;
    std::vector<TimedOperation> operations(records.size());
    for (size_t i = 0; i < records.size(); ++i) Invocation(records[i], &operations[i]);
    if (in_.collector->failed()) return {};
    for (size_t i = 0; i < records.size(); ++i) {
      outcomes_.Learn(records[i], operations[i].completion.function);
    }
    const bool tells_absence = outcomes_.reads_null() || outcomes_.habits(kRead).exists.no ||
                               outcomes_.habits(kGet).exists.no;
    RecordAnswers answers(&in_, &outcomes_, tells_absence ? kNull : missing_);
    for (size_t i = 0; i < records.size(); ++i) {
      Arguments(records[i], &operations[i]);
      answers.Complete(records[i], &operations[i]);
    }
    if (!answers.reads_values()) RequireResults(operations);
    if (in_.collector->failed()) return {};
    DoubtLeftOutColumns(&in_, &outcomes_, &operations);
    ShapeRecordValues(&in_, tells_absence, &operations);
    return operations;
  }

 private:
  /// The numbers of Porcupine's own tests, and of MIT's course 6.5840.
  std::string NumberedFunction(const Record& r, const std::string& code) {
    const char* name = code == "0"       ? "get"
                       : code == "1"     ? "put"
                       : code == "2"     ? (has_pairs_ ? "cas" : "append")
                       : code == "true"  ? "read"
                       : code == "false" ? "write"
                                         : nullptr;
    if (name == nullptr) return "";
    in_.NoteOnce(
        r.origin,
        Format(
            "the function {} is taken for {}, as in Porcupine's tests; --functions says otherwise",
            code, name));
    guessed_.insert(r[Role::kFunction]);
    return name;
  }

  std::optional<FunctionId> FunctionOf(const Record& r) {
    ValueId cell = r[Role::kFunction];
    if (cell == kNoValue && in_.structs && numbered_) cell = values_.Int(0);  // Go's omitempty
    if (in_.OrNull(cell) == kNull) {
      if (LooksLikeTransaction(values_, r[Role::kValue])) {
        in_.Use(kTxn, "txn");
        return kTxn;
      }
      in_.Fail(
          r,
          "the operation has no function: give --columns f=NAME if a column has it; Go marshals "
          "only the fields whose names begin with a capital letter");
      return std::nullopt;
    }
    const auto [known, fresh] = functions_.try_emplace(cell);
    if (!fresh) return known->second;
    const std::string code = in_.Text(cell);
    const bool word = in_.IsText(cell) && code.find_first_not_of("0123456789") != code.npos;
    const auto given = in_.given.functions.find(code);
    const std::string name = given != in_.given.functions.end() ? UsualFunctionName(given->second)
                             : word                             ? UsualFunctionName(code)
                             : in_.given.functions.empty()      ? NumberedFunction(r, code)
                                                                : "";
    RawEvent event;
    if (name.empty()) {
      in_.Fail(
          r, Format("the function {} has no name: give --functions 0=get,1=put,…", Excerpt(code)));
    } else if (auto problem = SetFunction(name, in_.collector, &event)) {
      in_.Fail(r, *problem);
    } else {
      known->second = event.function;
      in_.Use(event.function, name.substr(name.starts_with(':')));
    }
    return known->second;
  }

  ValueId CasInput(const Record& r) {
    if (r[Role::kExpected] != kNoValue || r[Role::kNew] != kNoValue) {
      const bool expects = r[Role::kExpected] != kNoValue, has_new = r[Role::kNew] != kNoValue;
      if (r.Has(Role::kExpected) || r.Has(Role::kNew) || !values_.IsList(r[Role::kValue])) {
        return in_.Pair(OrMissing(r[expects ? Role::kExpected : Role::kValue]),
                        OrMissing(r[has_new ? Role::kNew : Role::kValue]));
      }
    }
    const ValueId value = in_.OrNull(r[Role::kValue]);
    if (values_.IsList(value) && values_.Elements(value).size() == 2) return value;
    std::string text = in_.IsText(value) ? in_.Text(value) : "";
    if (text.starts_with('[') || text.starts_with('(')) text = text.substr(1, text.size() - 2);
    for (const std::string_view mark : {"->", "=>", "→", ",", ":", " "}) {
      const size_t at = text.find(mark);
      if (at == text.npos || at != text.rfind(mark)) continue;
      const ValueId old = CellValue(text.substr(0, at), &values_);
      return in_.Pair(old, CellValue(text.substr(at + mark.size()), &values_));
    }
    in_.Fail(r, Format("a cas needs the old and the new value, and this one has {}: write "
                       "[old,new], or give --columns expected=NAME",
                       values_.ToShortText(value)));
    return kNull;
  }

  void Invocation(const Record& r, TimedOperation* op) {
    const std::optional<FunctionId> f = FunctionOf(r);
    if (!f) return;
    op->completion.function = *f;
    op->completion.key = r[Role::kKey];
    op->completion.node = r[Role::kNode];
    op->client = r.Has(Role::kProcess) ? r[Role::kProcess] : kNoValue;
    op->call = r.call.value;
    if (r.ret.known) op->ret = r.ret.value;
    op->origin = r.origin;
    // Porcupine's etcd test has the value of a write in arg1.
    ValueId value = r[Role::kValue];
    if (value == kNoValue && !in_.IsZero(r[Role::kNew]) && *f != kCas) value = r[Role::kNew];
    if (value == kNoValue) value = r[Role::kExpected];
    const bool silent = in_.Observes(*f) || (*f == kDelete && !in_.exact);
    op->input = *f == kCas ? CasInput(r) : silent ? kNull : in_.OrNull(value);
    if (in_.Writes(*f) && value == kNoValue) {
      op->input = OrMissing(value);
      if (!in_.structs && in_.given.omitted != RecordNames::Omitted::kZero) {
        in_.Fail(r, "the write has no value: give --columns value=NAME if a column has it");
      }
    }
    if (in_.Writes(*f) || *f == kAppend) in_.Write(op->input);
    if (*f == kCas && op->input != kNull) in_.Write(values_.Elements(op->input)[1]);
    const bool odd = in_.Observes(*f) ? in_.structs && !in_.IsZero(value)
                                      : in_.IsZero(value) && *f != kCas &&
                                            (*f == kAppend || (Answers(r) && in_.structs));
    if (odd && guessed_.erase(r[Role::kFunction]) > 0) {
      in_.Fail(r, Format("the values do not fit what the function {} is in Porcupine's tests: name "
                         "the functions, as in --functions 0=put,1=get",
                         in_.Text(r[Role::kFunction])));
    }
  }

  bool Answers(const Record& r) {
    return !in_.IsZero(r[Role::kOutput]) && !outcomes_.Named(r[Role::kOutput]);
  }

  ValueId OrMissing(ValueId value) {
    in_.omits_values = in_.omits_values || value == kNoValue;
    return value == kNoValue ? missing_ : value;
  }

  /// Looks at the fields of the call that Invocation has not used, and at a key that is missing.
  void Arguments(const Record& r, TimedOperation* op) {
    const FunctionId f = op->completion.function;
    const ValueId value = r[Role::kValue];
    if (in_.exact && in_.Observes(f) && outcomes_.reads_output() && !in_.IsZero(value)) {
      op->input = value;
    }
    for (const Role role : {Role::kValue, Role::kExpected, Role::kNew, Role::kSeenVersion}) {
      if (in_.IsZero(r[role]) || r[role] == op->input) continue;
      if (role == Role::kValue && in_.Observes(f)) continue;
      if (role == Role::kSeenVersion && in_.versioned && in_.Observes(f)) continue;
      if (f == kCas && std::ranges::contains(values_.Elements(op->input), r[role])) continue;
      if (f == kCas && role == Role::kValue && !r.Has(Role::kExpected) && !r.Has(Role::kNew))
        continue;
      // A Go program may fill in a value before it chooses the function.
      const bool idle = f == kDelete && role == Role::kValue && in_.structs && has_keys_;
      if (in_.Observes(f) || role == Role::kSeenVersion || idle || in_.given.trusts_invocations) {
        in_.NoteUnused(r, role, f);
        continue;
      }
      const bool answer = role == Role::kValue && has_keys_;
      in_.Guess(answer ? RecordGuess::kLostAnswer : RecordGuess::kLostMeaning, r.origin, [&] {
        return Format(
            "the model does not use \"{}\" of a {}: give --trust invocation if it does not matter, "
            "or --functions {}=cas if it is a condition",
            in_.Column(role), in_.Name(f), in_.Name(f));
      });
    }
    if (has_keys_ && !r.Has(Role::kKey) && in_.OnRegister(f) && !in_.structs &&
        in_.given.omitted == RecordNames::Omitted::kUnsaid) {
      in_.Guess(RecordGuess::kLostMeaning, r.origin, [&] {
        return Format(
            "the {} has no key, unlike other records: give --omitted zero if all such records are "
            "about one further key",
            in_.Name(f));
      });
    }
  }

  /// For a file in which no read has a result: a column without a role may have them.
  void RequireResults(const std::vector<TimedOperation>& operations) {
    for (size_t i = 0; i < operations.size(); ++i) {
      const RawEvent& done = operations[i].completion;
      if (!in_.Observes(done.function) || done.type != EventType::kOk) continue;
      for (const LeftOutColumn& column : in_.file.left_out) {
        if (in_.IsZero(column[i]) || (column.numbers_records && in_.Reads(done.function))) continue;
        const std::string name = Excerpt(column.name);
        return in_.Fail(in_.file.records[i],
                        Format("no read has a result: if \"{}\" has it, give --columns output={}, "
                               "otherwise --columns ignore={}",
                               name, name, name));
      }
    }
  }

  RecordReading in_;
  ValueTable& values_;
  RecordOutcomes outcomes_;
  std::unordered_map<ValueId, std::optional<FunctionId>> functions_;
  std::set<ValueId> guessed_;  // numbers of functions that nobody named
  ValueId missing_ = kNull;    // the value of a field that a record lacks
  bool numbered_ = false;      // functions are numbers
  bool has_pairs_ = false, has_keys_ = false;
};

}  // namespace

void AddRecords(RecordFile file, EventCollector* collector) {
  std::vector<TimedOperation> operations = RecordMeaning(file, 0, collector).Run();
  if (collector->failed()) return;
  if (std::ranges::count(operations, kNoValue, &TimedOperation::client) == std::ssize(operations)) {
    collector->Warn(file.records.front().origin.line,
                    "no column names the client, so each operation is a process of its own");
  }
  const long double unit = file.unit;
  ReaderGuesses& guesses = collector->guesses();
  if (std::ranges::any_of(guesses.all, &ReaderGuess::other_reading)) {
    guesses.read_again = [kept = std::make_shared<const RecordFile>(std::move(file)),
                          independent = collector->independent()](const History& first,
                                                                  uint32_t other_readings) {
      EventCollector again("", independent);
      again.values() = first.values();  // The records hold ids of this table.
      AddTimedOperations(RecordMeaning(*kept, other_readings, &again).Run(), kept->unit, &again);
      return again.Finish();
    };
  }
  file = {};
  AddTimedOperations(std::move(operations), unit, collector);
}

}  // namespace cleave
