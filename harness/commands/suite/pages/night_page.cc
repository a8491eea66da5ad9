// Writes index.html of a night: the verdict, what has changed, the failures by anomaly, all tests.
#include <algorithm>
#include <map>

#include "harness/base/words.h"
#include "harness/commands/suite/pages/coverage.h"
#include "harness/commands/suite/pages/finding_table.h"
#include "harness/commands/suite/pages/folding.h"
#include "harness/commands/suite/pages/history_html.h"
#include "harness/commands/suite/pages/night_findings.h"
#include "harness/commands/suite/pages/night_pages.h"
#include "harness/commands/suite/pages/promise_pages.h"
#include "harness/commands/suite/pages/warnings.h"
#include "reports/frame.h"
#include "reports/html.h"
#include "reports/run_figures.h"

namespace cleave {
namespace {

constexpr size_t kMostOpenSeeds = 6;  // more are folded, and the fold says what they are
constexpr size_t kMostInBanner = 6;   // findings

std::string LinkTo(const std::string& address, const std::string& text) {
  return "<a href=\"" + Escape(address) + "\">" + Escape(text) + "</a>";
}

const char* StatusStyle(RunStatus status) {
  if (status == RunStatus::kPassed) return "badge valid";
  if (status == RunStatus::kFailed) return "badge invalid";
  return status > RunStatus::kKnown ? "badge unknown" : "badge";
}

std::string BriefHtml(const FindingBrief& brief) {
  std::string html = "<p class=\"why\"><b>" + Escape(brief.title) + "</b>";
  if (const auto& [run, seen] = brief.example; run != nullptr) {
    html +=
        " " + LinkTo(seen != nullptr ? brief.example.Link() : EvidencePath(run->first), "Report");
  }
  for (const std::string& line : brief.lines) html += "<br>" + WithCode(line);
  return html + "</p>";
}

bool BannerHasTable(const NightDigest& digest) {
  const Night& night = *digest.night;
  const bool one_search = night.tests.size() == 1 && night.tests[0].explore.budget > 0;
  return IsSearch(night) || (one_search && digest.against.empty());
}

std::string BriefsHtml(const NightDigest& digest) {
  const auto briefs = BriefsOfNight(digest, kMostInBanner, /*with_history=*/false);
  std::string html;
  for (size_t i = 0; i < briefs.size(); ++i) {
    html += BriefHtml(briefs[i]);
    if (!digest.against.empty()) html += HistoryHtml(digest.findings[i].news);
  }
  return html;
}

std::string NightBanner(const NightDigest& digest) {
  const Night& night = *digest.night;
  std::string html = std::string("<div class=\"banner ") + VerdictName(digest.verdict()) +
                     "\"><p class=\"what\">" + Escape(digest.title + " · " + StartOf(night)) +
                     "</p><h1>" + VerdictBadge(VerdictName(digest.verdict())) +
                     Escape(digest.headline) + "</h1>";
  if (const std::string builds = digest.BuildWords(); !builds.empty())
    html += "<p>" + Escape(builds) + "</p>";
  if (!digest.calm_failure.empty()) html += "<p>" + Escape(digest.calm_failure) + "</p>";
  html += PromisesHtml(digest);
  if (!digest.promises_tell_all)
    html += BannerHasTable(digest) ? FindingTableHtml(digest) : BriefsHtml(digest);
  for (const std::string& problem : night.problems) {
    html += "<p class=\"note\">" + Escape(problem) + "</p>";
  }
  std::vector<std::string> gaps = digest.gaps.lines;
  for (std::string& line : gaps) line = Escape(line);
  if (!gaps.empty()) {
    html += std::string("<p class=\"") + (digest.gaps.headline.empty() ? "quiet" : "note") + "\">" +
            Join(gaps, "<br>") + "</p>";
  }
  for (const auto& [run, test, lines] : WarningsOfNight(digest)) {
    html += "<p class=\"note\"><b>Warning:</b> " + Escape(test) + " " +
            LinkTo(EvidencePath(run->first), "Report");
    for (const std::string& line : lines) html += "<br>" + Escape(line);
    html += "</p>";
  }
  if (digest.incomplete && !night.merged) {
    html += night.out_of_budget
                ? "<p class=\"note\">The budget ended before every test had run once.</p>"
                : "<p class=\"note\">The suite is still running, or it was stopped. The same "
                  "command resumes it.</p>";
  }
  const std::string covered = digest.tests.size() == 1 ? CoverageSentence(digest.tests[0]) : "";
  if (!covered.empty()) html += "<p>" + covered + "</p>";
  double seconds = 0;
  for (const NightRun& run : night.runs) seconds += run.first.seconds;
  const auto count = [](size_t number, const std::string& noun) {
    return Figure(Grouped(number), noun + (number == 1 ? "" : "s"));
  };
  return html + "<div class=\"figures\">" +
         (covered.empty() ? count(digest.tests.size(), "test") : "") +
         count(night.runs.size(), "finished run") +
         Figure(ShortTime(seconds * 1000), "of all runs together") + "</div></div>";
}

std::string ChangeTable(const NightDigest& digest) {
  const std::string since = "Compared with the suite run of " + digest.against;
  if (digest.changes.empty()) return "<p>" + Escape(since) + ": no test failed in either.</p>";
  // A history stands only once: in the banner, or else beside the test that speaks for it.
  std::map<std::pair<std::string, std::string>, std::string> histories;
  for (size_t i = BannerHasTable(digest) ? 0 : kMostInBanner; i < digest.findings.size(); ++i) {
    const FindingNews& news = digest.findings[i].news;
    histories[{news.test, news.stem}] = HistoryHtml(news);
  }
  std::vector<Row> rows;
  for (const TestChange& test : digest.changes) {
    const char* style = test.change == "new"     ? "badge invalid"
                        : test.change == "fixed" ? "badge valid"
                                                 : "badge";
    const std::string differences =
        test.differences.empty() ? ""
                                 : "<div class=\"quiet\">" + Escape(test.differences) + "</div>";
    rows.push_back({Span(style, test.change),
                    Span("test-name", test.test) + "<br><b>" + Escape(test.finding) + "</b>",
                    Escape(test.before), Escape(test.now),
                    histories[{test.test, test.stem}] + differences});
  }
  return TableOfTests({"Change", "Test and finding", "Before", "Now", "Details"}, rows, since);
}

/// A link to each run. Without a group, those that did not pass say so.
std::string SeedLinks(const TestDigest& test, const RunGroup* group) {
  std::vector<std::string> links;
  for (const NightRun* run : test.runs) {
    std::string link = LinkTo(group != nullptr ? group->Link(*run) : EvidencePath(run->first),
                              std::to_string(run->seed));
    if (group == nullptr && run->status != RunStatus::kPassed) {
      link += "&nbsp;" + Span("quiet", StatusName(test.StatusOf(*run)));
    }
    if (run->alone) {
      const RunAttempt& alone = *run->alone;
      link += " (" +
              LinkTo(EvidencePath(alone),
                     "repeated alone: " +
                         (alone.error.empty() ? alone.judgement.Word() : alone.error)) +
              ")";
    }
    links.push_back(std::move(link));
  }
  if (links.size() <= kMostOpenSeeds) return Join(links);
  return Fold(CountOf(links.size(), "seed"), Join(links));
}

/// Anomalies that look like one bug may be two, so each has an example.
std::string SightingsTable(const SearchFinding& finding) {
  std::vector<Row> rows;
  rows.reserve(finding.sightings.size());
  for (const Sighting& one : finding.sightings) {
    rows.push_back({Escape(one.anomaly->kind), Escape(SentenceOf(*one.anomaly)),
                    Labelled("Report", LinkTo(one.Link(), std::to_string(one.run->seed)))});
  }
  if (rows.size() < 2) return "";
  return AsCards(Table({"Seen as", "Example", "Report"}, rows, "One bug can cause all of these"));
}

std::string LinkIfAddress(const std::string& text) {
  const bool address = text.starts_with("https://") || text.starts_with("http://");
  return address ? LinkTo(text, text) : Escape(text);
}

std::string AdviceHtml(const Night& night, const RunGroup& group, const TestDigest& test) {
  const std::vector<std::string> ids = group.KnownIds(test);
  std::string covers = group.Covers(night, test);
  if (!covers.empty()) covers = "<p class=\"quiet\">" + WithCode(covers) + "</p>";
  if (ids.empty()) return covers;
  std::string html;
  if (const PublishedBug* bug = group.Bug(test)) {
    PublishedBug unlinked = *bug;
    unlinked.link.clear();
    html = "<p>" + WithCode(WordsOfBug(unlinked)) + LinkIfAddress(bug->link) + "</p>";
  }
  const std::string entry = "<code>" + Escape(KnownText(night, *test.test, ids)) + "</code></p>";
  if (IsSearch(night)) return html + "<p class=\"quiet\">To accept it: " + entry + covers;
  return html +
         Fold("To accept it", "<p>Add this to the suite's <code>known</code>: " + entry + covers);
}

std::string FailingTests(const Night& night, const RunGroup& group,
                         const std::vector<TestDigest>& tests) {
  std::string html;
  for (const TestDigest& test : tests) {
    const NightRun& run = *test.runs.front();
    html += "<div class=\"failing\">";
    if (!IsSearch(night)) html += "<h4>" + Escape(test.test->name) + "</h4>";
    if (group.broken_build) {
      html += "<pre>" + Escape(run.sentence) + "</pre>";
    } else if (group.finding.runs.empty() || !IsSearch(night)) {  // A search's banner has them.
      html += "<p class=\"why\">" + WithCode(group.Sentence(run)) + " " +
              LinkTo(group.Link(run), run.first.has_report ? "Report" : "Output") + "</p>";
    }
    const std::vector<Sighting> shown = group.Shown(run);
    for (size_t i = 1; i < shown.size(); ++i) {
      html += "<p class=\"why\">Also: " + WithCode(SentenceOf(*shown[i].anomaly)) + " " +
              LinkTo(shown[i].Link(), "Report") + "</p>";
    }
    html += "<div class=\"command\"><pre>" + Escape(test.Command(run)) + "</pre></div>";
    if (test.runs.size() > 1 || run.alone) {
      const std::string label = test.runs.size() <= kMostOpenSeeds ? "By seed: " : "";
      html += "<div class=\"quiet\">" + label + SeedLinks(test, &group) + "</div>";
    }
    html += AdviceHtml(night, group, test) + SightingsTable(group.finding);
    const auto shrunk = std::ranges::find_if(
        test.runs, [&group](const NightRun* one) { return group.ShrunkIn(*one); });
    html +=
        (shrunk != test.runs.end() ? ShrunkHtml(**shrunk) : Span("quiet", NotShrunkWords(group))) +
        "</div>";
  }
  return html;
}

std::string GroupArticle(const Night& night, const RunGroup& group, size_t place) {
  const auto part = [&](const auto& tests) { return FailingTests(night, group, tests); };
  if (!group.finding.runs.empty()) {
    return R"(<article class="anomaly status-failed" id=")" + AnchorOfGroup(place) +
           "\"><header><h3>" + Escape(group.cause) + "</h3>" + Span("quiet", group.finding.ids[0]) +
           "</header>" + part(group.tests) + "</article>";
  }
  return std::string("<article class=\"anomaly status-") + StatusName(group.status) +
         "\"><header><h3>" + Escape(group.cause) + "</h3>" +
         Span("quiet", CountOf(group.runs, "run") + " of " + CountOf(group.tests.size(), "test")) +
         "<p>" + LinkIfAddress(group.ticket) + "</p></header>" + InParts(group.tests, 5, part) +
         "</article>";
}

std::string AllTests(std::vector<TestDigest> tests) {
  std::stable_sort(tests.begin(), tests.end(),
                   [](const TestDigest& a, const TestDigest& b) { return a.worst() > b.worst(); });
  std::vector<Row> rows;
  for (const TestDigest& test : tests) {
    size_t passed = 0;
    for (const NightRun* run : test.runs) passed += run->status == RunStatus::kPassed;
    const bool shown = test.worst() == RunStatus::kMissed && passed > 0;
    const RunStatus status = shown ? RunStatus::kPassed : test.worst();
    rows.push_back({Span(StatusStyle(status), test.runs.empty() ? "not run" : StatusName(status)),
                    Span("test-name", test.test->name),
                    Labelled("Passed", Grouped(passed) + " of " + Grouped(test.runs.size())),
                    Labelled("Not run", test.not_run.empty() ? "" : Grouped(test.not_run.size())),
                    Labelled("Expected", Escape(Join(test.test->expect, " or "))),
                    Labelled("Reports", SeedLinks(test, nullptr))});
  }
  const Row header = {"Result", "Test", "Passed", "Not run", "Expected", "Reports, by seed"};
  return AsCards(TableOfTests(header, rows, "The worst results come first"));
}

std::string NotesOfTests(const std::vector<TestDigest>& tests) {
  std::string html;
  for (const TestDigest& test : tests) {
    const std::vector<std::string>& notes = test.test->notes;
    if (notes.empty()) continue;
    html += "<h3>" + Escape(notes[0]) + "</h3>";
    for (size_t i = 1; i < notes.size(); ++i) html += "<p>" + LinkIfAddress(notes[i]) + "</p>";
    html += "<div class=\"command\"><pre>" + Escape(test.test->command) + "</pre></div><p>" +
            Escape(test.test->name) + ", reports by seed: " + SeedLinks(test, nullptr) + "</p>";
  }
  return html;
}

}  // namespace

std::string NightPage(const NightDigest& digest, const std::string& trend) {
  Frame frame;
  if (!trend.empty()) frame.navigation = LinkTo(trend, "‹ Trend");
  frame.title = digest.title;
  frame.body = NightBanner(digest);
  const auto section = [&frame](const std::string& id, const std::string& title,
                                const std::string& html) {
    frame.navigation += LinkTo("#" + id, title);
    frame.body +=
        "<section class=\"night\" id=\"" + id + "\"><h2>" + title + "</h2>" + html + "</section>";
  };
  if (digest.tests.size() > 1) frame.body += kFilterOfTests;
  if (!digest.against.empty()) section("changes", "Changes", ChangeTable(digest));
  std::map<std::pair<RunStatus, bool>, std::pair<const char*, std::string>, std::greater<>> parts;
  for (size_t i = 0; i < digest.groups.size(); ++i) {
    const RunGroup& group = digest.groups[i];
    auto& [heading, html] = parts[{group.status, group.broken_build}];
    heading = HeadingOfGroup(group);
    html += GroupArticle(*digest.night, group, i);
  }
  for (const auto& [kind, part] : parts)
    section(kind.second ? "build" : StatusName(kind.first), part.first, part.second);
  std::string coverage;
  for (const TestDigest& test : digest.tests) {
    if (test.test->explore.budget > 0) coverage += CoverageHtml(test);
  }
  if (!coverage.empty()) section("coverage", "Coverage", coverage);
  if ((coverage.empty() && !digest.tests.empty()) || digest.tests.size() > 1)
    section("tests", "All tests", AllTests(digest.tests));
  if (const std::string notes = NotesOfTests(digest.tests); !notes.empty())
    section("notes", "About the tests", notes);
  frame.footer = "Written by Cleave " + Escape(digest.night->cleave) +
                 " · the night's seed: <code>" + Escape(digest.night->seed) + "</code>";
  for (const char* file : {"summary.json", "summary.md", "junit.xml"})
    frame.footer += " · " + LinkTo(file, file);
  return RenderFrame(frame);
}

}  // namespace cleave
