// See record_outcomes.h.
#include "harness/history/records/record_outcomes.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/history/reading/event_fields.h"

namespace cleave {
namespace {

constexpr char kUnknownOutcome[] =
    " is unknown: write ok, fail (it did not happen) or info (it may have), or give --outcomes "
    "WORD=MEANING. MEANING may also be absent (a read found no key) or mismatch (a cas failed)";

}  // namespace

RecordOutcomes::Habits& RecordOutcomes::Habit(FunctionId f) {
  // With the well-known functions, so that a look at one of these moves no other.
  if (f >= habits_.size()) habits_.resize(size_t{f} + 1 + kWellKnownFunctions);
  return habits_[f];
}

bool RecordOutcomes::reads_null() const {
  return reads_output_ || in_.structs ? null_outputs_ : null_values_;
}

const std::string* RecordOutcomes::Given(ValueId value, bool in_part) const {
  if (in_.given.outcomes.empty() || value == kNoValue) return nullptr;
  const std::string text = in_.Text(value);
  for (const auto& [word, meaning] : in_.given.outcomes) {
    if (in_part ? text.find(word) != text.npos : text == word) return &meaning;
  }
  return nullptr;
}

std::optional<RecordStatus> RecordOutcomes::Named(ValueId value) {
  if (value == kNoValue) return std::nullopt;
  if (value >= named_.size()) named_.resize(in_.values.size());
  if (named_[value] == 0) {
    const std::string* meaning = Given(value, false);
    const auto status = meaning ? StatusOfWord(*meaning) : StatusNamed(in_.values, value);
    named_[value] = status ? 2 + static_cast<uint8_t>(*status) : 1;
  }
  if (named_[value] == 1) return std::nullopt;
  return static_cast<Status>(named_[value] - 2);
}

/// An error often names its key, so the options need only name a part of it.
std::optional<RecordStatus> RecordOutcomes::OfError(ValueId error) {
  if (in_.IsZero(error)) return Status::kOk;
  const std::string* meaning = Given(error, true);
  return meaning ? StatusOfWord(*meaning) : Named(error);
}

std::optional<bool> RecordOutcomes::Flag(const Record& r, Role role) {
  if (!r.Has(role)) return std::nullopt;
  if (in_.IsBool(r[role])) return !in_.IsZero(r[role]);
  if (const std::optional<Status> status = Named(r[role])) return status == Status::kOk;
  const std::string text = in_.Text(r[role]);
  if (text == "1" || text == "t" || PlainName(text) == "y") return true;
  if (text == "0" || text == "f" || PlainName(text) == "n") return false;
  in_.Fail(r, Format("{} is neither true nor false", in_.values.ToShortText(r[role])));
  return std::nullopt;
}

std::optional<RecordStatus> RecordOutcomes::InOutput(const Record& r, FunctionId f) {
  const ValueId output = r[Role::kOutput];
  if (output == kNoValue) return std::nullopt;
  if (IsSettled(output)) return Named(output);
  const bool text = in_.IsText(output);
  if (in_.Observes(f) && (!text || in_.structs)) return std::nullopt;
  if (f == kDelete && !text) return std::nullopt;  // whether the key was there
  // The word may be the value that was written, or the one that it replaced.
  if (text && in_.written.contains(output)) return std::nullopt;
  std::optional<Status> status = Named(output);
  if (f == kCas && in_.values.IsInt(output) && r[Role::kOk] == kNoValue && !r.Has(Role::kStatus)) {
    if (in_.values.AsInt(output) == 0) status = Status::kNo;
    if (in_.values.AsInt(output) == 1) status = Status::kOk;
  }
  if (text && PlainName(in_.Text(output)).starts_with("error")) return Status::kInfo;
  return status && in_.exact && !in_.Observes(f) ? OfResultForModel(r, f, *status) : status;
}

/// A user's model gets a result like false or "conflict" as it is. But the model may expect that
/// Cleave has made a failure of it.
std::optional<RecordStatus> RecordOutcomes::OfResultForModel(const Record& r, FunctionId f,
                                                             Status usual) {
  if (usual == Status::kInfo) return usual;
  if (usual == Status::kOk) return std::nullopt;
  if (usual == Status::kNo && !in_.Asks(f) && !in_.Writes(f)) return std::nullopt;
  const bool mismatch = usual == Status::kNo ? in_.Asks(f) : usual != Status::kFail;
  if (mismatch && in_.given.model_takes_mismatch) return usual;
  const bool other = in_.Guess(RecordGuess::kRefusal, r.origin, [&] {
    const std::string word = Excerpt(in_.Text(r[Role::kOutput]));
    return Format(
        "the model gets {} as the result of a {} that happened: give --outcomes {}=value, or "
        "{}=fail",
        word, in_.Name(f), word, word);
  });
  return other ? std::optional(usual) : std::nullopt;
}

bool RecordOutcomes::IsUnwrittenText(ValueId value) const {
  return !in_.structs && !in_.used.contains(kAppend) && in_.IsText(value) && !in_.IsZero(value) &&
         !in_.written.contains(value) && !IsSettled(value);
}

/// The true or false with which a record tells its outcome.
std::optional<bool> RecordOutcomes::Succeeded(const Record& r, FunctionId f) {
  if (const auto ok = Flag(r, Role::kOk)) return ok;
  const std::optional<Status> status = InOutput(r, f);
  if (status == Status::kNo) return false;
  if (status == Status::kOk && !in_.IsText(r[Role::kOutput])) return true;
  return std::nullopt;
}

void RecordOutcomes::Learn(const Record& r, FunctionId f) {
  const ValueId output = r[Role::kOutput];
  const std::optional<Status> in_output = InOutput(r, f);
  Habits& habits = Habit(f);
  habits.flags.Add(Succeeded(r, f));
  habits.exists.Add(Flag(r, Role::kExists));
  if (in_.IsBool(output)) habits.outputs.Add(!in_.IsZero(output));
  habits.affirmed = habits.affirmed || habits.flags.yes || in_output == Status::kOk;
  habits.status_ok = habits.status_ok || Named(r[Role::kStatus]) == Status::kOk;
  if (!in_.IsZero(output)) habits.example = output;
  for (const std::optional<Status> word : {in_output, Named(r[Role::kStatus])}) {
    habits.refused = habits.refused || word == Status::kFail || word == Status::kMismatch;
  }
  if (!in_.IsZero(r[Role::kError])) {
    habits.refused = habits.refused || OfError(r[Role::kError]) == Status::kMismatch;
    if (in_.Writes(f)) errors_of_writes_.Add(r[Role::kError]);
  }
  if (!in_.Observes(f)) return;
  reads_have_results_ = reads_have_results_ || output != kNoValue || r[Role::kValue] != kNoValue;
  reads_say_ok_ = reads_say_ok_ || in_output == Status::kOk;
  reads_output_ = reads_output_ || (r.Has(Role::kOutput) && !in_output);
  if (!r.ret.known || !in_.IsZero(r[Role::kError]) || Flag(r, Role::kOk) == false) return;
  if (r.Has(Role::kStatus) && Named(r[Role::kStatus]) != Status::kOk) return;
  null_outputs_ = null_outputs_ || output == kNull;
  null_values_ = null_values_ || r[Role::kValue] == kNull;
}

/// An error that Cleave does not know says nothing. But it may be the store's answer.
RecordStatus RecordOutcomes::OfUnknownError(const Record& r, FunctionId f, Status status) {
  const ValueId error = r[Role::kError];
  const bool finds = in_.Reads(f) || f == kDelete;
  // A write cannot miss its key, so its errors mean something else.
  if ((!finds && f != kCas) || !r.ret.known || errors_of_writes_.contains(error)) return status;
  if (in_.IsBool(error) || SoundsLikeOutage(in_.Text(error))) return status;
  const bool other = in_.Guess(RecordGuess::kErrorAnswers, r.origin, [&] {
    const std::string word = Excerpt(in_.Text(error));
    return Format(
        "the error \"{}\" is unknown, so the {} says nothing: give --outcomes '{}={}' if it is the "
        "store's answer, otherwise '{}=info'",
        word, in_.Name(f), word, finds ? "absent" : "mismatch", word);
  });
  return !other ? status : finds ? Status::kAbsent : Status::kMismatch;
}

/// The outcome if the status or the error says that something went wrong.
std::optional<RecordStatus> RecordOutcomes::OfFailure(const Record& r, FunctionId f,
                                                      std::optional<Status> said) {
  const ValueId text = r[Role::kError];
  const std::optional<Status> error = OfError(text);
  if (error == Status::kOk && (!said || said == Status::kOk)) return std::nullopt;
  if (error == Status::kInfo || error == Status::kAbsent) return error;
  if (error && error != Status::kOk && Given(text, true) != nullptr) return error;
  Status status = error == Status::kMismatch                      ? *error
                  : error == Status::kOk || said == Status::kFail ? *said
                                                                  : Status::kInfo;
  if (!error) status = OfUnknownError(r, f, status);
  // "failed" beside "connection reset" is no proof, and a conflict may be one of transactions.
  const ValueId word = error == Status::kOk ? r[Role::kStatus] : text;
  const std::string plain = PlainName(in_.Text(word));
  const bool doubtful = status == Status::kFail
                            ? !error && !in_.Observes(f) && plain.find("refused") == plain.npos
                            : f == kCas && plain == "conflict" && !IsSettled(word);
  if (!doubtful) return status;
  const bool other = in_.Guess(RecordGuess::kFailure, r.origin, [&] {
    const std::string part = Excerpt(in_.Text(word));
    const char* meaning = status == Status::kFail ? "fail" : "mismatch";
    return Format(
        "the {} with \"{}\" counts as a {}: give --outcomes '{}={}' if that is certain, otherwise "
        "'{}=info'",
        in_.Name(f), part, meaning, part, meaning, part);
  });
  return other ? Status::kInfo : status;
}

/// For a record without a flag, where other records have one, or where one is needed. Go leaves out
/// a field that is false if it has the tag omitempty.
RecordStatus RecordOutcomes::OfSilence(const Record& r, FunctionId f, bool said) {
  const Habits& habits = Habit(f);
  const bool flagged = habits.flags.yes || habits.flags.no;
  const bool has_result = !in_.IsZero(r[Role::kOutput]) || r.Has(Role::kExists) ||
                          (in_.Observes(f) && !in_.IsZero(r[Role::kValue]));
  const bool untold = f == kCas && !said && !has_result && !habits.refused && !flagged;
  const bool silent = (in_.Asks(f) && flagged) || untold ||
                      (!said && !has_result && (habits.affirmed || habits.status_ok));
  if (!silent) return Status::kOk;
  in_.lacks_answers = in_.lacks_answers || untold;
  const Status zero = in_.Observes(f) ? Status::kOk : Status::kNo;
  switch (in_.given.omitted) {
    case RecordNames::Omitted::kZero: return zero;
    case RecordNames::Omitted::kOk: return Status::kOk;
    case RecordNames::Omitted::kUnknown: return Status::kInfo;
    case RecordNames::Omitted::kUnsaid: break;
  }
  const bool is_false = in_.structs && f == kCas && !said && habits.affirmed &&
                        r[Role::kOk] == kNoValue && !habits.flags.no;
  if (in_.structs && untold && !is_false && r[Role::kError] == kNoValue) {
    in_.Fail(r, "the cas does not say whether it succeeded: give --columns ok=Output.NAME");
  }
  const auto words = [&] {
    return Format(
        "the {} does not say whether it succeeded: give --omitted zero if a missing field is "
        "false, otherwise --omitted ok or --omitted unknown",
        in_.Name(f));
  };
  if (in_.Asks(f) && habits.flags.yes && !is_false) {
    in_.Guess(RecordGuess::kLostAnswer, r.origin, words);
  }
  if (in_.Guess(RecordGuess::kSilentOutcome, r.origin, words)) return Status::kInfo;
  return is_false ? Status::kNo : Status::kOk;
}

/// The outcome if neither the status nor the error says that something went wrong.
RecordStatus RecordOutcomes::OfAnswer(const Record& r, FunctionId f, std::optional<Status> said) {
  const ValueId output = r[Role::kOutput];
  if (const auto ok = Flag(r, Role::kOk)) said = *ok ? Status::kOk : Status::kNo;
  if (const auto status = InOutput(r, f); status && said != Status::kNo) said = status;
  if (said && said != Status::kOk) return *said;
  // A table without outputs has "not found" and "timeout" in the place of the value.
  if (const ValueId value = r[Role::kValue]; in_.Reads(f) && !reads_output_ && !in_.structs) {
    const std::optional<Status> word = Named(value);
    if (word && IsSettled(value)) return *word;
    const bool fits = word == Status::kAbsent || (word == Status::kInfo && !said);
    if (fits && IsUnwrittenText(value)) return *word;
  }
  if (!r.ret.known) return Status::kOk;
  // Where the outputs are outcomes, another text may be an error, like "broken pipe".
  const bool of_outcomes = (in_.Writes(f) && !in_.exact) || (in_.Reads(f) && reads_say_ok_);
  if (!said && of_outcomes && IsUnwrittenText(output)) {
    in_.Fail(r, Format("the result {}{}", in_.values.ToShortText(output), kUnknownOutcome));
  }
  if (!said && f == kCas && !in_.exact && !in_.IsZero(output) && !Named(output) &&
      !in_.values.IsList(output) && !Habit(f).flags.yes) {
    in_.Fail(
        r,
        Format("the cas returned {}, which does not say whether it succeeded: write true or false",
               in_.values.ToShortText(output)));
  }
  const bool told = Succeeded(r, f).has_value() || (in_.exact && r.Has(Role::kOutput));
  return told ? Status::kOk : OfSilence(r, f, said.has_value());
}

/// False is a mismatch for a cas, and no proof of failure for a write.
RecordStatus RecordOutcomes::OfNo(const Record& r, FunctionId f) {
  // A field that only a cas uses is false in the output of every other function.
  if (in_.structs && !in_.Asks(f) && !Habit(f).affirmed && !r.Has(Role::kStatus) &&
      !(in_.exact && Habit(f).outputs.no)) {
    return Status::kOk;
  }
  if (in_.Asks(f) || (in_.versioned && in_.Writes(f))) return Status::kMismatch;
  const Habits &write = Habit(kWrite), &put = Habit(kPut), &cas = Habit(kCas);
  const bool writes_succeed = write.affirmed || put.affirmed;
  const bool unused = !Habit(f).affirmed && !writes_succeed && cas.flags.yes;
  // In Go, `value, ok := m[key]` makes ok say whether the key was found.
  const bool writes_fail = writes_succeed && (write.flags.no || put.flags.no);
  const bool finds = !unused && (in_.Reads(f) || f == kDelete) && !writes_fail && !reads_null() &&
                     !Habit(f).exists.no;
  if (IsSettled(r[Role::kOk])) return Named(r[Role::kOk]).value_or(Status::kOk);
  const auto words = [&] {
    return Format("a {} that is not ok says nothing: give --outcomes {}{}, otherwise {}=info",
                  in_.Name(f), Excerpt(in_.Text(r[Role::kOk])),
                  unused ? "=ok if only a cas uses the field" : "=absent if it found no key",
                  Excerpt(in_.Text(r[Role::kOk])));
  };
  if ((unused || finds) && r.Has(Role::kOk) && r.ret.known) {
    if (!in_.Guess(RecordGuess::kErrorAnswers, r.origin, words)) return Status::kInfo;
    return unused ? Status::kOk : Status::kAbsent;
  }
  in_.NoteOnce(r.origin, in_.Observes(f)
                             ? "a read that is not ok says nothing; if it means that the key is "
                               "absent, give --columns exists=NAME"
                             : "an update that is not ok may still have happened; write the "
                               "status fail if it certainly did not");
  return Status::kInfo;
}

RecordStatus RecordOutcomes::Of(const Record& r, FunctionId f) {
  if (Flag(r, Role::kUnknown) == true) return Status::kInfo;
  std::optional<Status> said;
  if (r.Has(Role::kStatus) && !(in_.IsText(r[Role::kStatus]) && in_.IsZero(r[Role::kStatus]))) {
    said = Named(r[Role::kStatus]);
    if (!said) {
      in_.Fail(
          r, Format("the status {}{}", in_.values.ToShortText(r[Role::kStatus]), kUnknownOutcome));
    }
  }
  const std::optional<Status> failure = OfFailure(r, f, said);
  Status status = failure ? *failure : OfAnswer(r, f, said);
  if (status == Status::kNo) status = OfNo(r, f);
  const bool finds = in_.Observes(f) || f == kDelete;
  return status == Status::kAbsent && !finds ? Status::kMismatch : status;
}

}  // namespace cleave
