// See step_outcome.h.
#include "targets/described/requests/step_outcome.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/text.h"
#include "harness/history/service.h"
#include "targets/described/errors.h"
#include "targets/described/requests/response_account.h"
#include "targets/described/requests/stray_values.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

/// What the value should have been; "" if it fits. Digits in a list become numbers.
std::string FitShape(AnswerShape shape, Json* value) {
  const auto plain = [](const Json& one) { return one.is_number_integer() || one.is_string(); };
  if (shape == AnswerShape::kNumber) return value->is_number_integer() ? "" : "a whole number";
  if (shape != AnswerShape::kList) {
    const bool fits = plain(*value) || (shape == AnswerShape::kAny && value->is_null());
    return fits ? "" : "a number or a text";
  }
  if (!value->is_array() || !std::ranges::all_of(*value, plain)) return "a list of elements";
  for (Json& element : *value) element = NumberIfDigits(std::move(element));
  return "";
}

class StepJudge {
 public:
  StepJudge(const TableFunction& function, size_t step, const Invocation& call,
            const RequestAnswer& answer)
      : function_(function),
        form_(function.probe.requests()[step]),
        step_(step),
        call_(call),
        answer_(answer) {}

  StepOutcome Judge() const {
    if (!answer_.lacks.empty()) return Misfit(Format("lacks {}", answer_.lacks));
    if (answer_.means == "ok") return OfSuccess();
    if (answer_.means == "absent") return OfAbsence();
    if (HasValueInItsPlace()) {
      StepOutcome judged = OfSuccess();
      Understanding& understood = judged.understood;
      if (understood.grade != Understanding::kOk) return judged;
      understood.words += R"(, although it misses "expect")";
      understood.doubtful = true;
      return judged;
    }
    StepOutcome outcome = OfError(answer_.means);
    if (answer_.by_guess && !Reads() && IsLast()) {
      outcome.understood = OfGuess();
      if (outcome.completion->outcome == Outcome::kInfo) outcome.completion->error = kGuessedError;
    }
    if (MayBeDamagedValue()) {
      outcome.understood = {Understanding::kMisfit, "is neither a value nor an error in words",
                            AdviceOnAbsence(form_, call_, answer_)};
    }
    return outcome;
  }

 private:
  bool Reads() const { return IsReadFunction(call_.f); }
  bool IsLast() const { return step_ + 1 == function_.probe.requests().size(); }
  /// Whether a refusal of this request says something about the value, and not about a version.
  bool ComparesValue() const { return call_.f == "cas" && form_.needed.contains("old"); }

  /// A fault may change a field that "expect" names, and just those reads may be the stale ones.
  /// A pattern may pick any number from an error, so StrayValues looks after such responses.
  bool HasValueInItsPlace() const {
    if (!Reads() || !answer_.means.empty() || answer_.response.sense > Response::kUntold ||
        !answer_.taken.contains("value") || form_.taken.at("value").match) {
      return false;
    }
    const Json& value = answer_.taken.at("value");
    if (value.is_string()) return HasLargeValue(value.get_ref<const std::string&>());
    if (value.is_number_integer()) return value > 0;
    return function_.absent.is_array() && value.is_array() && !value.empty();
  }

  /// A pattern that keeps out the store's errors must not hide what it returns for a damaged key.
  bool MayBeDamagedValue() const {
    static const RE2 kWord(R"(\pL{2})");
    const Response& response = answer_.response;
    return Reads() && answer_.means.empty() && form_.expect_text &&
           response.sense <= Response::kUntold &&
           !RE2::PartialMatch(response.body + response.errors, kWord);
  }

  Understanding OfGuess() const {
    Json rule = RuleFor(answer_, call_.key.is_null() ? "" : PlainText(call_.key));
    rule["means"] = "ok";
    return {Understanding::kUnexplained, "outcome unknown, by a guess of `init`",
            R"(if it is an error, change "guessed" to false in the file. If it acknowledges the )" +
                call_.f + R"(, give the request "answers": [)" + DumpJson(rule) + "]",
            true};
  }

  Completion Failure(const std::string& code, const std::string& why, bool definite) const {
    Completion completion = Refused(code, Format("{}: {}", why, answer_.Quote()));
    const bool unwritten = step_ < function_.writer || (step_ == function_.writer && definite);
    if (!Reads() && !unwritten) completion.outcome = Outcome::kInfo;
    completion.served = false;
    return completion;
  }

  StepOutcome Misfit(const std::string& words) const {
    std::string mend = "correct the path";
    const auto value = form_.taken.find("value");
    const bool reads_value = Reads() && value != form_.taken.end();
    if (reads_value && value->second.match && answer_.taken.contains("value")) {
      // The pattern has matched, so calling the response absent would invent a loss.
      mend = function_.absent.is_array() && !value->second.all && answer_.lacks.empty()
                 ? R"(add "all": true to "value", which makes a list of all matches)"
                 : R"(correct "value")";
    } else if (reads_value) {
      mend = AdviceOnAbsence(form_, call_, answer_);
      if (!answer_.lacks.empty() && !answer_.body.is_string() && !value->second.match) {
        mend += R"(, or write "value": {"path": )" + DumpJson(value->second.path) +
                R"(, "default": )" + DumpJson(function_.absent) + "}";
      }
      mend += R"(. If it is an error, add "expect". If it has the value, correct "value")";
    }
    return {Failure("nonsense", Format("the response {}", words), false),
            {Understanding::kMisfit, words, mend}};
  }

  StepOutcome Mismatch(Json observed) const {
    if (step_ > function_.writer) return OfError("conflict");
    Completion completion = Refused("mismatch");
    completion.observed.emplace(std::move(observed));
    return {completion, {Understanding::kExplained, "another value than {old}"}};
  }

  StepOutcome OfSuccess() const {
    if (form_.taken.empty()) return Next("acknowledged");
    const auto& [key, place] = *form_.taken.begin();
    if (function_.steps) return OfTransaction(place);
    const bool compares = key == "before";
    const auto shape = compares ? std::nullopt : AnswerShapeOf(function_.type, call_.f);
    Json value = answer_.taken.at(key);
    const std::string wanted = FitShape(shape.value_or(AnswerShape::kAny), &value);
    if (!wanted.empty()) {
      return Misfit(Format("has a \"{}\" ({}) that is not {}", key, place.Words(), wanted));
    }
    if (compares) return value == call_.value.at(0) ? Next("acknowledged") : Mismatch(value);

    Understanding understood = {Understanding::kOk, Format("the value at {}", place.Words())};
    if (value.is_null()) understood = {Understanding::kAbsent, "absent"};
    if (answer_.by_default) {
      understood = {Understanding::kAbsent,
                    Format("the \"default\", because it lacks {}", place.Words())};
    }
    return {Succeeded(std::move(value)), understood};
  }

  StepOutcome OfTransaction(const ResponseValue& place) const {
    std::optional<Json> steps = function_.steps->Answered(call_.value, answer_.taken.at("value"));
    if (!steps) {
      return Misfit(
          Format("has a \"value\" ({}) that is not {}", place.Words(), function_.steps->Wanted()));
    }
    return {Succeeded(std::move(*steps)),
            {Understanding::kOk, Format("the results at {}", place.Words())}};
  }

  StepOutcome Next(const std::string& words) const {
    if (IsLast()) return {Succeeded(nullptr), {Understanding::kOk, words}};
    return {std::nullopt, {Understanding::kOk, "the next request can follow"}};
  }

  StepOutcome OfAbsence() const {
    const Understanding absent = {Understanding::kAbsent, "absent"};
    if (Reads()) return {Succeeded(function_.absent), absent};
    if (step_ > function_.writer) return OfError("");
    if (call_.f == "delete" && function_.writer == 0) return {Succeeded(nullptr), absent};
    if (call_.f == "delete") return OfError("key-does-not-exist");
    const bool early = step_ < function_.writer;
    if (ComparesValue() || form_.taken.contains("before")) {
      if (!early || !call_.value.at(0).is_null()) return Mismatch(nullptr);
    }
    if (early) return {std::nullopt, absent};
    return OfError(call_.f == "cas" ? "conflict" : "");
  }

  StepOutcome OfError(std::string code) const {
    // Another version may well have the same value.
    if (code == "mismatch" && function_.writer > 0 && !ComparesValue()) code = "conflict";
    const UserError* const known = FindUserError(code);
    const Response& response = answer_.response;
    if (known == nullptr) {
      code = response.sense <= Response::kUntold
                 ? "nonsense"
                 : "status-" + Lowercase(PlainText(response.status_in_file));
    }
    Completion completion = Failure(code, answer_.why, known != nullptr && known->definite);
    completion.served = known != nullptr && known->answered;
    const std::string words = completion.outcome == Outcome::kFail ? "failed" : "outcome unknown";
    if (known != nullptr)
      return {completion, {Understanding::kExplained, Format("{}: {}", words, code)}};
    const bool surprises = response.sense == Response::kSuccess;
    const std::string mend = surprises ? R"(an entry of "answers" can say what it means)" : "";
    return {completion, {Understanding::kUnexplained, words, mend}};
  }

  const TableFunction& function_;
  const RequestForm& form_;
  const size_t step_;
  const Invocation& call_;
  const RequestAnswer& answer_;
};

}  // namespace

StepOutcome OutcomeOfStep(const TableFunction& function, size_t step, const Invocation& call,
                          const RequestAnswer& answer) {
  return StepJudge(function, step, call, answer).Judge();
}

std::string AdviceOnAbsence(const RequestForm& form, const Invocation& call,
                            const RequestAnswer& answer) {
  Json rule = RuleFor(answer, call.key.is_null() ? "" : PlainText(call.key));
  rule["means"] = "absent";
  return kIfAbsent + (", give \"" + form.field) + R"(" the line "answers": [)" + DumpJson(rule) +
         "]";
}

}  // namespace cleave
