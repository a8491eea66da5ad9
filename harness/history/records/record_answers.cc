// See record_answers.h.
#include "harness/history/records/record_answers.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/history/reading/event_fields.h"

namespace cleave {
namespace {

/// Whether a map has a field like "value" or "found", as the struct of a response has.
bool HasFieldOfResponse(const ValueTable& values, ValueId map) {
  std::vector<std::string> names;
  for (size_t i = 0; i < values.Elements(map).size(); i += 2) {
    names.push_back(Format("Output.{}", values.AsText(values.Elements(map)[i])));
  }
  return names.empty() || std::ranges::any_of(RecordColumns(names, {}), [](const auto& column) {
           return column.role < RecordRole::kIgnored;
         });
}

bool IsNamedColumn(const RecordNames& given, std::string_view role) {
  return std::ranges::any_of(given.columns, [&](const auto& named) { return named.first == role; });
}

}  // namespace

bool RecordAnswers::Answers(const Record& r, FunctionId f) {
  const ValueId output = r[Role::kOutput];
  if (in_.IsZero(output) || output == r[Role::kValue] || outcomes_.InOutput(r, f)) return false;
  return !in_.Is(output, ValueKind::kMap) || !in_.values.Elements(output).empty();
}

bool RecordAnswers::LeaveOutAnswer(RecordGuess kind, const Record& r, Role role, FunctionId f) {
  return !in_.given.trusts_invocations && in_.Guess(kind, r.origin, [&] {
    return Format(
        "the model does not use \"{}\" of a {}: give --trust invocation if it does not matter, or "
        "a model of your own",
        in_.Column(role), in_.Name(f));
  });
}

void RecordAnswers::Complete(const Record& r, TimedOperation* op) {
  RawEvent& done = op->completion;
  const FunctionId f = done.function;
  const Status status = outcomes_.Of(r, f);
  done.value = op->input;
  if (!in_.IsZero(r[Role::kError])) done.error = r[Role::kError];
  if (status == Status::kFail || status == Status::kMismatch) {
    done.type = EventType::kFail;
    if (status == Status::kMismatch && op->ret) OfMismatch(r, &done);
    if (!op->ret) done.error = kNoValue;
    op->ret = op->ret.value_or(op->call);
  } else if (status == Status::kInfo || !op->ret) {
    done.type = EventType::kInfo;
  } else {
    done.type = EventType::kOk;
    done.error = kNoValue;
    if (in_.Observes(f)) {
      OfRead(r, status, op);
    } else if (in_.exact) {
      ForModel(r, status, &done);
    } else if (f == kDelete) {
      OfDelete(r, status, &done);
    } else {
      OfUpdate(r, op);
    }
  }
  // In Go's structs, false in the field Ok may well be what a user's function returns.
  if (in_.exact && !in_.OnRegister(f) && !in_.Observes(f) && op->ret && r.Has(Role::kOk) &&
      !outcomes_.habits(f).answers() && !IsNamedColumn(in_.given, "ok") &&
      in_.IsZero(r[Role::kError])) {
    const bool other = in_.Guess(RecordGuess::kFlagIsResult, r.origin, [&] {
      const std::string name = in_.Column(Role::kOk);
      return Format(
          "\"{}\" is taken for the outcome of a {}: give --columns output={} if it is the result, "
          "otherwise ok={}",
          name, in_.Name(f), name, name);
    });
    if (!other) return;
    done.type = EventType::kOk;
    done.value = r[Role::kOk];
  }
}

void RecordAnswers::OfMismatch(const Record& r, RawEvent* done) {
  done->error = in_.values.String("mismatch");
  if (done->function != kCas || !Answers(r, kCas)) return;
  if (in_.exact || LeaveOutAnswer(RecordGuess::kUpdateAnswers, r, Role::kOutput, kCas)) {
    done->observed = r[Role::kOutput];
  }
}

void RecordAnswers::OfRead(const Record& r, Status status, TimedOperation* op) {
  RawEvent& done = op->completion;
  const FunctionId f = done.function;
  const Role role = outcomes_.reads_output() || in_.structs ? Role::kOutput : Role::kValue;
  const bool absent = status == Status::kAbsent || outcomes_.Flag(r, Role::kExists) == false;
  const bool has_results = in_.structs || outcomes_.reads_have_results();
  done.value = absent ? kNull : !has_results ? kNoValue : r[role] == kNoValue ? missing_ : r[role];
  reads_values_ = reads_values_ || in_.OrNull(done.value) != kNull;
  const bool contradicts =
      status != Status::kAbsent && absent && !in_.IsZero(r[role]) && in_.written.contains(r[role]);
  const bool has_argument = role == Role::kOutput && !in_.IsZero(r[Role::kValue]) &&
                            r[Role::kValue] != done.value && !in_.exact;
  if (contradicts || (has_argument && !in_.structs && !absent && !r.Has(role))) {
    in_.Guess(RecordGuess::kLostMeaning, r.origin, [&] {
      const std::string name = in_.Column(contradicts ? Role::kExists : Role::kValue);
      return Format("the {} has a value, and yet it found no key: give --columns {}", in_.Name(f),
                    contradicts ? Format("ignore={} if it returned the value", name)
                                : Format("output={} if that column has the results", name));
    });
  } else if (has_argument) {
    in_.NoteUnused(r, Role::kValue, f);
  }
  if (absent || !has_results) return;
  if (r[role] != kNoValue) return DoubtResult(r, op);
  in_.omits_values = true;
  // Where other reads say null, this one may have lost its result.
  if (in_.given.omitted == RecordNames::Omitted::kUnknown) done.value = kNoValue;
  if (in_.given.omitted != RecordNames::Omitted::kUnsaid) return;
  if (done.value == kNull && r.Has(Role::kExists)) {
    in_.Guess(RecordGuess::kLostAnswer, r.origin, [&] {
      return Format(
          "the {} found its key and has no value, which counts as absent: give --omitted zero if "
          "zero need not be told from an absent key",
          in_.Name(f));
    });
  }
  if (!outcomes_.reads_null()) return;
  const auto words = [&] {
    return Format(
        "the {} has no \"{}\": give --omitted zero if it found no key, otherwise --omitted unknown",
        in_.Name(f), in_.Column(role));
  };
  if (in_.Guess(RecordGuess::kSilentOutcome, r.origin, words)) done.value = kNoValue;
}

/// A result that nobody wrote is an anomaly, unless it is the store's way to say something else.
void RecordAnswers::DoubtResult(const Record& r, TimedOperation* op) {
  ValueId& result = op->completion.value;
  if (in_.exact || !in_.Reads(op->completion.function) || result == kNull) return;
  const auto is_map = [&](ValueId value) { return in_.Is(value, ValueKind::kMap); };
  const bool asks_map = outcomes_.reads_output() && is_map(r[Role::kValue]) &&
                        !in_.values.Elements(r[Role::kValue]).empty() && r[Role::kValue] != result;
  if (!asks_map && in_.written.contains(result)) return;
  if (asks_map || (is_map(result) && (in_.registers || in_.used.contains(kAppend)) && !wrapped_ &&
                   (!in_.writes_maps || HasFieldOfResponse(in_.values, result)))) {
    wrapped_ = true;
    const Role role = asks_map || !outcomes_.reads_output() ? Role::kValue : Role::kOutput;
    const std::string option = role == Role::kValue ? "value" : "output";
    if (IsNamedColumn(in_.given, option)) return;
    in_.Guess(asks_map ? RecordGuess::kLostMeaning : RecordGuess::kWrapped, r.origin, [&] {
      const std::string name = in_.Column(role);
      return Format(
          "the map in \"{}\" is taken for one value: give --columns {}={}.FIELD if one of its "
          "fields is the value, otherwise {}={}",
          name, option, name, option, name);
    });
    return;
  }
  constexpr size_t kLongestWord = 64;  // so that strings that grow cost no time
  const bool is_word = in_.IsText(result) ? in_.values.AsText(result).size() <= kLongestWord
                                          : in_.values.IsInt(result) && in_.registers;
  if (!is_word || outcomes_.IsSettled(result)) return;
  if (!SoundsAbsent(in_.IsText(result) ? in_.values.AsText(result) : in_.Text(result))) return;
  const bool other = in_.Guess(RecordGuess::kAbsentWord, r.origin, [&] {
    const std::string word = Excerpt(in_.Text(result));
    return Format(
        "a read returned {}, which nobody wrote: give --outcomes '{}=absent' if it found no key, "
        "otherwise '{}=value'",
        word, word, word);
  });
  if (other) result = kNull;
}

void RecordAnswers::OfDelete(const Record& r, Status status, RawEvent* done) {
  const RecordOutcomes::Habits &deletes = outcomes_.habits(kDelete),
                               &write = outcomes_.habits(kWrite), &put = outcomes_.habits(kPut);
  const ValueId output = r[Role::kOutput];
  const bool told = r.Has(Role::kOutput) && !outcomes_.InOutput(r, kDelete);
  if (told && (deletes.answers() || !in_.structs)) done->value = output;
  std::optional<bool> found = outcomes_.Flag(r, Role::kExists);
  // A field that only reads use is false in every other record.
  if (found && !deletes.exists.yes && (write.exists.no || put.exists.no)) {
    in_.NoteUnused(r, Role::kExists, kDelete);
    found.reset();
  }
  if (status == Status::kAbsent) found = false;
  if (!found && in_.Is(output, ValueKind::kTrue)) {
    // If no delete says false, true may only acknowledge it, as it does a write.
    const bool acknowledges = write.outputs.yes || put.outputs.yes;
    if (deletes.outputs.no ||
        (!acknowledges && LeaveOutAnswer(RecordGuess::kUpdateAnswers, r, Role::kOutput, kDelete))) {
      found = true;
    }
  } else if (!found && !told && (deletes.exists.yes || deletes.outputs.yes)) {
    const auto words = [] {
      return std::string("the delete does not say whether it found its key: give --omitted ") +
             "zero if it did not, otherwise --omitted unknown";
    };
    const RecordNames::Omitted omitted = in_.given.omitted;
    if (omitted == RecordNames::Omitted::kZero ||
        (omitted == RecordNames::Omitted::kUnsaid &&
         in_.Guess(RecordGuess::kUpdateAnswers, r.origin, words))) {
      found = false;
    }
  }
  if (!found) return;
  if (!in_.IsZero(output) && told && !in_.IsBool(output) && output != in_.values.Int(*found)) {
    LeaveOutAnswer(RecordGuess::kLostAnswer, r, Role::kOutput, kDelete);
  }
  done->value = in_.values.Int(*found);
}

void RecordAnswers::OfUpdate(const Record& r, TimedOperation* op) {
  RawEvent& done = op->completion;
  const FunctionId f = done.function;
  const ValueId output = r[Role::kOutput];
  if (const RecordOutcomes::Truths exists = outcomes_.habits(f).exists; exists.yes) {
    if (exists.no) LeaveOutAnswer(RecordGuess::kLostAnswer, r, Role::kExists, f);
    in_.NoteUnused(r, Role::kExists, f);
  }
  if (!Answers(r, f) || output == op->input) return;
  if (f == kTxn || f == kAcquire || f >= kWellKnownFunctions) {
    done.value = output;
    return;
  }
  if (f == kCas && std::ranges::contains(in_.values.Elements(op->input), output)) return;
  const bool swaps = in_.Writes(f) && in_.registers && !in_.versioned;
  if (LeaveOutAnswer(swaps ? RecordGuess::kUpdateAnswers : RecordGuess::kLostAnswer, r,
                     Role::kOutput, f)) {
    done.function = kCas;
    done.value = op->input = in_.Pair(output, op->input);
    return;
  }
  const bool may_be_error = in_.Is(output, ValueKind::kMap) ||
                            (in_.IsText(output) && SoundsLikeOutage(in_.values.AsText(output)));
  if (may_be_error && !in_.written.contains(output) &&
      LeaveOutAnswer(RecordGuess::kFailure, r, Role::kOutput, f)) {
    done.type = EventType::kInfo;
  }
}

void RecordAnswers::ForModel(const Record& r, Status status, RawEvent* done) {
  const FunctionId f = done->function;
  const RecordOutcomes::Habits& habits = outcomes_.habits(f);
  const bool by_exists = !habits.answers() && habits.exists.yes;
  const Role role = by_exists ? Role::kExists : Role::kOutput;
  if (habits.answers() && habits.exists.yes)
    LeaveOutAnswer(RecordGuess::kLostAnswer, r, Role::kExists, f);
  if (r[role] != kNoValue) {
    done->value = r[role];
  } else if (status == Status::kAbsent) {
    done->value = in_.values.Int(0);
  } else if (by_exists || habits.answers()) {
    // Go leaves out false, 0 and "" if the field has the tag omitempty.
    const auto words = [&] {
      return Format(
          "the {} has no \"{}\", so its result is null: give --omitted zero if it is false, 0 or "
          "\"\", otherwise --omitted ok or --omitted unknown",
          in_.Name(f), in_.Column(role));
    };
    switch (in_.given.omitted) {
      case RecordNames::Omitted::kZero:
        done->value = by_exists || habits.outputs.yes    ? in_.values.Bool(false)
                      : in_.values.IsInt(habits.example) ? in_.values.Int(0)
                      : in_.IsText(habits.example)       ? in_.values.String("")
                                                         : kNull;
        break;
      case RecordNames::Omitted::kOk: done->value = kNull; break;
      case RecordNames::Omitted::kUnknown: done->value = kNoValue; break;
      case RecordNames::Omitted::kUnsaid:
        done->value = in_.Guess(RecordGuess::kSilentOutcome, r.origin, words) ? kNoValue : kNull;
    }
  } else if (!in_.OnRegister(f)) {
    in_.lacks_answers = true;
  }
}

}  // namespace cleave
