// See banner.h.
#include "reports/banner.h"

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/faults/storm_steps.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict.h"
#include "harness/record/recorded_command.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/run_figures.h"
#include "reports/run_summary.h"
#include "reports/sections/evidence.h"
#include "reports/short_keys.h"
#include "reports/timeline/violation.h"

namespace cleave {
namespace {

std::string OptionsInBanner(const TestOptions& options) {
  const std::vector<std::string> words = ChangedOptions(options);
  return words.empty() ? ""
                       : Format(" · <code>{}</code>", Escape(Shorten(CommandLine(words), 300)));
}

std::string BannerLine(const std::string& html) {
  return html.empty() ? "" : Format("<p class=\"why\">{}</p>", html);
}

std::string BelowViolation(const ReportInput& input, const RunSummary& summary,
                           const FirstViolation& first) {
  const size_t others = AnomaliesOf(input.results).size() - 1;
  return BannerLine(Format(
      "{} The anomaly is called <b>{}</b>.{}",
      WithCode(WithShortKeys(summary.example.empty() ? summary.consequence : summary.example)),
      Escape(first.anomaly.name), others == 0 ? "" : " <a href=\"#evidence\">There are more.</a>"));
}

std::string KnownCausesHtml(const RunSummary& summary) {
  std::string html;
  for (const KnownCause& one : summary.known) {
    const std::string link = Escape(one.link);
    html += Format("<p class=\"note\">{} {}</p>", WithCode(one.Words()),
                   link.starts_with("https://") ? Format("<a href=\"{}\">Source</a>", link) : link);
  }
  return html;
}

/// The reasons of the checks that decided the verdict. Of a valid one, that is the first check,
/// unless the summary says what the run has done.
std::string Reasons(const Judgement& results, const RunSummary& summary) {
  std::string html;
  const Verdict verdict = results.verdict;
  const std::string& promise = results.promise;
  const bool valid = verdict == Verdict::kValid;
  if (valid && !promise.empty() && (summary.load.empty() || !results.proven.empty())) {
    const bool adds = summary.load.empty() && !results.proven.empty();
    html = BannerLine(
        Format("The promise was {}.{}", Escape(promise),
               adds ? Format(" The run checked only that {}.", Escape(results.proven)) : ""));
  }
  for (const CheckResult& check : results.results) {
    if (check.verdict != verdict || (valid && !summary.load.empty())) continue;
    html += BannerLine(
        Format("<b>{}</b>: {}", Escape(check.checker), WithCode(Shorten(check.reason, 800))));
    if (valid) break;
  }
  // The reasons of any other verdict say this already.
  if (!valid) return html;
  html += BannerLine(Escape(summary.load));
  if (!summary.unchecked.empty())
    html += BannerLine(Format("<b>Not checked</b>: {}", Escape(Join(summary.unchecked, "; "))));
  if (!summary.untried.empty())
    html += BannerLine(Format("<b>Not tried</b>: {}", Escape(Join(summary.untried, "; "))));
  return html;
}

/// All that a reader should know before trusting the verdict.
std::string Warnings(const ReportInput& input, const Judgement& results) {
  constexpr size_t kMostWarnings = 20;
  std::string html;
  size_t count = 0;
  const auto add = [&](const std::string& text) {
    if (text.empty() || ++count > kMostWarnings) return;
    html += Format("<p class=\"note\">{}</p>", Escape(Shorten(text, 2000)));
  };
  for (const std::string& warning : results.HealthWarnings()) add(Format("Warning: {}", warning));
  // A run that has failed often stops too early, so what it has not tested is no news.
  std::ranges::for_each(results.Warnings(/*untested=*/results.verdict != Verdict::kInvalid), add);
  if (input.test) std::ranges::for_each(input.test->warnings, add);
  std::ranges::for_each(input.history.warnings(), add);
  if (count <= kMostWarnings) return html;
  return Format("{}<p class=\"note\">The run's files have {}.</p>", html,
                CountOf(count - kMostWarnings, "more warning"));
}

std::string FiguresOfWork(const ReportInput& input) {
  if (HasExchanges(input.history)) {
    const std::vector<MarkedCommand> all = CommandsOf(input.history);
    const auto starts = std::ranges::count(all, RecordedCommand::kRun, &MarkedCommand::role);
    return Figure(Grouped(AnswersInHistory(input.history)), "answers, approximately") +
           Figure(Grouped(starts), starts == 1 ? "start of --run" : "starts of --run");
  }
  uint64_t counts[3] = {};
  for (const Operation& op : input.history.operations()) ++counts[static_cast<size_t>(op.outcome)];
  const uint64_t mismatches = CountMismatches(input.history);
  return Figure(Grouped(counts[0]), "ok") +
         (mismatches == 0 ? "" : Figure(Grouped(mismatches), "cas met another value")) +
         Figure(Grouped(counts[1] - mismatches), "fail") +
         Figure(Grouped(counts[2]), "info (unknown outcome)");
}

std::string FiguresOfRun(const ReportInput& input) {
  std::string html = FiguresOfWork(input);
  const Clock clock(input.history);
  if (input.test && clock.has_times()) html += Figure(Duration(clock.end()), "from start to stop");
  const std::vector<FaultSpan>& faults = input.history.course().faults;
  if (input.test || !faults.empty()) {
    html += Figure(Grouped(faults.size()), faults.size() == 1 ? "fault" : "faults");
  }
  // Other tools do not record whether a fault took effect.
  if (std::ranges::any_of(faults, [](const FaultSpan& f) { return f.effective.has_value(); })) {
    html += Figure(Grouped(std::ranges::count(faults, true, &FaultSpan::effective)), "took effect");
  }
  const auto rounds =
      std::ranges::count(StormSteps(input.history), StormStep::kRound, &StormStep::kind);
  if (rounds > 1) html += Figure(Grouped(rounds), "rounds of a storm");
  const RunFigures figures = FiguresOf(input.results);
  if (!faults.empty() && !figures.served_share.empty()) {
    const double share = figures.served_share[0];
    const double asked = input.results.DataOf("availability").value("asked-ms", 0.0);
    html += Figure(Percent(share), "availability, the share of the time with answers");
    if (share < 1) html += Figure(ShortTime((1 - share) * asked), "of downtime in all");
  }
  return Format("<div class=\"figures\">{}</div>", html);
}

}  // namespace

std::string TitleOfReport(const ReportInput& input) {
  if (!input.test) return input.name.empty() ? "a recorded history" : input.name;
  const std::string& version = input.test->target_version;
  return Format("{}{} · {}", input.test->target, version.empty() ? "" : " " + version,
                input.test->options.workload);
}

std::string BannerOfReport(const ReportInput& input) {
  const Judgement& results = input.results;
  const std::string verdict = results.Word("not judged");
  const std::optional<FirstViolation> first = FirstViolationOf(input);
  const bool violated = first && results.verdict == Verdict::kInvalid;
  const RunSummary summary = SummaryOfRun(input);
  const std::string anchor =
      first ? Format("<a id=\"{}\"></a>", AnchorOfAnomaly(first->number)) : "";
  return Format(
      "<div class=\"banner {}\">{}<p class=\"what\">{}{}</p><h1>{} <span "
      "class=\"headline\">{}</span></h1>{}{}{}{}{}</div>",
      Escape(verdict), anchor, Escape(TitleOfReport(input)),
      input.test ? OptionsInBanner(input.test->options) : "", VerdictBadge(verdict),
      WithCode(WithShortKeys(summary.headline)), BannerLine(Escape(summary.caveat)),
      violated ? BelowViolation(input, summary, *first) : Reasons(results, summary),
      KnownCausesHtml(summary), Warnings(input, results), FiguresOfRun(input));
}

}  // namespace cleave
