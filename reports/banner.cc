// See banner.h.
#include "reports/banner.h"

#include "harness/base/words.h"
#include "harness/history/convergence.h"
#include "harness/history/verdict.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/run_figures.h"
#include "reports/sections/evidence.h"
#include "reports/sections/story.h"
#include "reports/timeline/violation.h"

namespace cleave {
namespace {

/// The options that change the store or its promise. Without them, the page would accuse a store
/// of what it was told to do.
std::string ChangedOptions(const TestOptions& options) {
  std::vector<std::string> words;
  for (const auto& [name, value] : options.target_flags) {
    if (std::ranges::count(options.command, "--" + name) == 0) {
      words.insert(words.end(), {"--set", name + "=" + value});
      continue;
    }
    words.push_back("--" + name);
    if (value != "true") words.push_back(value);
  }
  if (!options.bug.empty()) words.insert(words.end(), {"--bug", options.bug});
  if (std::ranges::count(options.command, "--consistency") > 0)
    words.insert(words.end(), {"--consistency", options.consistency});
  return words.empty() ? "" : " · <code>" + Escape(Shorten(CommandLine(words), 300)) + "</code>";
}

std::string VerdictInWords(const std::string& verdict) {
  if (verdict == "valid") return "No check found an anomaly.";
  if (verdict == "invalid") return "A check has failed.";
  if (verdict == "unknown") return "The checkers could not decide.";
  if (verdict == "vacuous") return "This run proves nothing and must not count as a pass.";
  return "This run has not been judged.";
}

/// What follows from the anomaly. Only one check judges the consistency model.
std::string Consequence(const ReportInput& input, const FirstViolation& first) {
  const std::string store = input.test ? input.test->target : "The store";
  if (first.checker == "recovery") return store + " did not recover.";
  if (first.checker == "majorities") return store + " stopped serving.";
  if (first.checker == "crashes") return store + " crashed.";
  if (first.checker == "audit") return store + " failed the audit of its data.";
  const std::string broken = TextAt(DataOf(input.results, first.checker), "broken");
  if (!broken.empty()) return store + " broke its promise of " + broken + ".";
  const StoredResults results(input.results);
  std::string promise = results.promise;
  if (promise.empty() && first.checker == "linearizable") promise = first.checker;
  const bool of_model = results.Find(first.checker) == results.JudgeOfData();
  if (!of_model || promise.empty()) return "The check " + first.checker + " failed.";
  if (promise == kEventual) return "The history is not eventually consistent.";
  if (promise == kConvergent || promise.ends_with("able")) {
    return "The history is not " + promise + ".";
  }
  const bool adjective = promise == "sequential" || promise == "causal" || promise == "prefix";
  return "The history violates " + promise + (adjective ? " consistency." : ".");
}

std::string BelowViolation(const ReportInput& input, const FirstViolation& first) {
  const size_t others = AnomaliesOf(input.results).size() - 1;
  return "<p class=\"why\">" + Escape(Consequence(input, first)) + " The anomaly is called <b>" +
         Escape(TextAt(first.anomaly, "name", "anomaly")) + "</b>." +
         (others == 0 ? "" : " <a href=\"#evidence\">There are more.</a>") + "</p>";
}

/// The reasons of the checks that decided the verdict. Of a valid one, that is the first check.
std::string Reasons(const StoredResults& results) {
  std::string html;
  const std::string &verdict = results.verdict, &promise = results.promise;
  const std::string& checked = results.checked;
  if (verdict == "valid" && !promise.empty()) {
    html = "<p class=\"why\">The promise was " + Escape(promise) + "." +
           (checked.empty() ? "" : " The run checked only that " + Escape(checked) + ".") + "</p>";
  }
  for (const StoredCheck& check : results.checks) {
    if (check.verdict != verdict) continue;
    html += "<p class=\"why\"><b>" + Escape(check.name) +
            "</b>: " + WithCode(Shorten(check.reason, 800)) + "</p>";
    if (verdict == "valid") break;
  }
  std::vector<std::string> parts;
  for (const Unchecked& one : results.unchecked) parts.push_back(Escape(one.Words()));
  // The reasons of any other verdict say this already.
  if (parts.empty() || verdict != "valid") return html;
  return html + "<p class=\"why\"><b>Not checked</b>: " + Join(parts, "; ") + "</p>";
}

/// All that a reader should know before trusting the verdict.
std::string Warnings(const ReportInput& input, const StoredResults& results) {
  constexpr size_t kMostWarnings = 20;
  std::string html;
  size_t count = 0;
  const auto add = [&](const std::string& text) {
    if (text.empty() || ++count > kMostWarnings) return;
    html += "<p class=\"note\">" + Escape(Shorten(text, 2000)) + "</p>";
  };
  for (const std::string& warning : results.health_warnings) add("Warning: " + warning);
  // A run that has failed often stops too early, so what it has not tested is no news.
  std::ranges::for_each(results.Warnings(/*untested=*/results.verdict != "invalid"), add);
  if (input.test) std::ranges::for_each(input.test->warnings, add);
  std::ranges::for_each(input.history.warnings(), add);
  if (count <= kMostWarnings) return html;
  return html + "<p class=\"note\">The run's files have " +
         CountOf(count - kMostWarnings, "more warning") + ".</p>";
}

std::string FiguresOfRun(const ReportInput& input) {
  uint64_t counts[3] = {};
  for (const Operation& op : input.history.operations()) ++counts[static_cast<size_t>(op.outcome)];
  std::string html = Figure(Grouped(counts[0]), "ok") + Figure(Grouped(counts[1]), "fail") +
                     Figure(Grouped(counts[2]), "info (unknown outcome)");
  const Clock clock(input.history);
  if (input.test && clock.has_times()) html += Figure(Duration(clock.end()), "duration");
  const std::vector<FaultSpan> faults = FaultSpans(input.history);
  if (input.test || !faults.empty()) {
    html += Figure(Grouped(faults.size()), faults.size() == 1 ? "fault" : "faults");
  }
  // Other tools do not record whether a fault took effect.
  if (std::ranges::any_of(faults, [](const FaultSpan& f) { return f.effective.has_value(); })) {
    html += Figure(Grouped(std::ranges::count(faults, true, &FaultSpan::effective)), "took effect");
  }
  const RunFigures figures = FiguresOf(input.results);
  if (!faults.empty() && !figures.served_share.empty())
    html += Figure(Percent(figures.served_share[0]), "availability");
  return "<div class=\"figures\">" + html + "</div>";
}

}  // namespace

std::string TitleOfReport(const ReportInput& input) {
  if (!input.test) return input.name.empty() ? "a recorded history" : input.name;
  const std::string& version = input.test->target_version;
  return input.test->target + (version.empty() ? "" : " " + version) + " · " +
         input.test->options.workload;
}

std::string BannerOfReport(const ReportInput& input) {
  const StoredResults results(input.results);
  const std::string verdict = results.verdict.empty() ? "not judged" : results.verdict;
  const std::optional<FirstViolation> first = FirstViolationOf(input);
  const bool violated = first && verdict == "invalid";
  const std::string headline =
      violated ? Shorten(WhatHappened(TextAt(first->anomaly, "explanation")), 400) +
                     HeadlineOfStory(At(first->anomaly, "detail"))
               : VerdictInWords(verdict);
  const std::string anchor = first ? "<a id=\"" + AnchorOfAnomaly(first->number) + "\"></a>" : "";
  return "<div class=\"banner " + Escape(verdict) + "\">" + anchor + "<p class=\"what\">" +
         Escape(TitleOfReport(input)) + (input.test ? ChangedOptions(input.test->options) : "") +
         "</p><h1>" + VerdictBadge(verdict) + " <span class=\"headline\">" + WithCode(headline) +
         "</span></h1>" + (violated ? BelowViolation(input, *first) : Reasons(results)) +
         Warnings(input, results) + FiguresOfRun(input) + "</div>";
}

}  // namespace cleave
