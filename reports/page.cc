// Renders report.html: banner, navigation, sections, and the data for the script.
#include <algorithm>

#include "harness/base/write_file.h"
#include "harness/history/run_course.h"
#include "harness/record/directory_record.h"
#include "harness/record/fault_outages.h"
#include "reports/banner.h"
#include "reports/crash_page.h"
#include "reports/facts.h"
#include "reports/frame.h"
#include "reports/html.h"
#include "reports/operation_data.h"
#include "reports/registry.h"
#include "reports/report.h"
#include "reports/sections/evidence.h"
#include "reports/selection.h"
#include "reports/timeline/timeline_data.h"

namespace cleave {
namespace {

Json FaultsForPage(const ReportInput& input, const Clock& clock, size_t most) {
  Json faults = Json::array();
  const std::vector<FaultSpan> spans = FaultsAsStruck(input.history);
  const std::vector<FaultOutage> outages = OutagesOfFaults(input.results, spans);
  for (const size_t i : SelectFaults(input.history, input.results, spans, most)) {
    const FaultSpan& span = spans[i];
    if (NeverStruck(span)) continue;
    const int64_t end = span.healed ? clock.At(span.healed) : clock.end();
    faults.push_back({{"fault", span.fault},
                      {"kind", Kind(span.fault)},
                      {"text", Shorten(WithoutBackticks(Describe(span)), 160)},
                      {"nodes", span.nodes},
                      {"down", EndsServers(span)},
                      {"cut", ListAt(At(span.injected, "evidence"), "cut")},
                      {"start", clock.At(span.begun ? span.begun : span.asked)},
                      {"stopped", span.healed ? clock.At(span.stopped) : end},
                      {"end", end},
                      {"recovered", end + outages[i].recovery.value_or(0)}});
  }
  return faults;
}

Json AnomaliesForPage(const ReportInput& input) {
  Json anomalies = Json::array();
  for (const auto& [check, anomaly] : AnomaliesOf(input.results)) {
    anomalies.push_back({{"name", anomaly->name},
                         {"operations", anomaly->operations},
                         {"wrong", WrongOperations(input.history, check->checker, *anomaly)}});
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
  const size_t faults = history.course().faults.size();
  if (faults <= most) return "";
  return "<p class=\"note\">The timeline and the charts draw only " + Grouped(most) + " of " +
         Grouped(faults) + " faults.</p>";
}

/// Adds the sections that have content. Those after the charts are folded.
void AddSections(const std::vector<std::string>& contents, Frame* frame) {
  std::string folded;
  bool folds = false;
  for (size_t i = 0; i < contents.size(); ++i) {
    const std::string name = Sections()[i].name, title = Escape(Sections()[i].title);
    if (!contents[i].empty()) {
      if (!folds) frame->navigation += "<a href=\"#" + name + "\">" + title + "</a>";
      (folds ? folded : frame->body) += "<section id=\"" + name + "\" aria-labelledby=\"title-" +
                                        name + "\"><h2 id=\"title-" + name + "\">" + title +
                                        "</h2>" + contents[i] + "</section>";
    }
    folds = folds || name == "charts";
  }
  frame->navigation += "<a href=\"#rest\">Details</a>";
  frame->body += "<details class=\"rest\"><summary>Details</summary><div id=\"rest\">" + folded +
                 "</div></details>";
}

std::string RenderPage(const ReportInput& input, const ReportLimits& limits, TimedLines lines) {
  if (input.test && TestsDirectory(input.test->options)) return PageOfCrashes(input);
  constexpr size_t kBannerAndHeadings = 10'000;
  Frame with_script;
  with_script.data = " ";
  std::vector<std::string> contents = SectionContents(input, limits.bytes / 2);
  Json data = PageData(input, limits.faults);
  const std::string logs = TimelineColumns(input, std::move(lines), limits.bytes / 4, &data);
  const std::string page_data = EscapeJson(data);
  size_t used =
      RenderFrame(with_script).size() + kBannerAndHeadings + page_data.size() + logs.size();
  for (const std::string& content : contents) used += content.size();
  const OperationData operations =
      FitOperations(input, limits.operations, limits.bytes - std::min(used, limits.bytes));
  const auto timeline = std::ranges::find(Sections(), std::string_view("timeline"), &Section::name);
  contents[timeline - Sections().begin()].insert(
      0, operations.note + UndrawnFaultsNote(input.history, limits.faults));
  Frame frame;
  frame.title = std::string(input.results.Word("not judged")) + ": " + TitleOfReport(input);
  frame.navigation = LinkToSuite(input.run_directory);
  frame.body =
      BannerOfReport(input) +
      "<noscript><p class=\"note\">The timeline and the charts need JavaScript. If a server "
      "such as Jenkins blocks it, download this file.</p></noscript>";
  AddSections(contents, &frame);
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
