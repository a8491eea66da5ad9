// See brief_failure.h.
#include "reports/screen/brief_failure.h"

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/split.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/history/anomalies.h"
#include "harness/history/checks.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "reports/drawing/graph.h"
#include "reports/facts.h"
#include "reports/sections/story.h"
#include "reports/short_keys.h"
#include "reports/timeline/violation.h"

namespace cleave {
namespace {

using Texts = std::vector<std::string>;

/// Both ends say the most: a log ends with the crash, and a list of operations with the impossible
/// one.
Texts BothEnds(Texts lines) {
  constexpr size_t kAtEachEnd = 2;
  if (lines.size() <= 2 * kAtEachEnd + 1) return lines;
  const std::string gap = "… " + CountOf(lines.size() - 2 * kAtEachEnd, "more line");
  *lines.erase(lines.begin() + kAtEachEnd, lines.end() - kAtEachEnd - 1) = gap;
  return lines;
}

Texts ProofInLines(const Anomaly& anomaly) {
  Texts lines;
  for (const std::string& line : SplitLines(WhyItIsWrong(anomaly.explanation))) {
    if (!line.empty()) lines.push_back(line);
  }
  // The sentence says how many other objects differ.
  if (!ListAt(anomaly.detail, "places").empty()) lines.resize(1);
  return lines;
}

Texts OperationsInLines(const Anomaly& anomaly, const History& history) {
  Texts lines;
  const bool cycle = !ListAt(anomaly.detail, "edges").empty();
  for (const uint32_t i : anomaly.operations) {
    // It only proves one of the cycle's edges.
    if (cycle && TransactionLabel(anomaly.detail, history.operations()[i].call).empty()) continue;
    lines.push_back(WhoAndWhen(history, i) +
                    Shorten(DescribeBriefly(history, i, anomaly.detail), 80));
  }
  return lines;
}

bool IsProvenByOperations(const CheckResult& failed) {
  return !failed.anomalies[0].operations.empty() &&
         !CheckNamed(failed.checker).Has(CheckInfo::kCitesHints);
}

/// "" if the history has no faults at all.
std::string FaultsInALine(const Anomaly& anomaly, const History& history) {
  constexpr size_t kMostNamed = 2;
  const std::vector<FaultSpan> faults = FaultsDuring(history, anomaly.operations);
  if (faults.empty()) return history.course().faults.empty() ? "" : "no fault was active meanwhile";
  Texts names;
  for (size_t i = 0; i < faults.size() && i < kMostNamed; ++i) {
    names.push_back(Shorten(WithoutBackticks(Describe(faults[i])), 70));
  }
  if (faults.size() > kMostNamed)
    names.push_back(CountOf(faults.size() - kMostNamed, "more fault"));
  return Format("meanwhile: {}", Join(names, "; "));
}

/// "also: 3 more anomalies; audit: unknown", or "".
std::string WhatElse(const Judgement& judgement, const CheckResult& failed) {
  Texts parts;
  const uint64_t told = StandsFor(failed.anomalies[0].detail);
  if (failed.anomaly_count > told) {
    const uint64_t more = failed.anomaly_count - told;
    parts.push_back(Grouped(more) + (more == 1 ? " more anomaly" : " more anomalies"));
  }
  for (const CheckResult& other : judgement.results) {
    // A run that stops early has often tested little, which no longer matters.
    const bool matters = other.verdict == Verdict::kInvalid || other.verdict == Verdict::kUnknown;
    if (&other == &failed || !matters) continue;
    parts.push_back(Format("the check {} is {}", other.checker, VerdictName(other.verdict)));
  }
  return parts.empty() ? "" : Format("also: {}", Join(parts, "; "));
}

/// A crash may hide its cause in the middle of a long log.
Texts QuoteOfLog(const Anomaly& anomaly) {
  Texts lines = ProofInLines(anomaly);
  if (!IsCrash(anomaly.name) || anomaly.log_line.empty()) return lines;
  lines.resize(std::min<size_t>(lines.size(), 1));
  lines.push_back(Shorten(WithoutBlanksAround(anomaly.log_line), 300));
  return lines;
}

/// The other checks of a run that have failed. The judge of the data adds nothing to a loss.
std::string OtherFailures(const Judgement& judgement, const CheckResult& failed) {
  const bool reads_back = CheckNamed(failed.checker).Has(CheckInfo::kReadsBack);
  Texts parts;
  for (const CheckResult& other : judgement.results) {
    if (&other == &failed || (other.judged_data && reads_back)) continue;
    if (other.verdict == Verdict::kUnknown) parts.push_back(Format("{} is unknown", other.checker));
    if (other.verdict != Verdict::kInvalid) continue;
    const Anomaly first = other.anomalies.empty() ? Anomaly() : other.anomalies[0];
    parts.push_back(first.name.empty() ? Format("{} is invalid", other.checker) : first.name);
    // It often is the cause of the rest.
    if (IsCrash(first.name) && !first.log_line.empty())
      parts.back() += Format(" ({})", Shorten(WithoutBlanksAround(first.log_line), 200));
  }
  return parts.empty() ? "" : Format("Also: {}", Join(parts, "; "));
}

}  // namespace

std::vector<std::string> DecidingSteps(const Anomaly& anomaly, const History& history) {
  const Clock clock(history);
  Texts lines;
  for (const Json& step : ListAt(At(anomaly.detail, "story"), "steps")) {
    if (!step.contains("decides")) continue;
    lines.push_back(Format("{}  {}", clock.Text(static_cast<int64_t>(CountAt(step, "time"))),
                           WithoutBackticks(TextAt(step, "text"))));
  }
  return lines;
}

SummaryLines LinesOfFailedRun(const Judgement& judgement, const RunSummary& summary,
                              const CheckResult& failed, const History& history) {
  const Anomaly& anomaly = failed.anomalies[0];
  SummaryLines lines;
  const auto add = [&lines](const std::string& text) {
    if (!text.empty()) lines.push_back({SummaryLine::kPlain, "  " + WithShortKeys(text)});
  };
  Texts evidence = DecidingSteps(anomaly, history);
  const bool has_story = !evidence.empty();
  const bool by_operations = IsProvenByOperations(failed);
  // The example of a migration says all that its operations would.
  const bool told = has_story || !summary.example.empty();
  if (!told || anomaly.detail.contains("command")) {
    evidence.append_range(
        BothEnds(by_operations ? OperationsInLines(anomaly, history) : QuoteOfLog(anomaly)));
  }
  add(anomaly.name + ": " + (summary.example.empty() ? summary.consequence : summary.example) +
      HeadlineOfStory(anomaly.detail));
  for (const std::string& text : evidence) {
    lines.push_back(
        {SummaryLine::kEvidence, "      " + (by_operations ? WithShortKeys(text) : text)});
  }
  if (by_operations && !told) add(FaultsInALine(anomaly, history));
  for (const Anomaly& other : std::span(failed.anomalies).subspan(1)) {
    if (other.detail.contains("advice")) add(Format("Also: {}", WhatHappened(other.explanation)));
  }
  add(OtherFailures(judgement, failed));
  return lines;
}

SummaryLines LinesOfFailure(const Judgement& judgement, const CheckResult& failed,
                            const History& history) {
  const Anomaly& anomaly = failed.anomalies[0];
  SummaryLines lines = {
      {SummaryLine::kPlain, Format("  {}: {}{}", anomaly.name, WhatHappened(anomaly.explanation),
                                   HeadlineOfStory(anomaly.detail))}};
  const bool by_operations = IsProvenByOperations(failed);
  const Texts evidence =
      by_operations ? OperationsInLines(anomaly, history) : ProofInLines(anomaly);
  for (const std::string& text : BothEnds(evidence)) {
    lines.push_back({SummaryLine::kEvidence, "      " + text});
  }
  const std::string faults = by_operations ? FaultsInALine(anomaly, history) : "";
  for (const std::string& text : {faults, WhatElse(judgement, failed)}) {
    if (!text.empty()) lines.push_back({SummaryLine::kPlain, "  " + text});
  }
  return lines;
}

}  // namespace cleave
