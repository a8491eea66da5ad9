// Renders report.html: banner, navigation, sections, and the data for the script.
#include <cstdio>

#include "harness/base/write_file.h"
#include "reports/columns.h"
#include "reports/facts.h"
#include "reports/frame.h"
#include "reports/html.h"
#include "reports/registry.h"
#include "reports/report.h"

namespace cleave {
namespace {

std::string Title(const ReportInput& input) {
  if (!input.test) return input.name.empty() ? "a recorded history" : input.name;
  return input.test->target + " · " + input.test->options.workload;
}

/// The reasons of the checkers with this verdict, which decided the verdict of the run.
std::string Why(const ReportInput& input, const std::string& verdict) {
  std::string html;
  for (const Json& checker : ListAt(input.results, "checkers")) {
    if (TextAt(checker, "verdict") != verdict) continue;
    html += "<p class=\"why\"><b>" + Escape(TextAt(checker, "checker")) +
            "</b>: " + Escape(Shorten(TextAt(checker, "reason"), 800)) + "</p>";
  }
  return html;
}

/// Whether nothing is wrong but that nodes did not serve again after the last fault.
bool OnlyRecoveryFailed(const ReportInput& input) {
  for (const Json& checker : ListAt(input.results, "checkers")) {
    if (TextAt(checker, "verdict") == "invalid") return TextAt(checker, "checker") == "recovery";
  }
  return false;
}

std::string Headline(const ReportInput& input, const std::string& verdict) {
  const std::string store = input.test ? input.test->target : "The store";
  const std::string promise = TextAt(input.results, "promise");
  const std::string level = promise.empty() ? "" : ": " + promise;
  if (verdict == "valid") return "This run did not break the store's promise" + level + ".";
  if (OnlyRecoveryFailed(input)) return store + " did not recover. The evidence is below.";
  if (verdict == "invalid")
    return store + " broke its promise" + level + ". The evidence is below.";
  if (verdict == "unknown") return "The checkers could not decide. The reason is below.";
  if (verdict == "vacuous") return "This run proves nothing and must not count as a pass.";
  return "This run has not been judged.";
}

/// What the first anomaly is, so that the head says it in one sentence; "" if there is none.
std::string FirstAnomaly(const ReportInput& input) {
  const std::vector<CitedAnomaly> anomalies = AnomaliesOf(input.results);
  if (anomalies.empty()) return "";
  return Shorten(WhatHappened(TextAt(*anomalies[0].anomaly, "explanation")), 400);
}

std::string Banner(const ReportInput& input) {
  const std::string verdict = TextAt(input.results, "verdict", "not judged");
  uint64_t counts[3] = {};
  for (const Operation& op : input.history.operations()) ++counts[static_cast<size_t>(op.outcome)];
  const std::vector<FaultSpan> faults = FaultSpans(input.history);
  size_t effective = 0;
  bool known = false;  // other tools do not record whether a fault took effect
  for (const FaultSpan& fault : faults) {
    effective += fault.effective.value_or(false);
    known = known || fault.effective;
  }
  const Clock clock(input.history);
  std::string figures = Figure(Grouped(counts[0]), "ok") + Figure(Grouped(counts[1]), "fail") +
                        Figure(Grouped(counts[2]), "info (unknown outcome)");
  if (clock.has_times()) figures += Figure(Duration(clock.end()), "duration");
  if (input.test || !faults.empty()) {
    figures += Figure(Grouped(faults.size()), faults.size() == 1 ? "fault" : "faults");
  }
  if (known) figures += Figure(Grouped(effective), "took effect");
  const std::string happened = FirstAnomaly(input);
  const std::string bug = input.test ? input.test->options.bug : "";
  const std::string seeded =
      bug.empty() ? "" : " with the seeded bug <code>" + Escape(bug) + "</code>";
  return "<div class=\"banner " + Escape(verdict) + "\"><p class=\"what\">" + Escape(Title(input)) +
         seeded + "</p><h1>" + VerdictBadge(verdict) + " <span class=\"headline\">" +
         Escape(happened.empty() ? Headline(input, verdict) : happened) + "</span></h1>" +
         (happened.empty() ? "" : "<p>" + Escape(Headline(input, verdict)) + "</p>") +
         (OnlyRecoveryFailed(input) ? "" : Why(input, verdict)) + "<div class=\"figures\">" +
         figures + "</div></div>";
}

Json FaultsForPage(const ReportInput& input, const Clock& clock) {
  Json faults = Json::array();
  const std::vector<FaultSpan> spans = FaultSpans(input.history);
  const std::vector<NodeRecoveries> recoveries = Recoveries(input.history, clock, spans);
  for (size_t i = 0; i < spans.size(); ++i) {
    const FaultSpan& span = spans[i];
    if (span.refused) continue;
    Json recovered = Json::array();
    for (const auto& [node, time] : recoveries[i]) {
      if (time != kNoTime) recovered.push_back({{"node", node}, {"time", time}});
    }
    faults.push_back({{"fault", span.fault},
                      {"kind", Kind(span.fault)},
                      {"text", Shorten(Describe(span), 160)},
                      {"start", clock.At(span.begun ? span.begun : span.asked)},
                      {"end", span.healed ? clock.At(span.healed) : clock.end()},
                      {"recovered", std::move(recovered)}});
  }
  return faults;
}

Json AnomaliesForPage(const ReportInput& input) {
  Json anomalies = Json::array();
  for (const CitedAnomaly& cited : AnomaliesOf(input.results)) {
    anomalies.push_back({{"name", TextAt(*cited.anomaly, "name", "anomaly")},
                         {"operations", OperationsOf(*cited.anomaly, input.history)}});
  }
  return anomalies;
}

/// The data that the script needs in addition to the columns.
Json PageData(const ReportInput& input) {
  const Clock clock(input.history);
  return {{"operations", input.history.operations().size()},
          {"clock", clock.has_times() ? "time" : "position"},
          {"end", clock.end()},
          {"concurrency", input.test ? input.test->options.concurrency : 0},
          {"functions", std::vector<std::string>(input.history.functions().begin(),
                                                 input.history.functions().end())},
          {"nodes", std::vector<std::string>(input.history.node_names().begin(),
                                             input.history.node_names().end())},
          {"faults", FaultsForPage(input, clock)},
          {"anomalies", AnomaliesForPage(input)}};
}

}  // namespace

std::string RenderReport(const ReportInput& input) {
  std::string navigation, body;
  for (const Section& section : Sections()) {
    const std::string content = section.render(input);
    if (content.empty()) continue;
    const std::string name = section.name, title = Escape(section.title);
    navigation += "<a href=\"#" + name + "\">" + title + "</a>";
    body += "<section id=\"" + name + "\" aria-labelledby=\"title-" + name + "\"><h2 id=\"title-" +
            name + "\">" + title + "</h2>" + content + "</section>";
  }
  Frame frame;
  frame.title = TextAt(input.results, "verdict", "not judged") + ": " + Title(input);
  frame.navigation = navigation;
  frame.body =
      Banner(input) +
      "<noscript><p class=\"note\">The timeline and the charts need JavaScript. The rest of the "
      "report works without it.</p></noscript>" +
      body;
  frame.footer = input.run_directory.empty()
                     ? "Written by <code>cleave check --report</code>."
                     : "Written by Cleave from the run directory. <code>cleave report RUN</code> "
                       "writes it again.";
  frame.data = "<script type=\"application/json\" id=\"page-data\">" + EscapeJson(PageData(input)) +
               "</script>\n" + RenderColumns(input.history);
  return RenderFrame(frame);
}

void WriteReport(const ReportInput& input, const std::filesystem::path& html) {
  ReplaceFile(html, RenderReport(input));
}

void WriteJUnit(const ReportInput& input, const std::filesystem::path& xml) {
  ReplaceFile(xml, RenderJUnit(input));
}

}  // namespace cleave
