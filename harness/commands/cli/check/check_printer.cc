// See check_printer.h. Every line is flushed: judging the next path may take long.
#include "harness/commands/cli/check/check_printer.h"

#include <unistd.h>

#include <iostream>
#include <utility>

#include "harness/base/text.h"
#include "harness/commands/cli/guards.h"
#include "harness/commands/cli/result/command_result.h"
#include "harness/commands/suite/run_files.h"
#include "reports/html.h"
#include "reports/screen/fit_verdict.h"
#include "reports/timeline/violation.h"

namespace cleave {
namespace {

constexpr int kUnwritten = 255;

void PrintLine(const std::string& path, const char* word) {
  std::cout << path << "\t" << word << std::endl;
}

const char* Word(Verdict verdict) {
  switch (verdict) {
    case Verdict::kValid: return "true";
    case Verdict::kInvalid: return "false";
    case Verdict::kUnknown:
    case Verdict::kVacuous: break;
  }
  return "unknown";
}

/// Prints what explains a verdict to standard error, where it cannot disturb a program that reads
/// the verdicts. The text names the path, because the verdict may have gone elsewhere. It gets no
/// tab, because CI joins both outputs: a line with a tab is always a verdict.
void Explain(std::string text) {
  for (char& c : text) c = static_cast<unsigned char>(c) < ' ' ? ' ' : c;
  std::cerr << "  " << Shorten(text, 400) << "\n";
}

/// " (line 3, line 7)" for a file of records, in which events have no numbers; otherwise "".
std::string OriginsCited(const Anomaly& anomaly, const History& history) {
  constexpr size_t kMostOrigins = 4;
  if (!history.has_origins() || anomaly.operations.empty()) return "";
  const size_t skipped =
      anomaly.operations.size() - std::min(anomaly.operations.size(), kMostOrigins);
  std::string text = skipped > 0 ? "…" : "";
  for (const uint32_t i : std::span(anomaly.operations).subspan(skipped)) {
    text += (text.empty() ? "" : ", ") + history.OriginOf(i);
  }
  return " (" + text + ")";
}

/// Why the verdict is not valid: the first anomaly, or what the checker says that could not decide.
std::string Why(const Judgement& judgement, const History& history) {
  for (const CheckResult& result : judgement.results) {
    if (result.verdict != judgement.verdict) continue;
    if (result.anomalies.empty()) return result.checker + ": " + result.reason;
    const Anomaly& first = result.anomalies[0];
    return first.name + OriginsCited(first, history) + ": " + first.explanation;
  }
  return "";
}

}  // namespace

CheckPrinter::CheckPrinter(bool json) : json_(json), terminal_(isatty(STDOUT_FILENO)) {}

void CheckPrinter::Add(const std::string& path, const Judgement& judgement,
                       const History& history) {
  ++counts_[static_cast<size_t>(judgement.verdict)];
  worst_ = std::max(worst_, judgement.verdict);
  if (json_) {
    Json json = ResultsJson(judgement, history);
    json["file"] = path;
    waiting_ = std::move(json);
  } else if (terminal_) {
    PrintVerdict(judgement, history, "--report FILE", path + ": ");
    proof_left_out_ = judgement.verdict == Verdict::kInvalid && PrintsToScreen();
  } else {
    PrintLine(path, Word(judgement.verdict));
    for (const std::string& warning : judgement.HealthWarnings()) {
      Explain(path + ": warning: " + warning);
    }
    for (const std::string& warning : history.warnings()) Explain("note: " + warning);
    if (judgement.verdict != Verdict::kValid) Explain(path + ": " + Why(judgement, history));
    for (const SummaryLine& line : LinesOfConclusion(judgement))
      Explain(path + ": " + std::string(WithoutBlanksAround(line.text)));
  }
}

void CheckPrinter::Written(const std::filesystem::path& report) {
  if (proof_left_out_) {
    std::cout << (report.empty() ? "  --report FILE writes a page with the proof."
                                 : "  report: " + ShortPath(report).string())
              << std::endl;
    proof_left_out_ = false;
  }
  if (waiting_.is_null()) return;
  Json json = std::exchange(waiting_, nullptr);
  CommandEnd end{.report = report, .results = JudgementFromJson(json)};
  end.seen = AttemptOfResults(end.results, json);
  end.exit_code = ExitCode(end.results.verdict);
  Json result = ResultOfCommand(end);
  result.erase("warnings");  // Here the key has the meaning that it has in results.json.
  json.update(result);
  std::cout << DumpJson(json) << std::endl;
}

void CheckPrinter::Write(const std::function<void()>& write) {
  try {
    write();
  } catch (const std::exception& error) {
    std::cerr << "cleave: " << ErrorInWords(error) << "\n";
    failure_ = kUnwritten;
  }
}

void CheckPrinter::AddFailure(const std::string& path, const std::string& why, int exit_code) {
  Written("");
  ++failures_;
  failure_ = std::max(failure_, exit_code);
  std::cerr << "cleave: " << why << "\n";
  if (json_) {
    Json json = {{"file", path}, {"error", why}};
    json.update(ResultWith(exit_code == kUnwritten ? "error" : "bad-usage", why));
    std::cout << DumpJson(json) << std::endl;
  } else if (!terminal_) {
    PrintLine(path, "unknown");
  }
}

int CheckPrinter::End() const {
  size_t paths = failures_;
  std::string text;
  for (const Verdict verdict :
       {Verdict::kValid, Verdict::kUnknown, Verdict::kVacuous, Verdict::kInvalid}) {
    const size_t count = counts_[static_cast<size_t>(verdict)];
    paths += count;
    if (count > 0) text += ", " + std::to_string(count) + " " + VerdictName(verdict);
  }
  if (failures_ > 0) text += ", " + std::to_string(failures_) + " could not be checked";
  if (terminal_ && !json_ && paths > 1) {
    std::cout << paths << " paths: " << text.substr(2) << std::endl;
  }
  return worst_ == Verdict::kInvalid || failure_ == 0 ? ExitCode(worst_) : failure_;
}

}  // namespace cleave
