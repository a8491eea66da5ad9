// See reading_options.h.
#include "harness/cli/reading_options.h"

#include "harness/base/suggest.h"
#include "harness/history/records/record_roles.h"

namespace cleave {
namespace {

std::pair<std::string, std::string> SidesOf(const std::string& option, const std::string& word,
                                            const char* example) {
  const size_t at = word.find('=');
  if (at == 0 || at == word.npos || at + 1 == word.size()) {
    throw CLI::ValidationError(option, "'" + word + "' is not a pair like " + example);
  }
  return {word.substr(0, at), word.substr(at + 1)};
}

}  // namespace

void AddRecordOptions(CLI::App* command, RecordNames* names) {
  using Words = std::vector<std::string>;
  const auto columns = [names](const Words& words) {
    const Words roles = RecordRoleNames();
    for (const std::string& word : words) {
      const auto& role = names->columns.emplace_back(SidesOf("--columns", word, "call=sent")).first;
      if (std::ranges::count(roles, role) > 0) continue;
      throw CLI::ValidationError("--columns", UnknownWord("role", role, roles));
    }
  };
  const auto functions = [names](const Words& words) {
    for (const std::string& word : words) {
      names->functions.insert(SidesOf("--functions", word, "0=get"));
    }
  };
  command
      ->add_option_function<Words>("--columns", columns,
                                   "CSV and JSON records: the columns that have unusual names; "
                                   "the roles are " +
                                       CLI::detail::join(RecordRoleNames(), ", "))
      ->type_name("ROLE=NAME")
      ->delimiter(',')
      ->allow_extra_args(false);
  command
      ->add_option_function<Words>("--functions", functions,
                                   "CSV and JSON records: what the file's functions mean, as in "
                                   "0=get,1=put")
      ->type_name("CODE=NAME")
      ->delimiter(',')
      ->allow_extra_args(false);
  command->get_option("--initial")->each([names](const std::string&) {
    names->has_initial = true;
  });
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

OpenQuestions ApplyReading(const Reading& reading, RecordedRun* run) {
  if (run->test && reading == Reading()) return {};
  if (reading != Reading()) run->directory.clear();
  return ApplyReading(reading, &run->history);
}

void AddDoubts(const History& history, const OpenQuestions& open, Judges judges,
               Judgement* judgement) {
  if (judgement->results.empty()) return;
  judges.checkers.resize(1);
  judges.options.witnesses = nullptr;
  judges.options.max_anomalies = 1;
  CheckResult& first = judgement->results.front();
  CheckResult doubt;
  doubt.reason = DoubtAbout(first.verdict, history, open,
                            [&](const History& other) { return Judge(other, judges).verdict; });
  if (doubt.reason.empty()) return;
  doubt.checker = first.checker;
  doubt.verdict = judgement->verdict = Verdict::kUnknown;
  first = std::move(doubt);
  for (const CheckResult& result : judgement->results) {
    judgement->verdict = std::max(judgement->verdict, result.verdict);
  }
}

}  // namespace cleave
