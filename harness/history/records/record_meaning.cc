// See record_meaning.h. A first pass learns the habits of the file, because one record often cannot
// tell what a field means.
#include "harness/history/records/record_meaning.h"

#include <algorithm>
#include <unordered_map>
#include <unordered_set>

#include "harness/history/reading/event_fields.h"
#include "harness/history/records/csv_records.h"
#include "harness/history/records/record_words.h"

namespace cleave {
namespace {

class RecordMeaning {
  using Role = RecordRole;
  using Status = RecordStatus;

 public:
  RecordMeaning(bool structs, const RecordNames& names, EventCollector* collector)
      : structs_(structs), names_(names), collector_(collector), values_(collector->values()) {
    for (const char* name : {"read", "get", "dequeue", "drain"}) {
      observers_.insert(collector->builder().Function(name));
    }
  }

  std::vector<TimedOperation> Run(const std::vector<Record>& records) {
    for (const Record& r : records) {
      has_pairs_ = has_pairs_ || r[Role::kNew] != kNoValue;
      numbered_ = numbered_ || values_.IsInt(r[Role::kFunction]);
      versioned_ = versioned_ || r[Role::kVersion] != kNoValue;
    }
    std::vector<TimedOperation> operations(records.size());
    for (size_t i = 0; i < records.size(); ++i) Invocation(records[i], &operations[i]);
    if (collector_->failed()) return {};
    for (size_t i = 0; i < records.size(); ++i) Learn(records[i], operations[i]);
    for (size_t i = 0; i < records.size(); ++i) Completion(records[i], &operations[i]);
    if (!reads_values_ && stray_ != nullptr) {
      const std::string name = Excerpt(values_.AsText(stray_->stray));
      Fail(*stray_, "no read has a result: if \"" + name + "\" has it, give --columns output=" +
                        name + ", otherwise --columns ignore=" + name);
    }
    if (collector_->failed()) return {};
    if (versioned_) {
      for (size_t i = 0; i < records.size(); ++i) AddVersion(records[i], &operations[i]);
    } else if (used_.contains(kAppend) && !reads_lists_) {
      for (TimedOperation& op : operations) AsStrings(&op);
    } else {
      ZeroIsAbsent(&operations);
    }
    return operations;
  }

 private:
  void Fail(const Record& r, const std::string& reason) {
    FailRecord(r.origin, reason, collector_);
  }
  void NoteOnce(const Origin& origin, const std::string& text) {
    if (noted_.insert(text).second) collector_->Warn(origin.line, text);
  }
  bool IsZero(ValueId value) const { return IsZeroValue(values_, value); }
  bool IsText(ValueId v) const { return v != kNoValue && values_.kind(v) == ValueKind::kString; }
  std::string Text(ValueId value) const {
    return IsText(value) ? std::string(values_.AsText(value)) : values_.ToText(value);
  }
  static ValueId OrNull(ValueId value) { return value == kNoValue ? kNull : value; }
  ValueId Pair(ValueId a, ValueId b) { return values_.List(std::array{OrNull(a), OrNull(b)}); }
  bool Observes(FunctionId f) const { return observers_.contains(f); }
  static bool Writes(FunctionId f) { return f == kWrite || f == kPut; }

  /// The numbers of Porcupine's own tests, and of MIT's course 6.5840.
  std::string NumberedFunction(const Record& r, const std::string& code) {
    const char* name = code == "0"       ? "get"
                       : code == "1"     ? "put"
                       : code == "2"     ? (has_pairs_ ? "cas" : "append")
                       : code == "true"  ? "read"
                       : code == "false" ? "write"
                                         : nullptr;
    if (name == nullptr) return "";
    NoteOnce(r.origin, "the function " + code + " is taken for " + name +
                           ", as in Porcupine's tests; --functions says otherwise");
    guessed_.insert(r[Role::kFunction]);
    return name;
  }

  std::optional<FunctionId> FunctionOf(const Record& r) {
    ValueId cell = r[Role::kFunction];
    if (cell == kNoValue && structs_ && numbered_) cell = values_.Int(0);  // Go's omitempty
    if (OrNull(cell) == kNull) {
      if (LooksLikeTransaction(values_, r[Role::kValue])) return kTxn;
      Fail(r,
           "the operation has no function: give --columns f=NAME if a column has it; Go marshals "
           "only the fields whose names begin with a capital letter");
      return std::nullopt;
    }
    const auto [known, fresh] = functions_.try_emplace(cell);
    if (!fresh) return known->second;
    const std::string code = Text(cell);
    const bool word = IsText(cell) && code.find_first_not_of("0123456789") != code.npos;
    const auto given = names_.functions.find(code);
    const std::string name = given != names_.functions.end() ? UsualFunctionName(given->second)
                             : word                          ? UsualFunctionName(code)
                             : names_.functions.empty()      ? NumberedFunction(r, code)
                                                             : "";
    RawEvent event;
    if (name.empty()) {
      Fail(r, "the function " + Excerpt(code) + " has no name: give --functions 0=get,1=put,…");
    } else if (auto problem = SetFunction(name, collector_, &event)) {
      Fail(r, *problem);
    } else {
      known->second = event.function;
      if (name == "pop" || name == "generate") observers_.insert(event.function);
    }
    return known->second;
  }

  ValueId CasInput(const Record& r) {
    if (r[Role::kExpected] != kNoValue || r[Role::kNew] != kNoValue) {
      const bool expects = r[Role::kExpected] != kNoValue, has_new = r[Role::kNew] != kNoValue;
      if (r.Has(Role::kExpected) || r.Has(Role::kNew) || !values_.IsList(r[Role::kValue])) {
        return Pair(r[expects ? Role::kExpected : Role::kValue],
                    r[has_new ? Role::kNew : Role::kValue]);
      }
    }
    const ValueId value = OrNull(r[Role::kValue]);
    if (values_.IsList(value) && values_.Elements(value).size() == 2) return value;
    std::string text = IsText(value) ? Text(value) : "";
    if (text.starts_with('[') || text.starts_with('(')) text = text.substr(1, text.size() - 2);
    for (const std::string_view mark : {"->", "=>", "→", ",", ":", " "}) {
      const size_t at = text.find(mark);
      if (at == text.npos || at != text.rfind(mark)) continue;
      const ValueId old = CellValue(text.substr(0, at), &values_);
      return Pair(old, CellValue(text.substr(at + mark.size()), &values_));
    }
    Fail(r, "a cas needs the old and the new value, and this one has " +
                values_.ToShortText(value) + ": write [old,new], or give --columns expected=NAME");
    return kNull;
  }

  void Invocation(const Record& r, TimedOperation* op) {
    const std::optional<FunctionId> f = FunctionOf(r);
    if (!f) return;
    used_.insert(*f);
    op->completion.function = *f;
    op->completion.key = r[Role::kKey];
    op->completion.node = r[Role::kNode];
    op->client = r.Has(Role::kProcess) ? r[Role::kProcess] : kNoValue;
    op->call = r.call.value;
    if (r.ret.known) op->ret = r.ret.value;
    op->origin = r.origin;
    // Porcupine's etcd test has the value of a write in arg1.
    ValueId value = r[Role::kValue];
    if (value == kNoValue && !IsZero(r[Role::kNew]) && *f != kCas) value = r[Role::kNew];
    if (value == kNoValue) value = r[Role::kExpected];
    const bool silent = Observes(*f) || *f == kDelete;
    op->input = *f == kCas ? CasInput(r) : silent ? kNull : OrNull(value);
    if (Writes(*f) && value == kNoValue && !structs_) {
      Fail(r, "the write has no value: give --columns value=NAME if a column has it");
    }
    if (Writes(*f) || *f == kAppend) written_.insert(op->input);
    if (*f == kCas && op->input != kNull) written_.insert(values_.Elements(op->input)[1]);
    const bool odd =
        Observes(*f) ? structs_ && !IsZero(value)
                     : IsZero(value) && *f != kCas && (*f == kAppend || (Answers(r) && structs_));
    if (odd && guessed_.erase(r[Role::kFunction]) > 0) {
      Fail(r, "the values do not fit what the function " + Text(r[Role::kFunction]) +
                  " is in Porcupine's tests: name the functions, as in --functions 0=put,1=get");
    }
  }

  bool Answers(const Record& r) const {
    return !IsZero(r[Role::kOutput]) && !StatusNamed(values_, r[Role::kOutput]);
  }

  /// The status in the place of an output, like "timeout", unless somebody wrote that word.
  std::optional<Status> StatusInOutput(const Record& r, FunctionId f) const {
    const ValueId output = r[Role::kOutput];
    if (Observes(f) && (!IsText(output) || written_.contains(output) || structs_)) {
      return std::nullopt;
    }
    if (f == kDelete && !IsText(output)) return std::nullopt;  // whether the key was there
    if (f == kCas && values_.IsInt(output) && r[Role::kOk] == kNoValue && !r.Has(Role::kStatus)) {
      if (values_.AsInt(output) == 0) return Status::kNo;
      if (values_.AsInt(output) == 1) return Status::kOk;
    }
    // The word may be the value that was written, or the one that it replaced.
    if (written_.contains(output) && IsText(output)) return std::nullopt;
    if (IsText(output) && PlainName(Text(output)).starts_with("error")) return Status::kInfo;
    return StatusNamed(values_, output);
  }

  /// Whether the cell is a text that cannot be a value of a register, because nobody wrote it.
  bool IsUnwrittenText(const Record& r, Role role) const {
    return !structs_ && !used_.contains(kAppend) && IsText(r[role]) && !IsZero(r[role]) &&
           !written_.contains(r[role]);
  }

  std::optional<bool> Flag(const Record& r, Role role) {
    if (!r.Has(role)) return std::nullopt;
    const std::string text = Text(r[role]);
    const std::optional<Status> status = StatusNamed(values_, r[role]);
    if (text == "1" || text == "t" || PlainName(text) == "y" || status == Status::kOk) return true;
    if (text == "0" || text == "f" || PlainName(text) == "n" || status) return false;
    Fail(r, values_.ToShortText(r[role]) + " is neither true nor false");
    return std::nullopt;
  }

  void Learn(const Record& r, const TimedOperation& op) {
    const FunctionId f = op.completion.function;
    if (Flag(r, Role::kOk) == true || StatusInOutput(r, f) == Status::kOk) affirmed_.insert(f);
    if (f == kDelete && !IsZero(r[Role::kOutput])) deletes_answer_ = true;
    if (!Observes(f)) return;
    if (StatusInOutput(r, f) == Status::kOk) reads_say_ok_ = true;
    if (r[Role::kExists] != kNoValue) tells_absence_ = true;
    if (r[Role::kOutput] != kNoValue || r[Role::kValue] != kNoValue) has_results_ = true;
    if (r.Has(Role::kOutput) && !StatusInOutput(r, f)) reads_output_ = true;
  }

  Status StatusOf(const Record& r, FunctionId f) {
    if (Flag(r, Role::kUnknown) == true) return Status::kInfo;
    std::optional<Status> said;
    if (r.Has(Role::kStatus) && Text(r[Role::kStatus]) != "") {
      said = StatusNamed(values_, r[Role::kStatus]);
      if (!said) {
        Fail(r, "the status " + values_.ToShortText(r[Role::kStatus]) +
                    " is unknown: write ok, fail (it did not happen) or info (it may have)");
      }
    }
    const std::optional<Status> error =
        IsZero(r[Role::kError]) ? Status::kOk : StatusNamed(values_, r[Role::kError]);
    if (error == Status::kMismatch || error == Status::kAbsent) return *error;
    if (error == Status::kInfo || (error != Status::kOk && said != Status::kFail)) {
      return Status::kInfo;
    }
    if (said && said != Status::kOk) return *said;
    if (const auto ok = Flag(r, Role::kOk)) said = *ok ? Status::kOk : Status::kNo;
    if (const auto status = StatusInOutput(r, f); status && said != Status::kNo) said = status;
    const bool reads = f == kRead || f == kGet;
    // A table without outputs has "not found" and "timeout" in the place of the value.
    if (!said && reads && !reads_output_ && IsUnwrittenText(r, Role::kValue)) {
      const std::optional<Status> word = StatusNamed(values_, r[Role::kValue]);
      if (word == Status::kAbsent || word == Status::kInfo) return *word;
    }
    // Where the outputs are outcomes, another text may be an error, like "broken pipe".
    if (!said && r.ret.known && (Writes(f) || (reads && reads_say_ok_)) &&
        IsUnwrittenText(r, Role::kOutput)) {
      Fail(r, "the result " + values_.ToShortText(r[Role::kOutput]) +
                  " is unknown: write ok, fail (it did not happen) or info (it may have)");
    }
    // A field that only a cas uses is false in the output of every other function.
    const bool asks = f == kCas || f == kAcquire || f == kRelease;
    if (said == Status::kNo && structs_ && !asks && !affirmed_.contains(f)) return Status::kOk;
    if (!said && f == kCas && r.ret.known) {
      if (Answers(r) && !values_.IsList(r[Role::kOutput])) {
        Fail(r, "the cas returned " + values_.ToShortText(r[Role::kOutput]) +
                    ", which does not say whether it succeeded: write true or false");
      }
      // Go leaves out a field that is false if it has the tag omitempty.
      if (structs_ && affirmed_.contains(f) && r[Role::kOk] == kNoValue) return Status::kNo;
      if (structs_ && r[Role::kError] == kNoValue) {
        Fail(r, "the cas does not say whether it succeeded: give --columns ok=Output.NAME");
      }
    }
    return said.value_or(Status::kOk);
  }

  ValueId Result(const Record& r, Status status) {
    if (status == Status::kAbsent || Flag(r, Role::kExists) == false) return kNull;
    if (!has_results_ && !structs_) return kNoValue;
    return OrNull(r[reads_output_ || structs_ ? Role::kOutput : Role::kValue]);
  }

  void Completion(const Record& r, TimedOperation* op) {
    RawEvent& done = op->completion;
    const FunctionId f = done.function;
    Status status = StatusOf(r, f);
    const bool asks = f == kCas || f == kAcquire || f == kRelease || (versioned_ && Writes(f));
    if (status == Status::kNo && asks) status = Status::kMismatch;
    if (status == Status::kNo) {
      NoteOnce(r.origin, Observes(f) ? "a read that is not ok says nothing; if it means that the "
                                       "key is absent, give --columns exists=NAME"
                                     : "an update that is not ok may still have happened; write "
                                       "the status fail if it certainly did not");
      status = Status::kInfo;
    }
    if (status == Status::kAbsent && !Observes(f) && f != kDelete) status = Status::kMismatch;
    done.value = op->input;
    if (!IsZero(r[Role::kError])) done.error = r[Role::kError];
    if (status == Status::kFail || status == Status::kMismatch) {
      done.type = EventType::kFail;
      if (status == Status::kMismatch && op->ret) done.error = values_.String("mismatch");
      if (!op->ret) done.error = kNoValue;
      op->ret = op->ret.value_or(op->call);
    } else if (status == Status::kInfo || !op->ret) {
      done.type = EventType::kInfo;
    } else {
      done.type = EventType::kOk;
      done.error = kNoValue;
      Answer(r, status, op);
    }
  }

  void Answer(const Record& r, Status status, TimedOperation* op) {
    const FunctionId f = op->completion.function;
    ValueId& answer = op->completion.value;
    if (Observes(f)) {
      answer = Result(r, status);
      reads_values_ = reads_values_ || OrNull(answer) != kNull;
      reads_lists_ = reads_lists_ || values_.IsList(answer);
      if (stray_ == nullptr && r.stray != kNoValue) stray_ = &r;
    } else if (f == kDelete) {
      const bool told = r.Has(Role::kOutput) && !StatusInOutput(r, f);
      if (told && (deletes_answer_ || !structs_)) answer = r[Role::kOutput];
      if (status == Status::kAbsent) answer = values_.Int(0);
    } else if ((f == kTxn || f == kAcquire || f >= kWellKnownFunctions) && Answers(r)) {
      answer = r[Role::kOutput];
    }
  }

  /// A put that expects version 3 makes version 4, and compares nothing else.
  void AddVersion(const Record& r, TimedOperation* op) {
    RawEvent& done = op->completion;
    if (Observes(done.function)) {
      done.function = kRead;
      op->input = Pair(kNull, kNull);
      const ValueId seen = IsZero(r[Role::kSeenVersion]) ? kNull : r[Role::kSeenVersion];
      const bool absent = seen == kNull && IsZero(done.value);
      done.value = absent ? Pair(values_.Int(0), kNull) : Pair(seen, done.value);
      return;
    }
    const ValueId version = r.Has(Role::kVersion) ? r[Role::kVersion] : values_.Int(0);
    if (!Writes(done.function) || !values_.IsInt(version) || values_.AsInt(version) == INT64_MAX) {
      return Fail(r, "only a get or a put can have a Version, which is a number");
    }
    NoteOnce(r.origin, "a put succeeds only if the key has its Version, as in MIT's 6.5840");
    done.function = kCas;
    const ValueId next = values_.Int(values_.AsInt(version) + 1);
    done.value = op->input = Pair(next, values_.List(std::array{op->input}));
  }

  /// Appends of 1 and 2 make the string "12", which a table cannot tell from the number.
  void AsStrings(TimedOperation* op) {
    FunctionId& f = op->completion.function;
    f = f == kRead ? FunctionId{kGet} : f == kWrite ? FunctionId{kPut} : f;
    if (f != kGet && f != kPut && f != kAppend) return;
    for (ValueId* value : {&op->input, &op->completion.value}) {
      if (*value == kNull && (f != kGet || value != &op->input)) *value = values_.String("");
      if (values_.IsInt(*value)) *value = values_.String(Text(*value));
    }
  }

  /// A Go program reads "" or 0 from a key that is absent, and cannot tell that from the value.
  void ZeroIsAbsent(std::vector<TimedOperation>* operations) {
    const auto on_register = [](FunctionId f) {
      return f == kRead || f == kGet || Writes(f) || f == kCas || f == kDelete;
    };
    if (tells_absence_ || !std::ranges::all_of(used_, on_register)) return;
    ValueId zero = kNoValue;
    const ValueId empty = values_.String(""), nought = structs_ ? values_.Int(0) : kNoValue;
    for (const TimedOperation& op : *operations) {
      const RawEvent& done = op.completion;
      ValueId seen = Observes(done.function) && done.type == EventType::kOk ? done.value : kNoValue;
      if (seen == kNull) return;
      if (done.function == kCas) seen = values_.Elements(op.input)[0];
      if (zero != kNoValue || seen == kNoValue || (seen != empty && seen != nought)) continue;
      zero = seen;
      first_zero_ = op.origin;
    }
    if (zero == kNoValue) return;
    if (!names_.has_initial) {
      NoteOnce(first_zero_, values_.ToText(zero) + " is taken for an absent key, and is shown as " +
                                "null; --initial says otherwise");
    }
    const auto mapped = [&](ValueId value) { return value == zero ? kNull : value; };
    for (TimedOperation& op : *operations) {
      RawEvent& done = op.completion;
      if (names_.has_initial) {
        if (done.function != kDelete) continue;
        done.function = kWrite;
        done.value = op.input = zero;
      } else if (done.function == kCas) {
        const ValueId old = values_.Elements(op.input)[0], next = values_.Elements(op.input)[1];
        done.value = op.input = Pair(mapped(old), mapped(next));
      } else if (done.function != kDelete) {
        op.input = mapped(op.input);
        done.value = mapped(done.value);
      }
    }
  }

  const bool structs_;
  const RecordNames& names_;
  EventCollector* collector_;
  ValueTable& values_;
  std::unordered_map<ValueId, std::optional<FunctionId>> functions_;
  std::set<ValueId> guessed_;  // numbers of functions that nobody named
  std::set<FunctionId> observers_, used_;
  std::set<FunctionId> affirmed_;  // those of which some record says "true"
  std::unordered_set<ValueId> written_;
  std::set<std::string> noted_;
  const Record* stray_ = nullptr;  // a read with an unrecognised field
  Origin first_zero_;
  bool numbered_ = false;  // functions are numbers
  bool reads_say_ok_ = false;
  bool has_pairs_ = false, versioned_ = false, deletes_answer_ = false, tells_absence_ = false;
  bool has_results_ = false, reads_output_ = false, reads_values_ = false, reads_lists_ = false;
};

}  // namespace

std::vector<TimedOperation> OperationsOf(const std::vector<Record>& records, bool structs,
                                         const RecordNames& names, EventCollector* collector) {
  return RecordMeaning(structs, names, collector).Run(records);
}

}  // namespace cleave
