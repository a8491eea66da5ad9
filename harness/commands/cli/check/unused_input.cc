// See unused_input.h.
#include "harness/commands/cli/check/unused_input.h"

#include <algorithm>

#include "checkers/function_named.h"
#include "checkers/initial_value.h"
#include "checkers/promise.h"
#include "checkers/register/register_ops.h"
#include "checkers/sessions/consistency.h"
#include "checkers/shapes/forms.h"
#include "checkers/shapes/signatures.h"
#include "checkers/stronger_proof.h"
#include "harness/base/format.h"
#include "harness/base/visible_text.h"
#include "harness/history/checks.h"
#include "harness/history/records/record_roles.h"
#include "workloads/own/workload_file.h"

namespace cleave {
namespace {

/// Whether a value says no more than that an object begins empty.
bool MeansEmpty(const Json& value) {
  return value.is_structured() ? value.empty()
                               : value.is_null() || value == 0 || value == "" || value == false;
}

bool HasPart(const ValueTable& values, ValueId whole, ValueId part) {
  if (whole == kNoValue) return false;
  if (whole == part) return true;
  const auto inside = [&](ValueId element) { return HasPart(values, element, part); };
  return values.kind(whole) >= ValueKind::kList &&
         std::ranges::any_of(values.Elements(whole), inside);
}

/// `words` has each word between blanks.
bool IsOneOf(const std::string& name, std::string_view words) {
  return words.contains(Format(" {} ", PlainName(name)));
}

class UnusedInputFinder {
 public:
  UnusedInputFinder(const GivenInput& given, const RecordedRun& run, const Judges& judges,
                    const CheckResult& result)
      : given_(given),
        run_(run),
        history_(run.history),
        values_(run.history.values()),
        judges_(judges),
        result_(result),
        own_(judges.own && judges.own->HasOwnCheck()),
        checker_(own_ ? "" : FindChecker(judges.checkers.front())->name),
        valid_(result.verdict == Verdict::kValid),
        invalid_(result.verdict == Verdict::kInvalid) {}

  UnusedInput Run() {
    OptionsOfModels();
    OptionsOfFormats();
    for (const std::string& function : given_.file.uninvoked) UninvokedFunction(function);
    for (const FieldBeside& field : given_.file.beside) {
      FieldAsInitial(field);
      if (own_) continue;
      FieldAsLimit(field);
      FieldAsQuestion(field);
    }
    return std::move(found_);
  }

 private:
  void Doubt(const std::string& why) {
    if ((valid_ || invalid_) && found_.doubt.empty()) found_.doubt = why;
  }

  /// `where` is the model or the kind of file. `matters`: the option could change the verdict.
  void Idle(const std::string& option, const std::string& where, bool matters = false,
            const std::string& advice = "leave it out") {
    const std::string note = Format("{} has no effect on {}", option, where);
    found_.notes.push_back(note);
    if (matters) Doubt(Format("{}, and could have changed the verdict: {}", note, advice));
  }

  Verdict VerdictWith(std::string_view checker, CheckOptions options) const {
    options.witnesses = nullptr;
    options.max_anomalies = 1;
    return RunChecker(*FindChecker(checker), history_, options).verdict;
  }

  bool Has(CheckInfo::Trait trait) const { return CheckNamed(checker_).Has(trait); }

  void OptionsOfModels() {
    const CheckOptions &options = given_.options, usual;
    const std::string model = Format("the model {}", own_ ? judges_.own->name() : checker_);
    // The reader of records needs --initial 0 also for a user's model.
    const Json initial = ParseJson(options.initial);
    if (!initial.is_null() && !TakesInitial(checker_, options.initial) &&
        !(own_ && MeansEmpty(initial))) {
      Idle(given_.file.initial.empty() ? "--initial" : "the file's field \"initial\"", model,
           InitialMatters(initial),
           "record the operations that made the initial state, or give --initial null");
    }
    if (options.permits != usual.permits && !Has(CheckInfo::kPermits)) {
      const bool matters = invalid_ && Has(CheckInfo::kLocks) &&
                           VerdictWith("semaphore", options) != Verdict::kInvalid;
      Idle("--permits", model, matters, "give --model semaphore");
    }
    if (!Has(CheckInfo::kLeases)) {
      const bool matters = invalid_ && Has(CheckInfo::kLocks);
      if (options.lease > 0) Idle("--lease", model, matters, "give --model lock");
      if (options.owner_field != usual.owner_field)
        Idle("--owner-field", model, matters, "give --model lock");
    }
    if (options.bank_total && !Has(CheckInfo::kBalances)) Idle("--bank-total", model);
    if (options.negative_balances && !Has(CheckInfo::kBalances)) Idle("--negative-balances", model);
    if (options.group_size != usual.group_size && !Has(CheckInfo::kGroupSize)) {
      Idle("--group-size", model);
    }
    if (!Has(CheckInfo::kElleOptions)) OptionsOfTransactions(model);
  }

  /// These options only forbid more, and nothing that a linearizable history has.
  void OptionsOfTransactions(const std::string& model) {
    const CheckOptions& options = given_.options;
    std::vector<const char*> idle;
    if (!options.anomalies.empty()) idle.push_back("--anomalies");
    if (options.wfr_keys) idle.push_back("--wfr-keys");
    if (options.sequential_keys) idle.push_back("--sequential-keys");
    if (options.linearizable_keys) idle.push_back("--linearizable-keys");
    const bool sessions = std::ranges::any_of(
        ConsistencyLevels(),
        [&](const ConsistencyLevelInfo& level) { return level.checker == checker_; });
    const bool matters =
        !idle.empty() && valid_ && sessions &&
        VerdictWith(LinearizabilityChecker(history_), judges_.options) != Verdict::kValid;
    for (const char* option : idle) {
      Idle(option, model, matters, "leave it out, or give --model rw-register");
    }
  }

  bool Mentions(const Json& value) const {
    if (FindJsonText(values_, DumpJson(value)) != kNoValue) return true;
    return value.is_structured() &&
           std::any_of(value.begin(), value.end(), [&](const Json& v) { return Mentions(v); });
  }

  bool InitialMatters(const Json& initial) const {
    if (MeansEmpty(initial)) return false;
    if (!Has(CheckInfo::kCollection)) return true;
    // Reads should show the first elements, and elements that nobody shows explain no anomaly.
    if (initial.is_structured()) return valid_ || Mentions(initial);
    // A single value is no collection, but it may be the element that came from nowhere.
    const ValueId element = FindJsonText(values_, DumpJson(initial));
    const auto adds = [&](const Operation& op) { return op.input == element; };
    return invalid_ && IsCited(element) && std::ranges::none_of(history_.operations(), adds);
  }

  bool IsCited(ValueId value) const {
    for (const Anomaly& anomaly : result_.anomalies) {
      for (const uint32_t i : anomaly.operations) {
        const Operation& op = history_.operations()[i];
        if (HasPart(values_, op.input, value) || HasPart(values_, op.output, value)) return true;
      }
    }
    return false;
  }

  /// Its events are auxiliary only if the model has no such function.
  void UninvokedFunction(const std::string& function) {
    const auto has = [&](const Signature& one) {
      return std::ranges::contains(one.functions, function);
    };
    if (!own_ && std::ranges::none_of(SignaturesOf(checker_), has)) return;
    Doubt(
        Format("the events of {} have no invocations, and could change the verdict: add those, or "
               "remove the events",
               VisibleText(function)));
  }

  void OptionsOfFormats() {
    const ReadOptions& read = given_.read;
    if (history_.has_origins()) {
      if (read.spelling.field.empty()) return;
      return Idle("--value-field", "records", true,
                  Format("give --columns output={} instead", read.spelling.field));
    }
    if (read.independent && (run_.test || !history_.real_time())) {
      Idle("--independent", "a history that names its keys");
    }
    const RecordNames& names = read.records;
    const auto idle = [&](const char* option, bool matters) {
      Idle(option, "events", matters, "leave it out, or give --format records for JSON");
    };
    const auto occurs = [&](const auto& outcome) { return HasWord(outcome.first); };
    if (!names.outcomes.empty()) idle("--outcomes", std::ranges::any_of(names.outcomes, occurs));
    const auto of_records = [&](const auto& column) {
      return column.first != "ignore" && (column.first != "key" || run_.test);
    };
    if (std::ranges::any_of(names.columns, of_records)) idle("--columns", !run_.test);
    using enum RecordNames::Omitted;
    const auto lacks_value = [](const Operation& op) {
      return op.outcome == Outcome::kOk && op.output == kNoValue;
    };
    if (names.omitted == kZero || names.omitted == kOk) {
      idle("--omitted",
           names.omitted == kZero && std::ranges::any_of(history_.operations(), lacks_value));
    }
  }

  /// Whether an error contains the word, or a result is the word.
  bool HasWord(const std::string& word) const {
    const Json json = TryParseJson(word);
    const ValueId result =
        json.is_discarded() ? values_.FindString(word) : FindJsonText(values_, word);
    if (result != kNoValue) return true;
    return std::ranges::any_of(history_.errors(), [&](ValueId error) {
      return error != kNoValue && values_.ToText(error).contains(word);
    });
  }

  void DoubtField(const FieldBeside& field, const std::string& option) {
    Doubt(
        Format("the field \"{}\" was left out, and could change the verdict: give {}, or --columns "
               "ignore={}",
               field.name, option, field.name));
  }

  /// A field of any name is suspect if the anomalies vanish when it is the initial value.
  void FieldAsInitial(const FieldBeside& field) {
    if (given_.read.records.has_initial || !given_.file.initial.empty()) return;
    const bool named = PlainName(field.name).contains("init");
    const bool compound = values_.kind(field.value) >= ValueKind::kList;
    if (!named && (!invalid_ || IsOneOf(field.name, " format version seed operations count "))) {
      return;
    }
    CheckOptions options = judges_.options;
    options.initial = values_.ToText(field.value);
    const bool takes = TakesInitial(checker_, options.initial);
    if (named && (compound || !takes)) {
      const Json initial = ParseJson(options.initial);
      if (takes ? MeansEmpty(initial) : !InitialMatters(initial)) return;
      return DoubtField(field, "--initial VALUE if all keys begin with one value");
    }
    if (!takes || !(named || Has(CheckInfo::kInitialCount) || IsCited(field.value))) return;
    if (VerdictWith(checker_, options) == result_.verdict) return;
    DoubtField(field, Format("--initial '{}'", values_.ToShortText(field.value)));
  }

  /// A field may be named like an option of the model that was not given.
  void FieldAsLimit(const FieldBeside& field) {
    CheckOptions options = judges_.options;
    const std::string value = values_.ToShortText(field.value);
    const int64_t number = values_.IsInt(field.value) ? values_.AsInt(field.value) : -1;
    std::string checker = checker_, option;
    if (IsOneOf(field.name, " permits capacity ") && number > 1 && options.permits == 1 &&
        (Has(CheckInfo::kLocks) || Has(CheckInfo::kPermits))) {
      checker = "semaphore";
      options.permits = static_cast<uint32_t>(std::min<int64_t>(number, UINT32_MAX));
      option = Format("--model semaphore --permits {}", value);
    } else if (IsOneOf(field.name, " total totalamount banktotal ") && number >= 0 &&
               !options.bank_total && Has(CheckInfo::kBalances)) {
      options.bank_total = number;
      option = Format("--bank-total {}", value);
    } else if (IsOneOf(field.name, " negativebalances allownegativebalances ") && value == "true" &&
               Has(CheckInfo::kBalances)) {
      options.negative_balances = true;
      option = "--negative-balances";
    }
    if (option.empty() || VerdictWith(checker, options) == result_.verdict) return;
    DoubtField(field, option);
  }

  /// A field may name a level or a model.
  void FieldAsQuestion(const FieldBeside& field) {
    if (!IsOneOf(field.name, " consistency consistencymodel isolation level model ")) return;
    const std::string word(WordOf(values_, field.value));
    if (std::ranges::contains(PromiseNames(), word)) {
      // A history that is valid at the strongest level is valid at each.
      if (!invalid_ || !judges_.promise.empty()) return;
      const PromisedCheck promised = FollowPromise(checker_, {word});
      CheckOptions options = judges_.options;
      options.consistency_models = promised.levels;
      if (promised.checker.empty() || VerdictWith(promised.checker, options) != result_.verdict) {
        DoubtField(field, Format("--consistency {}", word));
      }
    } else if (FindChecker(word) != nullptr && !given_.has_model &&
               VerdictWith(word, judges_.options) != result_.verdict) {
      DoubtField(field, Format("--model {}", word));
    }
  }

  const GivenInput& given_;
  const RecordedRun& run_;
  const History& history_;
  const ValueTable& values_;
  const Judges& judges_;
  const CheckResult& result_;
  const bool own_;
  const std::string checker_;  // "" for a user's own check
  const bool valid_, invalid_;
  UnusedInput found_;
};

}  // namespace

UnusedInput FindUnusedInput(const GivenInput& given, const RecordedRun& run, const Judges& judges,
                            const CheckResult& result) {
  return UnusedInputFinder(given, run, judges, result).Run();
}

}  // namespace cleave
