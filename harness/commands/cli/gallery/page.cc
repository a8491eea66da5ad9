// See page.h.
#include "harness/commands/cli/gallery/page.h"

#include <algorithm>

#include "harness/commands/suite/run_files.h"
#include "harness/history/reader.h"
#include "harness/record/run_directory.h"
#include "reports/facts.h"
#include "reports/frame.h"
#include "reports/html.h"
#include "reports/sections/evidence.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

/// "5 of 5" in green or red.
std::string Mark(const std::vector<NightRun>& runs, bool good) {
  if (runs.empty()) return Span("quiet", "not run");
  const std::string count = std::to_string(AsExpected(runs)) + " of " + std::to_string(runs.size());
  return good ? Span("mark good", "✓ " + count) : Span("mark bad", "✗ " + count);
}

/// For a comparison run, neither result is good or bad.
std::string MarkOfControl(const GalleryEntry& entry) {
  const Finding& finding = *entry.finding;
  if (finding.no_control.empty() || entry.clean.empty() || !entry.Clean()) {
    return Mark(entry.clean, entry.Clean());
  }
  return "none; found in " + std::to_string(Showing(finding, entry.clean)) + " of " +
         std::to_string(entry.clean.size()) + " to compare";
}

/// The mean, in whole seconds.
std::string SecondsOf(const std::vector<NightRun>& runs) {
  if (runs.empty()) return "";
  double sum = 0;
  for (const NightRun& run : runs) sum += run.first.seconds;
  return std::to_string(static_cast<int>(sum / static_cast<double>(runs.size()) + 0.5)) + " s";
}

std::string Overview(const std::vector<GalleryEntry>& entries) {
  std::vector<Row> rows;
  for (const GalleryEntry& entry : entries) {
    const Finding& finding = *entry.finding;
    rows.push_back({"<a href=\"#" + Escape(finding.name) + "\">" + Escape(finding.title) + "</a>",
                    Escape(finding.target), Escape(finding.kind),
                    entry.OtherVersion().empty() ? Mark(entry.broken, entry.Found())
                                                 : Span("quiet", "not in this version"),
                    SecondsOf(entry.broken), MarkOfControl(entry), SecondsOf(entry.clean)});
  }
  return Table({"Finding", "Store", "Expected", "Found", "a run", "Control valid", "a run"}, rows,
               "Runs as expected, of all runs of each command");
}

std::string Banner(const std::vector<GalleryEntry>& entries) {
  size_t found = 0, clean = 0, broken_runs = 0, clean_runs = 0, holds = 0;
  for (const GalleryEntry& entry : entries) {
    found += AsExpected(entry.broken);
    if (entry.OtherVersion().empty()) broken_runs += entry.broken.size();
    if (entry.finding->no_control.empty()) {
      clean += AsExpected(entry.clean);
      clean_runs += entry.clean.size();
    }
    holds += entry.Holds();
  }
  const bool all = holds > 0 && holds == entries.size();
  const std::string controls =
      clean_runs == 0
          ? ""
          : Figure(std::to_string(clean) + " / " + std::to_string(clean_runs), "controls valid");
  return std::string("<div class=\"banner ") + (all ? "valid" : "unknown") +
         "\"><p class=\"what\">Gallery</p><h1>" +
         Escape(all ? "Every finding is as expected."
                    : std::to_string(holds) + " of " + std::to_string(entries.size()) +
                          " findings are as expected.") +
         "</h1><p class=\"why\">Each finding has two commands, and both were run. The first must "
         "show "
         "the anomaly, named as its kind. The second is the control, whose setting prevents it: it "
         "must be valid. Where no setting does, the finding says so, and the second command is "
         "there to compare.</p><div class=\"figures\">" +
         Figure(std::to_string(found) + " / " + std::to_string(broken_runs),
                "runs that found what is known") +
         controls + "</div></div>";
}

std::string ReportOf(const NightRun& run) { return run.first.directory + "/report.html"; }

/// A row for each run: its verdict, what it shows, and a link to its report.
std::string Runs(const Finding& finding, const std::vector<NightRun>& runs) {
  std::vector<Row> rows;
  for (const NightRun& run : runs) {
    std::string seen = KindsInWords(finding, run);
    if (seen.empty())
      seen = run.first.judgement.verdict == Verdict::kValid
                 ? Grouped(run.first.ok) + " operations ok"
                 : "";
    if (DidNotRun(run) || (seen.empty() && !AsExpected(run)))
      seen += (seen.empty() ? "" : ": ") + run.first.reason;
    rows.push_back({std::to_string(run.seed),
                    VerdictBadge(DidNotRun(run) ? "did not run" : run.first.judgement.Word()),
                    Escape(Shorten(seen, 300)),
                    AsExpected(run) ? Span("mark good", "✓ as expected")
                    : run.status == RunStatus::kOtherVersion
                        ? Span("quiet", "not in this version")
                        : Span("mark bad", "✗ not as expected"),
                    "<a href=\"" + Escape(ReportOf(run)) + "\">report</a>"});
  }
  return rows.empty() ? "" : Table({"Seed", "Verdict", "Seen", "", ""}, rows, "Runs");
}

std::string Command(const Finding& finding, const std::string& arguments) {
  return "<div class=\"command\"><pre>cleave test " + Escape(finding.target + " " + arguments) +
         "</pre></div>";
}

/// The first anomaly of the expected kind in the first run that shows it.
std::string Evidence(const GalleryEntry& entry, const fs::path& directory) {
  const auto shows = std::ranges::find(entry.broken, RunStatus::kPassed, &NightRun::status);
  if (shows == entry.broken.end()) return "";
  const fs::path run = directory / shows->first.directory;
  const History history = ReadHistory(run / "history.jsonl");
  const std::optional<TestRecord> test = TestRecordFromJson(ReadJson(run / "test.json"));
  const Judgement results = JudgementFromJson(ReadJson(run / "results.json"), history);
  const ReportInput input{run, history, test, Json(), results};
  const auto anomalies = AnomaliesOf(input.results);
  for (size_t i = 0; i < anomalies.size(); ++i) {
    if (anomalies[i].second->kind != entry.finding->kind) continue;
    return RenderAnomaly(input, i, ReportOf(*shows));
  }
  return "";
}

std::string VersionOf(const GalleryEntry& entry) {
  for (const auto* runs : {&entry.broken, &entry.clean}) {
    for (const NightRun& run : *runs) {
      if (!run.first.store_version.empty()) {
        return entry.finding->target + " " + run.first.store_version;
      }
    }
  }
  return entry.finding->target;
}

/// The title of the control. If there is none, says why, and how often each command found the
/// anomaly.
std::string HeadOfControl(const GalleryEntry& entry) {
  const Finding& finding = *entry.finding;
  if (finding.no_control.empty()) return "<h4>The control</h4>";
  const auto found = [&](const std::vector<NightRun>& runs) {
    return std::to_string(Showing(finding, runs)) + " of " + std::to_string(runs.size());
  };
  std::string rates;
  if (!entry.broken.empty() && !entry.clean.empty()) {
    rates = " Found in " + found(entry.broken) + " runs of the first command, and in " +
            found(entry.clean) + " of the second.";
  }
  return "<h4>No control, but a command to compare with</h4><p class=\"explanation\">" +
         Escape(finding.no_control + rates) + "</p>";
}

std::string RenderEntry(const GalleryEntry& entry, const fs::path& directory) {
  const Finding& finding = *entry.finding;
  std::string source = Escape(finding.source);
  if (!finding.link.empty()) {
    source = "<a href=\"" + Escape(finding.link) + "\" rel=\"noreferrer\">" + source + "</a>";
  }
  const std::string version = entry.OtherVersion().empty()
                                  ? ""
                                  : "<p class=\"note\">" + Escape(entry.OtherVersion()) + "</p>";
  if (finding.measured.runs > 0) source += " · when measured, " + finding.measured.Words();
  return "<section id=\"" + Escape(finding.name) + "\"><h2>" + Escape(finding.title) +
         "</h2><p class=\"quiet\">" + Escape(VersionOf(entry)) +
         " · expected: " + Escape(finding.kind) + " · " + source + "</p><p class=\"explanation\">" +
         Escape(finding.why) + "</p>" + version + Command(finding, finding.breaks) +
         Runs(finding, entry.broken) + Evidence(entry, directory) + HeadOfControl(entry) +
         Command(finding, finding.holds) + Runs(finding, entry.clean) + "</section>";
}

}  // namespace

std::string RenderGallery(const std::vector<GalleryEntry>& entries, const fs::path& directory) {
  Frame frame;
  frame.title = "Gallery";
  frame.body = Banner(entries) + "<section id=\"overview\"><h2>Overview</h2>" + Overview(entries) +
               "</section>";
  for (const GalleryEntry& entry : entries) {
    frame.navigation +=
        "<a href=\"#" + Escape(entry.finding->name) + "\">" + Escape(entry.finding->name) + "</a>";
    frame.body += RenderEntry(entry, directory);
  }
  frame.footer = "Written by Cleave; <code>cleave gallery run all</code> makes it again.";
  return RenderFrame(frame);
}

}  // namespace cleave
