// See reading_options.h.
#include "harness/commands/cli/check/reading_options.h"

#include "checkers/certain_anomalies.h"
#include "checkers/initial_value.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/history/records/record_roles.h"
#include "harness/verdict/run_checks.h"

namespace cleave {
namespace {

std::pair<std::string, std::string> SidesOf(const std::string& option, const std::string& word,
                                            const char* example) {
  const size_t at = word.find('=');
  if (at == 0 || at == word.npos || at + 1 == word.size()) {
    throw CLI::ValidationError(option, Format("'{}' is not a pair like {}", word, example));
  }
  return {word.substr(0, at), word.substr(at + 1)};
}

/// Collects the results of other readings, and the operations that they read otherwise.
class OtherReadings {
 public:
  explicit OtherReadings(const History& history) : ops_(history.operations()) {}

  void Add(const History& other, CheckResult result) {
    const auto facts = [](const Operation& op) {
      return std::tuple(op.process, op.function, op.outcome, op.mismatch, op.key, op.input,
                        op.output, op.call, op.ret);
    };
    if (other.operations().size() != ops_.size()) return;
    differs_.resize(ops_.size());
    for (size_t i = 0; i < ops_.size(); ++i) {
      if (facts(ops_[i]) != facts(other.operations()[i])) differs_[i] = true;
    }
    results_.push_back(std::move(result));
  }

  /// Gives `first` anomalies whose operations mean the same in all readings, if there are any.
  void ChooseEvidence(CheckResult* first) {
    const auto differs = [this](uint32_t operation) -> bool { return differs_[operation]; };
    if (results_.empty() || KeepCertainAnomalies(first, differs)) return;
    for (CheckResult& other : results_) {
      if (!KeepCertainAnomalies(&other, differs)) continue;
      *first = std::move(other);
      return;
    }
  }

 private:
  const std::span<const Operation> ops_;
  std::vector<bool> differs_;  // by operation
  std::vector<CheckResult> results_;
};

}  // namespace

void AddRecordOptions(CLI::App* command, RecordNames* names) {
  using Words = std::vector<std::string>;
  const auto columns = [names](const Words& words) {
    const Words roles = RecordRoleNames();
    for (const std::string& word : words) {
      const auto& role = names->columns.emplace_back(SidesOf("--columns", word, "call=sent")).first;
      if (std::ranges::contains(roles, role)) continue;
      throw CLI::ValidationError("--columns", UnknownWord("role", role, roles));
    }
  };
  const auto functions = [names](const Words& words) {
    for (const std::string& word : words) {
      names->functions.insert(SidesOf("--functions", word, "0=get"));
    }
  };
  const Words meanings = {"ok", "fail", "info", "mismatch", "absent", "value"};
  const auto outcomes = [names, meanings](const Words& words) {
    for (const std::string& word : words) {
      // An error may contain an equals sign, and a meaning cannot.
      SidesOf("--outcomes", word, "NoSuchKey=absent");
      const std::string meaning = word.substr(word.rfind('=') + 1);
      if (!std::ranges::contains(meanings, meaning)) {
        throw CLI::ValidationError("--outcomes", UnknownWord("meaning", meaning, meanings));
      }
      names->outcomes.emplace_back(word.substr(0, word.rfind('=')), meaning);
    }
  };
  const auto omitted = [names](const std::string& word) {
    using enum RecordNames::Omitted;
    names->omitted = word == "zero" ? kZero : word == "ok" ? kOk : kUnknown;
  };
  command
      ->add_option_function<Words>(
          "--columns", columns,
          Format("CSV and JSON records: the columns that have unusual names; the roles are {}",
                 CLI::detail::join(RecordRoleNames(), ", ")))
      ->type_name("ROLE=NAME")
      ->delimiter(',')
      ->allow_extra_args(false);
  command
      ->add_option_function<Words>("--functions", functions,
                                   "what the file's functions mean, as in "
                                   "0=get,1=put or next-id=generate")
      ->type_name("CODE=NAME")
      ->delimiter(',')
      ->allow_extra_args(false);
  command
      ->add_option_function<Words>(
          "--outcomes", outcomes,
          Format("CSV and JSON records: what an error, a status or a result means, as in "
                 "NoSuchKey=absent; the meanings are {}",
                 CLI::detail::join(meanings, ", ")))
      ->type_name("WORD=MEANING")
      ->delimiter(',')
      ->allow_extra_args(false);
  command
      ->add_option_function<std::string>(
          "--omitted", omitted,
          "CSV and JSON records: what a missing field means; zero is false, 0 or \"\", as with "
          "Go's omitempty")
      ->check(CLI::IsMember({"zero", "ok", "unknown"}));
  command->get_option("--initial")->each([names](const std::string& initial) {
    names->has_initial = true;
    names->initial = initial;
  });
  command->get_option("--trust")->each(
      [names](const std::string& whom) { names->trusts_invocations = whom == "invocation"; });
}

void AddReadingOptions(CLI::App* command, Reading* reading) {
  const auto order = [reading](const std::string& word) {
    reading->order = word == "time" ? Reading::Order::kTime : Reading::Order::kLines;
  };
  const auto trust = [reading](const std::string& word) {
    reading->trust =
        word == "invocation" ? Reading::Trust::kInvocation : Reading::Trust::kCompletion;
  };
  command
      ->add_option_function<std::string>(
          "--order", order, "what orders events if their times contradict the order of the lines")
      ->check(CLI::IsMember({"lines", "time"}));
  command
      ->add_option_function<std::string>(
          "--trust", trust, "whose value counts if a completion contradicts its invocation")
      ->check(CLI::IsMember({"invocation", "completion"}));
}

OpenQuestions ApplyReading(const Reading& reading, RecordedRun* run, bool own_model) {
  if (run->test && reading == Reading()) return {};
  if (reading != Reading()) run->directory.clear();
  return ApplyReading(reading, &run->history, own_model);
}

void AddDoubt(const std::string& doubt, Judgement* judgement) {
  if (doubt.empty()) return;
  CheckResult unknown;
  unknown.checker = judgement->results.front().checker;
  unknown.verdict = Verdict::kUnknown;
  unknown.reason = doubt;
  judgement->results.front() = std::move(unknown);
  judgement->verdict = WorstOf(judgement->results);
}

void AddDoubts(const History& history, const OpenQuestions& open, Judges* judges,
               Judgement* judgement) {
  if (judgement->results.empty()) return;
  Judges again = *judges;
  again.checkers.resize(1);
  again.options.witnesses = nullptr;
  CheckResult& first = judgement->results.front();
  OtherReadings others(history);
  std::string doubt = DoubtAbout(first.verdict, history, open, [&](const History& other) {
    CheckResult result = Judge(other, again).results.front();
    CheckOptions options = again.options;
    if (open.initial && !DoubtOfInitialValue(other, &options, &result).empty()) {
      return Verdict::kUnknown;
    }
    const Verdict verdict = result.verdict;
    if (verdict == Verdict::kInvalid) others.Add(other, std::move(result));
    return verdict;
  });
  if (doubt.empty() && open.initial) doubt = DoubtOfInitialValue(history, &judges->options, &first);
  if (doubt.empty() && first.verdict == Verdict::kInvalid) others.ChooseEvidence(&first);
  AddDoubt(doubt, judgement);
}

}  // namespace cleave
