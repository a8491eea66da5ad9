// See crash_page.h.
#include "reports/crash_page.h"

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/record/directory_record.h"
#include "reports/facts.h"
#include "reports/frame.h"
#include "reports/html.h"
#include "reports/run_summary.h"
#include "reports/timeline/violation.h"

namespace cleave {
namespace {

std::string CrashParagraph(const char* style, const std::string& text) {
  return text.empty() ? "" : Format("<p class=\"{}\">{}</p>", style, WithCode(text));
}

std::string CrashSection(const std::string& id, const std::string& title, const std::string& body) {
  return Format("<section id=\"{}\" class=\"crashed\"><h2>{}</h2>{}</section>", id, title, body);
}

/// Time runs down. The calls are on the left of the line, and what was printed is on its right.
std::string PictureOfCrash(const Json& steps) {
  constexpr const char* kClasses[] = {"kept", "lost", "failed", "printed", "cut",
                                      "fix",  "gap",  "later",  "start"};
  std::string html =
      "<ol class=\"calls\"><li class=\"head\"><div>Calls to the disk</div><div>Printed "
      "lines</div></li>";
  for (const CrashStep& step : CrashStepsFromJson(steps)) {
    const bool code = step.kind <= CrashStep::kLine || step.kind == CrashStep::kLater;
    const std::string note = step.kind == CrashStep::kLater ? "never made" : step.note;
    html += Format("<li class=\"{}\"><div>{}{}</div></li>", kClasses[step.kind],
                   code ? Format("<code>{}</code>", Escape(step.text)) : WithCode(step.text),
                   note.empty() ? "" : Format(" <small>{}</small>", Escape(note)));
  }
  return html + "</ol>";
}

std::string StoryOfCrash(const Json& detail) {
  const std::string said = TextAt(detail, "said"), saved = TextAt(detail, "saved");
  std::string html =
      Format("<div class=\"beside\">{}<div><h3>What happened</h3>{}<p class=\"why\">{}</p>",
             PictureOfCrash(ListAt(detail, "steps")),
             CrashParagraph("why", TextAt(detail, "crash")), Escape(TextAt(detail, "answer")));
  if (!TextAt(detail, "answer").ends_with(said)) html += Format("<pre>{}</pre>", Escape(said));
  html += CrashParagraph("why", TextAt(detail, "where"));
  if (const std::string advice = TextAt(detail, "advice"); !advice.empty()) {
    html += Format("<h3>What to do</h3>{}", CrashParagraph("why", advice));
  }
  if (const std::string id = TextAt(detail, "id"); !id.empty()) {
    html += CrashParagraph("why", Format("`--known {}` accepts this finding.", id));
  }
  const uint64_t states = CountAt(detail, "states");
  html += "<h3>The state</h3><p class=\"why\">";
  if (states > 1) html += Format("{} states ended like this one. ", Grouped(states));
  html += saved.empty() ? "It was not kept: raise <code>--save-data</code>."
                        : Format("It is kept with its lines in <code>{}</code>.", Escape(saved));
  return html + "</p></div></div>";
}

std::string BannerOfCrashes(const ReportInput& input, const RunSummary& summary) {
  const std::string verdict = input.results.Word("not judged");
  std::string html = Format(
      "<div class=\"banner {}\"><p class=\"what\">directory · <code>{}</code></p><h1>{} <span "
      "class=\"headline\">{}</span></h1>",
      Escape(verdict), Escape(Shorten(input.test->options.run, 200)), VerdictBadge(verdict),
      WithCode(summary.headline));
  for (const CheckResult& check : input.results.results) {
    if (check.verdict == Verdict::kValid || check.verdict == Verdict::kInvalid) continue;
    if (!check.data.contains("undecided")) html += CrashParagraph("note", check.reason);
  }
  html += CrashParagraph("why", summary.consequence) + CrashParagraph("why", summary.load);
  html += CrashParagraph("why", summary.caveat);
  for (const auto& [title, list] :
       {std::pair("Not checked", &summary.unchecked), std::pair("Not tried", &summary.untried)}) {
    if (list->empty()) continue;
    html += Format("<p class=\"why\"><b>{}</b>: {}</p>", title, Escape(Join(*list, "; ")));
  }
  for (const std::string& warning : input.test->warnings) html += CrashParagraph("note", warning);
  return html + "</div>";
}

std::string CommandsOfCrashes(const ReportInput& input) {
  const std::vector<std::string>& command = input.test->options.command;
  std::string html;
  if (!AnomaliesOf(input.results).empty() && !input.run_directory.empty()) {
    const auto next =
        NextCommands(command.empty() ? "cleave" : command[0], ShortPath(input.run_directory));
    html = Format(
        "<h3>Check the failed states again</h3><ul class=\"next\"><li>{}<code>{}</code></li></ul>",
        Span("quiet", next.front().first), Escape(next.front().second));
  }
  return Format("{}<h3>Run the whole test again</h3><div class=\"command\"><pre>{}</pre></div>",
                html, Escape(CommandLine(command)));
}

}  // namespace

std::string PageOfCrashes(const ReportInput& input) {
  const RunSummary summary = SummaryOfRun(input);
  Frame frame;
  frame.title = Format("{}: directory", input.results.Word("not judged"));
  frame.navigation = LinkToSuite(input.run_directory);
  frame.body = BannerOfCrashes(input, summary);
  size_t number = 0;
  for (const auto& [check, anomaly] : AnomaliesOf(input.results)) {
    const std::string id = Format("anomaly-{}", ++number);
    const std::string label = Format("{}. {}", number, Escape(anomaly->name));
    frame.navigation += Format("<a href=\"#{}\">{}</a>", id, label);
    frame.body += CrashSection(
        id, label + (number == 1 ? "" : ": " + WithCode(WhatHappened(anomaly->explanation))),
        anomaly->detail.contains("steps")
            ? StoryOfCrash(anomaly->detail)
            : Format("<pre>{}</pre>", Escape(WhyItIsWrong(anomaly->explanation))));
  }
  for (const Json& known : ListAt(input.results.DataOf(kStatesCheck), "accepted")) {
    frame.body += CrashSection(Format("accepted-{}", ++number),
                               Format("Accepted: {}", WithCode(TextAt(known, "headline"))),
                               StoryOfCrash(known));
  }
  if (const Json& state = At(input.results.DataOf(kStatesCheck), "undecided"); state.is_object()) {
    frame.body += CrashSection("undecided", "The state without an answer", StoryOfCrash(state));
  }
  frame.navigation += "<a href=\"#run\">What was tested</a>";
  frame.body += CrashSection(
      "run", "What was tested",
      CrashParagraph("why", Format("Tested: {}.", summary.tested)) + CommandsOfCrashes(input));
  frame.footer =
      "Written by Cleave from the run directory. <code>cleave report RUN</code> writes it again.";
  return RenderFrame(frame);
}

}  // namespace cleave
