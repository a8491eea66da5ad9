// See summary.h.
#include "reports/screen/summary.h"

#include <algorithm>
#include <set>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/split.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/history/checks.h"
#include "harness/history/verdict_words.h"
#include "harness/record/calm_failure.h"
#include "harness/record/directory_record.h"
#include "harness/record/responses.h"
#include "harness/record/results.h"
#include "harness/record/severity.h"
#include "harness/verdict/run_checks.h"
#include "reports/screen/brief_failure.h"
#include "reports/sections/failovers.h"
#include "reports/sections/story.h"
#include "reports/short_keys.h"

namespace cleave {
namespace {

constexpr size_t kMostPrintedFailovers = 12;
constexpr size_t kMostBytesOfOperation = 160;  // A read of a large set would fill the terminal.

/// "longest order: write 1, write 2; then read = 1 cannot follow: …", or "" if the checker did not
/// search for an order. Of a long order only the end is shown, because the problem is there. Two
/// operations need no order to be understood.
std::string LongestOrder(const Anomaly& anomaly, const History& history) {
  constexpr size_t kMostSteps = 6;
  const auto partial = anomaly.detail.find("partial");
  if (!anomaly.detail.is_object() || partial == anomaly.detail.end()) return "";
  if (anomaly.operations.size() <= 2) return "";
  const Json& order = partial->at(0).at("order");
  const size_t skipped = order.size() > kMostSteps ? order.size() - kMostSteps : 0;
  std::string text = skipped > 0 ? "…" : order.empty() ? "none" : "";
  const auto ops = history.operations();
  for (size_t i = skipped; i < order.size(); ++i) {
    const auto op = std::lower_bound(
        ops.begin(), ops.end(), order[i].at("event").get<Position>(),
        [](const Operation& operation, Position event) { return operation.call < event; });
    const auto index = static_cast<size_t>(op - ops.begin());
    text += (text.empty() ? "" : ", ") + Shorten(history.Describe(index), 40);
  }
  const auto why = partial->at(0).at("stuck").at(0).at("why").get<std::string>();
  return Format("longest order: {}; {}{}", text, order.empty() ? "" : "then ",
                Shorten(why, kMostBytesOfOperation));
}

/// The text may quote several lines of a log.
void AddLines(SummaryLine::Role role, size_t indent, const std::string& text, SummaryLines* lines) {
  for (const std::string& line : SplitLines(text)) {
    if (!line.empty()) lines->push_back({role, std::string(indent, ' ') + line});
  }
}

/// What happened, in which operations, and why that is wrong.
void AddAnomalyLines(const Anomaly& anomaly, const History& history, SummaryLines* lines) {
  AddLines(SummaryLine::kPlain, 4,
           Format("{}: {}", anomaly.name, WhatHappened(anomaly.explanation)), lines);
  std::string evidence;
  // A command has no operations that could tell what it met.
  if (anomaly.detail.contains("command"))
    evidence = Join(DecidingSteps(anomaly, history), "\n") + "\n";
  for (const uint32_t index : anomaly.operations) {
    evidence +=
        Format("{}{}\n", WhoAndWhen(history, index),
               Shorten(DescribeCited(history, index, anomaly.detail), kMostBytesOfOperation));
  }
  evidence += Format("{}{}\n", WhyItIsWrong(anomaly.explanation), HeadlineOfStory(anomaly.detail));
  for (const std::string& sentence : ResponsesIn(anomaly.detail)) evidence += sentence + "\n";
  evidence += TextAt(anomaly.detail, "sql") + LongestOrder(anomaly, history);
  AddLines(SummaryLine::kEvidence, 6, evidence, lines);
}

/// One anomaly of each name or known cause, up to `most`, and how many more there are.
void AddLinesOfAnomalies(const CheckResult& result, const History& history, size_t most,
                         SummaryLines* lines) {
  std::set<std::string> names;
  uint64_t told = 0;
  for (const Anomaly& anomaly : result.anomalies) {
    const std::string cause = anomaly.detail.contains("advice") ? anomaly.log_line : "";
    if (names.size() == most || !names.insert(anomaly.name + cause).second) continue;
    AddAnomalyLines(anomaly, history, lines);
    told += StandsFor(anomaly.detail);
  }
  if (result.anomaly_count <= told) return;
  const std::string more = std::to_string(result.anomaly_count - told);
  AddLines(SummaryLine::kPlain, 4, Format("and {} more", more), lines);
}

/// A server that cannot start has crashed too, and its last words are needed only once.
void DropLogOfCrash(const Judgement& judgement, SummaryLines* recovery) {
  const auto crashes = std::ranges::find_if(judgement.results, [](const CheckResult& result) {
    return !result.anomalies.empty() && IsCrash(result.anomalies[0].name);
  });
  if (crashes == judgement.results.end()) return;
  const auto unindented = [](const std::string& line) {
    return line.substr(std::min(line.size(), line.find_first_not_of(' ')));
  };
  std::set<std::string> quoted;
  for (const std::string& line : SplitLines(crashes->anomalies[0].explanation))
    quoted.insert(unindented(line));

  const auto is_quoted = [&](const SummaryLine& line) {
    return line.role == SummaryLine::kEvidence && quoted.contains(unindented(line.text));
  };
  const auto first = std::ranges::find_if(*recovery, is_quoted);
  if (first == recovery->end()) return;
  first->text = "        (see the crash below)";
  std::erase_if(*recovery, is_quoted);
}

/// The table fits 80 columns.
void AddFailoverTable(const Json& rows, SummaryLines* lines) {
  if (rows.empty()) return;
  std::vector<Row> table = {
      {"cause of", "", "writes", "reads", "acknowledged", "two", "back"},
      {"failover", "leader", "down", "down", "writes lost", "leaders", "after"}};
  const size_t head = table.size();
  for (size_t i = 0; i < std::min(rows.size(), kMostPrintedFailovers); ++i) {
    table.push_back(FailoverCells(rows[i]));
  }
  std::vector<size_t> widths(table[0].size());
  for (const Row& row : table) {
    for (size_t i = 0; i < row.size(); ++i)
      widths[i] = std::max(widths[i], CountCharacters(row[i]));
  }
  for (size_t number = 0; number < table.size(); ++number) {
    const Row& row = table[number];
    std::string text = "  ";
    for (size_t i = 0; i < row.size(); ++i) {
      text += "  " + Printable(row[i]);
      if (i + 1 < row.size()) text += std::string(widths[i] - CountCharacters(row[i]), ' ');
    }
    lines->push_back({number < head ? SummaryLine::kPlain : SummaryLine::kFailover, text});
  }
  if (rows.size() <= kMostPrintedFailovers) return;
  const std::string more = std::to_string(rows.size() - kMostPrintedFailovers);
  AddLines(SummaryLine::kMoreFailovers, 4, Format("and {} more in the report", more), lines);
}

void AddFailoverLines(const CheckResult& failovers, SummaryLines* lines) {
  AddFailoverTable(ListAt(failovers.data, "rows"), lines);
  AddLines(SummaryLine::kPlain, 4, ChangedTimersNote(failovers.data), lines);
}

std::string FirstLineOfSummary(const Judgement& judgement) {
  std::string text = WordOfVerdict(judgement.verdict);
  const CheckResult* failed = WorstCheck(judgement.results);
  if (failed != nullptr && !HeadlineOf(*failed).empty()) {
    return Format("{}: {}", text, HeadlineOf(*failed));
  }
  const bool by_design = judgement.summary && judgement.summary->IsByDesign();
  if (!judgement.promise.empty())
    text += Format(" {} {})", by_design ? "(tested for:" : "(promised:", judgement.promise);
  if (judgement.verdict != Verdict::kValid) return text;
  if (!judgement.promise.empty() && !judgement.proven.empty()) {
    text += Format(", checked only that {}", judgement.proven);
  }
  for (const CheckResult& result : judgement.results) {
    if (!HeadlineOf(result).empty()) text += ", " + HeadlineOf(result);
  }
  return text;
}

/// See checkers/transactions/outcome_lint.h.
void AddDoubts(const CheckResult& result, size_t indent, SummaryLines* lines) {
  for (const std::string& doubt : DoubtsOfCheck(result.data)) {
    AddLines(SummaryLine::kPlain, indent, Format("note: {}", doubt), lines);
  }
}

void AddWarning(const CheckResult& result, size_t indent, SummaryLines* lines) {
  const std::string warning = WarningOfCheck(result.data);
  if (!warning.empty())
    AddLines(SummaryLine::kPlain, indent, Format("warning: {}", warning), lines);
}

/// Only --failovers keeps the faults far enough apart for a table that is worth a screen's room.
bool AskedForFailovers(const CheckResult& result) {
  return CheckNamed(result.checker).Has(CheckInfo::kHasFailovers) && result.data.contains("asked");
}

/// The line of a check, and those below it.
SummaryLines LinesOfCheck(const CheckResult& result, const History& history, size_t max_anomalies,
                          bool on_screen) {
  const CheckInfo info = CheckNamed(result.checker);
  const bool skipped = result.ending() == CheckEnding::kDoesNotApply;
  const bool measured = result.verdict == Verdict::kValid && info.Has(CheckInfo::kMeasures) &&
                        !result.data.contains("limit-ms");
  const char* const word = skipped    ? "skipped"
                           : measured ? "measured"
                                      : VerdictName(result.verdict);
  std::string text = Format("  {}: {}", result.checker, word);
  // An environment's error quotes logs below its first line. results.json has them.
  if (!result.reason.empty()) text += Format(" ({})", WhatHappened(result.reason));
  SummaryLines lines = {{SummaryLine::kPlain, text}};
  AddDoubts(result, 4, &lines);
  AddWarning(result, 4, &lines);
  if (on_screen ? AskedForFailovers(result) : info.Has(CheckInfo::kHasFailovers)) {
    AddFailoverLines(result, &lines);
  }
  AddLinesOfAnomalies(result, history, max_anomalies, &lines);
  const bool plain =
      result.unchecked.empty() && lines.size() == 1 && !info.Has(CheckInfo::kAlwaysShown);
  if (result.ending() == CheckEnding::kProved && plain) {
    lines[0] = {SummaryLine::kPassedCheck, text, result.checker};
  }
  return lines;
}

void AddAdviceOnStaleReads(const Judgement& judgement, const History& history,
                           SummaryLines* lines) {
  const bool several_nodes = history.node_names().size() > 2;  // The first name is "".
  if (judgement.verdict != Verdict::kInvalid || judgement.results.empty() || !several_nodes) return;
  if (CheckNamed(judgement.results.front().checker).Has(CheckInfo::kListings)) return;
  const auto without_fault = [](const Anomaly& anomaly) {
    return AnomalyNamed(KindOfName(anomaly.name, anomaly.detail)).Has(AnomalyInfo::kStale) &&
           NoFaultPreceded(At(anomaly.detail, "needs"));
  };
  if (std::ranges::none_of(judgement.results.front().anomalies, without_fault)) return;
  AddLines(SummaryLine::kPlain, 2,
           Format("note: A read was stale without any fault. {}", kBeyondStaleReads), lines);
}

SummaryLines HeadOfSummary(const Judgement& judgement, const History& history) {
  SummaryLines lines = {{SummaryLine::kPlain, FirstLineOfSummary(judgement)}};
  for (const std::string& warning : judgement.HealthWarnings()) {
    AddLines(SummaryLine::kPlain, 2, Format("warning: {}", warning), &lines);
  }
  for (const std::string& warning : history.warnings()) {
    AddLines(SummaryLine::kPlain, 2, Format("note: {}", warning), &lines);
  }
  return lines;
}

SummaryLines LinesOfSummary(const Judgement& judgement, const History& history,
                            size_t max_anomalies, bool on_screen) {
  SummaryLines lines = HeadOfSummary(judgement, history);
  for (const CheckResult& result : judgement.results) {
    SummaryLines own = LinesOfCheck(result, history, max_anomalies, on_screen);
    if (CheckNamed(result.checker).Has(CheckInfo::kRecovery)) DropLogOfCrash(judgement, &own);
    const bool first = &result == &judgement.results.front();
    if (first && judgement.verdict == Verdict::kValid) own[0].role = SummaryLine::kPlain;
    lines.append_range(own);
  }
  if (judgement.verdict == Verdict::kValid && judgement.effort) {
    AddLines(SummaryLine::kPlain, 2, Format("effort: {}", judgement.effort->Words()), &lines);
  }
  AddAdviceOnStaleReads(judgement, history, &lines);
  return lines;
}

/// A check that has passed appears only with its figures, its warnings and its notes.
void AddLinesOfChecks(const Judgement& judgement, const History& history, SummaryLines* lines) {
  for (const CheckResult& result : judgement.results) {
    if (result.verdict != Verdict::kValid) {
      std::ranges::move(LinesOfCheck(result, history, 1, /*on_screen=*/true),
                        std::back_inserter(*lines));
      continue;
    }
    const bool figure = CheckNamed(result.checker).Has(CheckInfo::kAlwaysShown);
    if (figure || AskedForFailovers(result))
      AddLines(SummaryLine::kPlain, 2, Format("{}: {}", result.checker, result.reason), lines);
    if (AskedForFailovers(result)) AddFailoverLines(result, lines);
    if (result.unchecked.empty()) AddLines(SummaryLine::kPlain, 2, HeadlineOf(result), lines);
    AddDoubts(result, 2, lines);
    AddWarning(result, 2, lines);
  }
}

void AddWhatWasLeftOut(const Judgement& judgement, const RunSummary& summary, SummaryLines* lines) {
  constexpr size_t kMostGaps = 4;
  std::vector<std::string> gaps = summary.unchecked;
  if (gaps.size() > kMostGaps + 1) {
    const size_t more = gaps.size() - kMostGaps;
    gaps.resize(kMostGaps);
    gaps.push_back(Format("{} more in the report", Grouped(more)));
  }
  if (judgement.verdict == Verdict::kValid && !gaps.empty())
    AddLines(SummaryLine::kPlain, 2, Format("Not checked: {}.", Join(gaps, "; ")), lines);
  if (!summary.untried.empty())
    AddLines(SummaryLine::kPlain, 2, Format("Not tried: {}.", Join(summary.untried, "; ")), lines);
}

/// A test of a directory goes on after a finding, so its failure must tell how far it came.
void AddCoverageOfFailure(const Judgement& judgement, SummaryLines* lines) {
  if (judgement.verdict != Verdict::kInvalid || judgement.DataOf(kStatesCheck).empty()) return;
  AddLines(SummaryLine::kPlain, 2, judgement.summary->load, lines);
}

/// The test double, and how much a run without a violation has tested.
SummaryLines LinesOfWhatWasTested(const Judgement& judgement, const RunSummary& summary) {
  SummaryLines lines;
  AddLines(SummaryLine::kPlain, 2, summary.caveat, &lines);
  if (judgement.verdict != Verdict::kInvalid) {
    AddLines(SummaryLine::kPlain, 2, Format("Tested: {}.\n{}", summary.tested, summary.load),
             &lines);
  }
  return lines;
}

/// The headline, what was tested, and the warnings.
SummaryLines HeadOfRun(const Judgement& judgement, const RunSummary& summary,
                       const History& history) {
  SummaryLines lines = HeadOfSummary(judgement, history);
  lines[0].text =
      Format("{}: {}", WordOfVerdict(judgement.verdict), WithShortKeys(summary.headline));
  const SummaryLines tested = LinesOfWhatWasTested(judgement, summary);
  lines.insert(lines.begin() + 1, tested.begin(), tested.end());
  return lines;
}

}  // namespace

SummaryLines LinesForScreen(const Judgement& judgement, const History& history) {
  constexpr size_t kMostAnomalies = 1;
  const CheckResult* failed = WorstCheck(judgement.results);
  const std::optional<RunSummary>& run = judgement.summary;
  SummaryLines lines =
      run ? HeadOfRun(judgement, *run, history) : HeadOfSummary(judgement, history);
  if (failed == nullptr || failed->anomalies.empty()) {
    if (!run) return LinesOfSummary(judgement, history, kMostAnomalies, /*on_screen=*/true);
    AddLinesOfChecks(judgement, history, &lines);
    AddWhatWasLeftOut(judgement, *run, &lines);
    return lines;
  }
  std::ranges::move(run ? LinesOfFailedRun(judgement, *run, *failed, history)
                        : LinesOfFailure(judgement, *failed, history),
                    std::back_inserter(lines));
  for (const std::string& sentence : ResponsesIn(failed->anomalies[0].detail)) {
    AddLines(SummaryLine::kPlain, 2, sentence, &lines);
  }
  for (const CheckResult& result : judgement.results) {
    const bool limits = CheckNamed(result.checker).Has(CheckInfo::kLimitsAll);
    if (&result == failed || limits) AddDoubts(result, 2, &lines);
    if (limits) AddWarning(result, 2, &lines);
  }
  AddAdviceOnStaleReads(judgement, history, &lines);
  const auto failovers = std::ranges::find_if(judgement.results, AskedForFailovers);
  if (failovers != judgement.results.end()) AddFailoverLines(*failovers, &lines);
  if (run) AddLines(SummaryLine::kPlain, 2, Format("Tested: {}.", run->tested), &lines);
  if (run) AddCoverageOfFailure(judgement, &lines);
  return lines;
}

std::string WhoAndWhen(const History& history, uint32_t operation) {
  const Operation& op = history.operations()[operation];
  return Format("event {}{}: process {}{}: ", op.call,
                op.ret == kNever ? "…" : Format("–{}", op.ret), history.ProcessName(op.process),
                OnNode(history, operation));
}

std::string WordOfVerdict(Verdict verdict) { return Uppercase(VerdictName(verdict)); }

SummaryLines LinesOfConclusion(const Judgement& judgement) {
  if (!judgement.summary) return {};
  const RunSummary& summary = *judgement.summary;
  SummaryLines lines;
  AddLines(SummaryLine::kPlain, 2, Format("Summary: {}", WithShortKeys(summary.headline)), &lines);
  std::ranges::move(LinesOfWhatWasTested(judgement, summary), std::back_inserter(lines));
  AddCoverageOfFailure(judgement, &lines);
  AddWhatWasLeftOut(judgement, summary, &lines);
  return lines;
}

std::string Summary(const Judgement& judgement, const History& history, size_t max_anomalies) {
  // Scripts read the first lines by their place, so the conclusion comes last.
  SummaryLines lines = LinesOfSummary(judgement, history, max_anomalies, /*on_screen=*/false);
  std::ranges::move(LinesOfConclusion(judgement), std::back_inserter(lines));
  std::string text;
  for (const SummaryLine& line : lines) text += line.text + "\n";
  return text;
}

}  // namespace cleave
