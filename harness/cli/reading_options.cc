// See reading_options.h.
#include "harness/cli/reading_options.h"

namespace cleave {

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
