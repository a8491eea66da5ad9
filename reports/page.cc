// Renders report.html: banner, navigation, sections, and the data for the script.
#include <algorithm>
#include <cstdio>
#include <numeric>

#include "harness/base/words.h"
#include "harness/base/write_file.h"
#include "harness/history/verdict.h"
#include "reports/facts.h"
#include "reports/frame.h"
#include "reports/html.h"
#include "reports/operation_data.h"
#include "reports/registry.h"
#include "reports/report.h"
#include "reports/selection.h"
#include "reports/timeline/timeline_data.h"
#include "reports/timeline/violation.h"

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
            "</b>: " + WithCode(Shorten(TextAt(checker, "reason"), 800)) + "</p>";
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
  if (verdict == "valid") {
    const std::string checked = TextAt(input.results, "checked");
    return "This run did not break the store's promise" + level + "." +
           (checked.empty() ? "" : " It checked only that " + checked + ".");
  }
  if (OnlyRecoveryFailed(input)) return store + " did not recover. The evidence is below.";
  const std::vector<CitedAnomaly> anomalies = AnomaliesOf(input.results);
  if (!anomalies.empty() && anomalies[0].checker == "crashes")
    return store + " crashed. The evidence is below.";
  if (!anomalies.empty() && anomalies[0].checker == "audit")
    return store + " failed the audit of its stored data. The evidence is below.";
  // The store has promised nothing about the invariant in a user's file.
  const std::string workload = input.test ? input.test->options.workload : "";
  if (verdict == "invalid" && promise.empty() && workload.find('.') != std::string::npos)
    return "The check of " + workload + " failed on " + store + ". The evidence is below.";
  // A checker may say that another promise was broken than the consistency level.
  for (const Json& checker : ListAt(input.results, "checkers")) {
    const std::string broken = TextAt(At(checker, "data"), "broken");
    if (!broken.empty())
      return store + " broke its promise of " + broken + ". The evidence is below.";
  }
  if (verdict == "invalid")
    return store + " broke its promise" + level + ". The evidence is below.";
  if (verdict == "unknown") return "The checkers could not decide. The reason is below.";
  if (verdict == "vacuous") return "This run proves nothing and must not count as a pass.";
  return "This run has not been judged.";
}

/// What the first anomaly is, so that the head says it in one sentence; "" if there is none.
std::string FirstAnomaly(const ReportInput& input) {
  const std::optional<FirstViolation> first = FirstViolationOf(input);
  return first ? Shorten(WhatHappened(TextAt(first->anomaly, "explanation")), 400) : "";
}

std::string HealthNotes(const ReportInput& input) {
  std::string html;
  for (const Json& warning : ListAt(At(input.results, "health"), "warnings")) {
    html += "<p class=\"note\"><b>Warning:</b> " + Escape(TextAt(warning, "text")) + "</p>";
  }
  return html;
}

/// The reasons of any other verdict say this already.
std::string UncheckedNotes(const ReportInput& input) {
  if (TextAt(input.results, "verdict") != "valid") return "";
  std::vector<std::string> parts;
  for (const Json& one : ListAt(input.results, "unchecked")) {
    parts.push_back(Escape(UncheckedFromJson(one).Words()));
  }
  if (parts.empty()) return "";
  return "<p class=\"why\"><b>Not checked</b>: " + Join(parts, "; ") + "</p>";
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
         WithCode(happened.empty() ? Headline(input, verdict) : happened) + "</span></h1>" +
         (happened.empty() ? "" : "<p>" + Escape(Headline(input, verdict)) + "</p>") +
         (OnlyRecoveryFailed(input) ? "" : Why(input, verdict)) + UncheckedNotes(input) +
         HealthNotes(input) + "<div class=\"figures\">" + figures + "</div></div>";
}

Json FaultsForPage(const ReportInput& input, const Clock& clock, size_t most) {
  Json faults = Json::array();
  const std::vector<FaultSpan> spans = FaultsAsStruck(input.history);
  const std::vector<NodeRecoveries> recoveries = Recoveries(input.history, clock, spans);
  for (const size_t i : SelectFaults(input.history, input.results, spans, most)) {
    const FaultSpan& span = spans[i];
    if (NeverStruck(span)) continue;
    const int64_t end = span.healed ? clock.At(span.healed) : clock.end();
    int64_t recovered = end;  // when the last node answered again
    for (const auto& [node, time] : recoveries[i]) recovered = std::max(recovered, time);
    faults.push_back({{"fault", span.fault},
                      {"kind", Kind(span.fault)},
                      {"text", Shorten(WithoutBackticks(Describe(span)), 160)},
                      {"nodes", span.nodes},
                      {"down", EndsServers(span)},
                      {"cut", ListAt(At(span.injected, "evidence"), "cut")},
                      {"start", clock.At(span.begun ? span.begun : span.asked)},
                      {"stopped", span.healed ? clock.At(span.stopped) : end},
                      {"end", end},
                      {"recovered", recovered}});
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
Json PageData(const ReportInput& input, size_t most_faults) {
  const Clock clock(input.history);
  return {{"operations", input.history.operations().size()},
          {"clock", clock.has_times() ? "time" : "position"},
          {"end", clock.end()},
          {"concurrency", input.test ? input.test->options.concurrency : 0},
          {"functions", std::vector<std::string>(input.history.functions().begin(),
                                                 input.history.functions().end())},
          {"nodes", std::vector<std::string>(input.history.node_names().begin(),
                                             input.history.node_names().end())},
          {"processes", input.history.process_names()},
          {"faults", FaultsForPage(input, clock, most_faults)},
          {"anomalies", AnomaliesForPage(input)}};
}

/// The content of each section. Sections shorten their own long lists. If they exceed `bytes` all
/// the same, the largest ones give way to a note.
std::vector<std::string> SectionContents(const ReportInput& input, size_t bytes) {
  std::vector<std::string> contents;
  size_t size = 0;
  for (const Section& section : Sections())
    size += contents.emplace_back(section.render(input)).size();
  for (size_t left = contents.size(); size > bytes && left > 0; --left) {
    std::string& largest = *std::max_element(
        contents.begin(), contents.end(),
        [](const std::string& a, const std::string& b) { return a.size() < b.size(); });
    size -= std::min(size, largest.size());
    largest = "<p class=\"note\">This section is left out, because it would take " +
              Grouped(largest.size() / 1000) + " kB. The run's files have its data.</p>";
  }
  return contents;
}

std::string UndrawnFaultsNote(const History& history, size_t most) {
  const size_t faults = FaultSpans(history).size();
  if (faults <= most) return "";
  return "<p class=\"note\">The timeline and the charts draw only " + Grouped(most) + " of " +
         Grouped(faults) + " faults.</p>";
}

/// The places of the sections, in the order of the page. After a first violation, its reader
/// wants the timeline, and then the proofs.
std::vector<size_t> OrderOfSections(bool failed) {
  std::vector<size_t> order(Sections().size());
  std::iota(order.begin(), order.end(), 0);
  if (!failed) return order;
  for (const std::string_view name : {"evidence", "timeline", "migration", "failovers", "first"}) {
    std::ranges::stable_partition(order, [name](size_t i) { return Sections()[i].name == name; });
  }
  return order;
}

std::string RenderPage(const ReportInput& input, const ReportLimits& limits, TimedLines lines) {
  constexpr size_t kFrameBytes = 120'000;  // style, script, banner and headings
  std::vector<std::string> contents = SectionContents(input, limits.bytes / 2);
  Json data = PageData(input, limits.faults);
  const std::string logs = TimelineColumns(input, std::move(lines), limits.bytes / 4, &data);
  const std::string page_data = EscapeJson(data);
  size_t used = kFrameBytes + page_data.size() + logs.size();
  for (const std::string& content : contents) used += content.size();
  const OperationData operations =
      FitOperations(input, limits.operations, limits.bytes - std::min(used, limits.bytes));
  std::string navigation, body;
  for (const size_t i : OrderOfSections(input.test && data.contains("first"))) {
    const Section& section = Sections()[i];
    std::string& content = contents[i];
    if (content.empty()) continue;
    const std::string name = section.name, title = Escape(section.title);
    if (name == "timeline") {
      content.insert(0, operations.note + UndrawnFaultsNote(input.history, limits.faults));
    }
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
  frame.data = "<script type=\"application/json\" id=\"page-data\">" + page_data + "</script>\n" +
               operations.elements + logs;
  return RenderFrame(frame);
}

}  // namespace

std::string RenderReport(const ReportInput& input) { return RenderReport(input, {}); }

std::string RenderReport(const ReportInput& input, const ReportLimits& limits) {
  return RenderPage(input, limits, ReadTimedLines(input));
}

void WriteReport(const ReportInput& input, const std::filesystem::path& html) {
  TimedLines lines = ReadTimedLines(input);
  const bool failed_run = !lines.lines.empty() && !AnomaliesOf(input.results).empty() &&
                          html == input.run_directory / "report.html";
  const std::string text = failed_run ? TimelineText(lines) : "";
  ReplaceFile(html, RenderPage(input, {}, std::move(lines)));
  if (failed_run) ReplaceFile(input.run_directory / kTimelineFile, text);
}

void WriteJUnit(const ReportInput& input, const std::filesystem::path& xml) {
  ReplaceFile(xml, RenderJUnit(input));
}

}  // namespace cleave
