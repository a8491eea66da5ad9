// See crash_page.h.
#include "reports/crash_page.h"

#include "harness/base/words.h"
#include "harness/record/directory_record.h"
#include "reports/facts.h"
#include "reports/frame.h"
#include "reports/html.h"
#include "reports/run_summary.h"

namespace cleave {
namespace {

std::string CrashParagraph(const char* style, const std::string& text) {
  return text.empty() ? "" : "<p class=\"" + std::string(style) + "\">" + WithCode(text) + "</p>";
}

std::string CrashSection(const std::string& id, const std::string& title, const std::string& body) {
  return "<section id=\"" + id + "\" class=\"crashed\"><h2>" + title + "</h2>" + body +
         "</section>";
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
    html += "<li class=\"" + std::string(kClasses[step.kind]) + "\"><div>" +
            (code ? "<code>" + Escape(step.text) + "</code>" : WithCode(step.text)) +
            (note.empty() ? "" : " <small>" + Escape(note) + "</small>") + "</div></li>";
  }
  return html + "</ol>";
}

std::string StoryOfCrash(const Json& detail) {
  const std::string said = TextAt(detail, "said"), saved = TextAt(detail, "saved");
  std::string html = "<div class=\"beside\">" + PictureOfCrash(ListAt(detail, "steps")) +
                     "<div><h3>What happened</h3>" +
                     CrashParagraph("why", TextAt(detail, "crash")) + "<p class=\"why\">" +
                     Escape(TextAt(detail, "answer")) + "</p>";
  if (!TextAt(detail, "answer").ends_with(said)) html += "<pre>" + Escape(said) + "</pre>";
  html += CrashParagraph("why", TextAt(detail, "where"));
  if (const std::string advice = TextAt(detail, "advice"); !advice.empty()) {
    html += "<h3>What to do</h3>" + CrashParagraph("why", advice);
  }
  if (const std::string id = TextAt(detail, "id"); !id.empty()) {
    html += CrashParagraph("why", "`--known " + id + "` accepts this finding.");
  }
  const uint64_t states = CountAt(detail, "states");
  html += "<h3>The state</h3><p class=\"why\">";
  if (states > 1) html += Grouped(states) + " states ended like this one. ";
  html += saved.empty() ? "It was not kept: raise <code>--save-data</code>."
                        : "It is kept with its lines in <code>" + Escape(saved) + "</code>.";
  return html + "</p></div></div>";
}

std::string BannerOfCrashes(const ReportInput& input, const RunSummary& summary) {
  const std::string verdict = input.results.Word("not judged");
  std::string html =
      "<div class=\"banner " + Escape(verdict) + "\"><p class=\"what\">directory · <code>" +
      Escape(Shorten(input.test->options.run, 200)) + "</code></p><h1>" + VerdictBadge(verdict) +
      " <span class=\"headline\">" + WithCode(summary.headline) + "</span></h1>";
  for (const CheckResult& check : input.results.results) {
    if (check.verdict == Verdict::kValid || check.verdict == Verdict::kInvalid) continue;
    if (!check.data.contains("undecided")) html += CrashParagraph("note", check.reason);
  }
  html += CrashParagraph("why", summary.consequence) + CrashParagraph("why", summary.load);
  html += CrashParagraph("why", summary.caveat);
  for (const auto& [title, list] :
       {std::pair("Not checked", &summary.unchecked), std::pair("Not tried", &summary.untried)}) {
    if (list->empty()) continue;
    html +=
        "<p class=\"why\"><b>" + std::string(title) + "</b>: " + Escape(Join(*list, "; ")) + "</p>";
  }
  for (const std::string& warning : input.test->warnings) html += CrashParagraph("note", warning);
  return html + "</div>";
}

}  // namespace

std::string PageOfCrashes(const ReportInput& input) {
  const RunSummary summary = SummaryOfRun(input);
  Frame frame;
  frame.title = std::string(input.results.Word("not judged")) + ": directory";
  frame.navigation = LinkToSuite(input.run_directory);
  frame.body = BannerOfCrashes(input, summary);
  size_t number = 0;
  for (const auto& [check, anomaly] : AnomaliesOf(input.results)) {
    const std::string id = "anomaly-" + std::to_string(++number);
    const std::string label = std::to_string(number) + ". " + Escape(anomaly->name);
    frame.navigation += "<a href=\"#" + id + "\">" + label + "</a>";
    frame.body += CrashSection(
        id, label + (number == 1 ? "" : ": " + WithCode(WhatHappened(anomaly->explanation))),
        anomaly->detail.contains("steps")
            ? StoryOfCrash(anomaly->detail)
            : "<pre>" + Escape(WhyItIsWrong(anomaly->explanation)) + "</pre>");
  }
  for (const Json& known : ListAt(input.results.DataOf(kStatesCheck), "accepted")) {
    frame.body +=
        CrashSection("accepted-" + std::to_string(++number),
                     "Accepted: " + WithCode(TextAt(known, "headline")), StoryOfCrash(known));
  }
  if (const Json& state = At(input.results.DataOf(kStatesCheck), "undecided"); state.is_object()) {
    frame.body += CrashSection("undecided", "The state without an answer", StoryOfCrash(state));
  }
  frame.navigation += "<a href=\"#run\">What was tested</a>";
  frame.body += CrashSection("run", "What was tested",
                             CrashParagraph("why", "Tested: " + summary.tested + ".") +
                                 "<div class=\"command\"><pre>" +
                                 Escape(CommandLine(input.test->options.command)) + "</pre></div>");
  frame.footer =
      "Written by Cleave from the run directory. <code>cleave report RUN</code> writes it again.";
  return RenderFrame(frame);
}

}  // namespace cleave
