// The page of a shrunk failure: the recipe, and what happened in one run of it.
#include "harness/base/format.h"
#include "harness/commands/shrink/outcome.h"
#include "harness/record/run_directory.h"
#include "harness/verdict/judge.h"
#include "reports/facts.h"
#include "reports/frame.h"
#include "reports/html.h"
#include "reports/sections/evidence.h"

namespace cleave {
namespace {

std::string ShrinkBanner(const Json& result, const ReportInput& input,
                         const std::string& happened) {
  std::string figures;
  // A script's run ends with its last request, so its time limit says nothing.
  const auto sizes = result["after"].contains("requests")
                         ? std::vector{"requests", "faults", "nodes"}
                         : std::vector{"faults", "nodes", "clients", "seconds"};
  for (const char* what : sizes) {
    figures += Figure(
        Format("{} → {}", DumpJson(result["before"][what]), DumpJson(result["after"][what])), what);
  }
  if (result["before"].contains("storm-rounds"))
    figures += Span("quiet", "Each round of the run's storm counts as a fault.");
  const std::string test =
      input.test ? Format("{} · {}", input.test->target, input.test->options.workload) : "";
  return Format(
      "<div class=\"banner invalid\"><p class=\"what\">{}</p><h1>{} {}</h1><p>{}</p><div "
      "class=\"figures\">{}</div></div>",
      Escape(test), VerdictBadge("invalid"), Span("headline", Shorten(happened, 400)),
      Escape(TextAt(result, "summary")), figures);
}

std::string ShrinkRecipe(const Json& result) {
  std::string steps;
  for (const Json& step : result["steps"])
    steps += Format("<li>{}</li>", Escape(step.get<std::string>()));
  const auto box = [](const std::string& text, const char* attributes = "") {
    return Format(
        "<div class=\"night\"><div class=\"command\"><pre tabindex=\"0\"{}>{}</pre></div></div>",
        attributes, Escape(text));
  };
  return Format(
      "{}<h4>Command</h4>{}<h4>Row for a suite</h4>{}<p class=\"quiet\">Put <a "
      "href=\"schedule.json\">schedule.json</a> next to the suite. The other paths are relative to "
      "the folder in which <code>cleave shrink</code> ran. Once the bug is fixed, remove "
      "<code>expect</code>.</p>",
      steps.empty() ? "<p>The failure needs no fault.</p>" : Format("<ol>{}</ol>", steps),
      box(TextAt(result, "command"), " data-schedule=\"schedule.json\""),
      box(DumpJson(result["row"])));
}

}  // namespace

std::string ShrinkPage(const Json& result, const std::filesystem::path& directory) {
  const RecordedRun run = ReadRun(directory / "run");
  const ReportInput input{run.directory, run.history, run.test, run.schedule,
                          JudgementFromJson(ReadJson(run.directory / "results.json"), run.history)};
  const std::string name = result["anomalies"][0];
  const auto anomalies = AnomaliesOf(input.results);
  const auto same = [names = At(At(result, "row"), "expect")](const auto& cited) {
    return std::count(names.begin(), names.end(), cited.second->name) > 0;
  };
  const size_t shown = std::ranges::find_if(anomalies, same) - anomalies.begin();
  const std::string& explanation =
      shown < anomalies.size() ? anomalies[shown].second->explanation : name;
  Frame frame;
  frame.title = (At(result, "confirmed") == false ? "not shrunk: " : "shrunk: ") + name;
  frame.body = ShrinkBanner(result, input, WhatHappened(explanation));
  const auto add = [&frame](const std::string& id, const std::string& title,
                            const std::string& html) {
    frame.navigation += Format("<a href=\"#{}\">{}</a>", id, title);
    frame.body += Format("<section id=\"{}\"><h2>{}</h2>{}</section>", id, title, html);
  };
  add("schedule", "Schedule", ShrinkRecipe(result));
  add("evidence", "Evidence",
      Format("<p>This is one run of the schedule, in which other nodes may have the roles. Its <a "
             "href=\"run/report.html#timeline\">timeline</a> has the faults and the logs.</p>{}",
             RenderAnomaly(input, shown, "run/report.html")));
  std::vector<Row> trail;
  for (const Json& step : ListAt(result, "trail")) {
    trail.push_back({Escape(TextAt(step, "change")), Escape(TextAt(step, "result")),
                     Grouped(CountAt(step, "failed")), Grouped(CountAt(step, "runs"))});
  }
  add("trail", "How it shrank",
      Table(
          {"Change", "Result", "Failed", "Runs"}, trail,
          Format("The changes that were kept, out of {} runs", Grouped(CountAt(result, "runs")))));
  frame.footer =
      Format("Written by <code>cleave shrink {}</code>.", Escape(TextAt(result, "original")));
  return RenderFrame(frame);
}

}  // namespace cleave
