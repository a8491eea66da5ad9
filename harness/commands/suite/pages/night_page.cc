// Writes index.html of a night: the verdict, what has changed, the failures by anomaly, all tests.
#include <algorithm>
#include <map>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/commands/suite/pages/coverage.h"
#include "harness/commands/suite/pages/finding_table.h"
#include "harness/commands/suite/pages/folding.h"
#include "harness/commands/suite/pages/history_html.h"
#include "harness/commands/suite/pages/night_findings.h"
#include "harness/commands/suite/pages/night_pages.h"
#include "harness/commands/suite/pages/promise_pages.h"
#include "harness/commands/suite/pages/warnings.h"
#include "harness/commands/suite/results/standstill.h"
#include "reports/frame.h"
#include "reports/html.h"
#include "reports/run_figures.h"

namespace cleave {
namespace {

constexpr size_t kMostOpenSeeds = 6;  // more are folded, and the fold says what they are
constexpr size_t kMostInBanner = 6;   // findings

std::string LinkTo(const std::string& address, const std::string& text) {
  return Format("<a href=\"{}\">{}</a>", Escape(address), Escape(text));
}

const char* StatusStyle(RunStatus status) {
  if (status == RunStatus::kPassed) return "badge valid";
  if (status == RunStatus::kFailed) return "badge invalid";
  return status > RunStatus::kKnown ? "badge unknown" : "badge";
}

std::string BriefHtml(const FindingBrief& brief) {
  std::string html = Format("<p class=\"why\"><b>{}</b>", Escape(brief.title));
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
  std::string html =
      Format("<div class=\"banner {}\"><p class=\"what\">{}</p><h1>{}{}</h1>",
             VerdictName(digest.verdict()), Escape(Format("{} · {}", digest.title, StartOf(night))),
             VerdictBadge(VerdictName(digest.verdict())), Escape(digest.headline));
  if (const std::string builds = digest.BuildWords(); !builds.empty())
    html += Format("<p>{}</p>", Escape(builds));
  if (!digest.calm_failure.empty()) html += Format("<p>{}</p>", Escape(digest.calm_failure));
  html += PromisesHtml(digest);
  if (!digest.promises_tell_all)
    html += BannerHasTable(digest) ? FindingTableHtml(digest) : BriefsHtml(digest);
  for (const std::string& problem : night.problems) {
    html += Format("<p class=\"note\">{}</p>", Escape(problem));
  }
  std::vector<std::string> gaps = digest.gaps.lines;
  for (std::string& line : gaps) line = Escape(line);
  if (!gaps.empty()) {
    html += Format("<p class=\"{}\">{}</p>", digest.gaps.headline.empty() ? "quiet" : "note",
                   Join(gaps, "<br>"));
  }
  for (const auto& [run, test, lines] : WarningsOfNight(digest)) {
    html += Format("<p class=\"note\"><b>Warning:</b> {} {}", Escape(test),
                   LinkTo(EvidencePath(run->first), "Report"));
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
  if (!covered.empty()) html += Format("<p>{}</p>", covered);
  if (!covered.empty() && !night.tests[0].explore.ended_early.empty()) {
    html += Format("<p>The search ended after {}, because {}.</p>",
                   CountOf(night.runs.size(), "run"), Escape(night.tests[0].explore.ended_early));
  }
  double seconds = 0;
  for (const NightRun& run : night.runs) seconds += run.first.seconds;
  const auto count = [](size_t number, const std::string& noun) {
    return Figure(Grouped(number), noun + (number == 1 ? "" : "s"));
  };
  return Format("{}<div class=\"figures\">{}{}{}</div></div>", html,
                covered.empty() ? count(digest.tests.size(), "test") : "",
                count(night.runs.size(), "finished run"),
                Figure(ShortTime(seconds * 1000), "of all runs together"));
}

std::string ChangeTable(const NightDigest& digest) {
  const std::string since = Format("Compared with the suite run of {}", digest.against);
  if (digest.changes.empty()) return Format("<p>{}: no test failed in either.</p>", Escape(since));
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
        test.differences.empty()
            ? ""
            : Format("<div class=\"quiet\">{}</div>", Escape(test.differences));
    rows.push_back({Span(style, test.change),
                    Format("{}<br><b>{}</b>", Span("test-name", test.test), Escape(test.finding)),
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
      link += Format(" ({})",
                     LinkTo(EvidencePath(alone),
                            Format("repeated {}: {}", MannerOfRepetition(*run),
                                   alone.error.empty() ? alone.judgement.Word() : alone.error)));
    }
    links.push_back(std::move(link));
  }
  if (links.size() <= kMostOpenSeeds) return Join(links);
  return Fold(CountOf(links.size(), "seed"), Join(links));
}

/// Anomalies that look like one bug may be two, so each has an example.
std::string OccurrencesTable(const SearchFinding& finding) {
  std::vector<Row> rows;
  rows.reserve(finding.occurrences.size());
  for (const Occurrence& one : finding.occurrences) {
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
  if (!covers.empty()) covers = Format("<p class=\"quiet\">{}</p>", WithCode(covers));
  if (ids.empty()) return covers;
  std::string html;
  if (const PublishedBug* bug = group.Bug(test)) {
    PublishedBug unlinked = *bug;
    unlinked.link.clear();
    html = Format("<p>{}{}</p>", WithCode(WordsOfBug(unlinked)), LinkIfAddress(bug->link));
  }
  const std::string entry = Format("</p><div class=\"command\"><pre>{}</pre></div>",
                                   Escape(KnownText(night, *test.test, ids)));
  if (IsSearch(night)) return Format("{}<p class=\"quiet\">To accept it:{}{}", html, entry, covers);
  return html + Fold("To accept it",
                     Format("<p>Add this to the suite's <code>known</code>:{}{}", entry, covers));
}

std::string FailingTests(const Night& night, const RunGroup& group,
                         const std::vector<TestDigest>& tests) {
  std::string html;
  for (const TestDigest& test : tests) {
    const NightRun& run = *test.runs.front();
    html += "<div class=\"failing\">";
    if (!IsSearch(night)) html += Format("<h4>{}</h4>", Escape(test.test->name));
    if (group.broken_build) {
      html += Format("<pre>{}</pre>", Escape(run.sentence));
    } else if (group.finding.runs.empty() || !IsSearch(night)) {  // A search's banner has them.
      html += Format("<p class=\"why\">{} {}</p>", WithCode(group.Sentence(run)),
                     LinkTo(group.Link(run), run.first.has_report ? "Report" : "Output"));
    }
    const std::vector<Occurrence> shown = group.Shown(run);
    for (size_t i = 1; i < shown.size(); ++i) {
      html += Format("<p class=\"why\">Also: {} {}</p>", WithCode(SentenceOf(*shown[i].anomaly)),
                     LinkTo(shown[i].Link(), "Report"));
    }
    html += Format("<div class=\"command\"><pre>{}</pre></div>", Escape(test.Command(run)));
    if (test.runs.size() > 1 || run.alone) {
      const std::string label = test.runs.size() <= kMostOpenSeeds ? "By seed: " : "";
      html += Format("<div class=\"quiet\">{}{}</div>", label, SeedLinks(test, &group));
    }
    html += AdviceHtml(night, group, test) + OccurrencesTable(group.finding);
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
  return Format(
      "<article class=\"anomaly status-{}\"><header><h3>{}</h3>{}<p>{}</p></header>{}</article>",
      StatusName(group.status), Escape(group.cause),
      Span("quiet",
           Format("{} of {}", CountOf(group.runs, "run"), CountOf(group.tests.size(), "test"))),
      LinkIfAddress(group.ticket), InParts(group.tests, 5, part));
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
    rows.push_back(
        {Span(StatusStyle(status), test.runs.empty() ? "not run" : StatusName(status)),
         Span("test-name", test.test->name),
         Labelled("Passed", Format("{} of {}", Grouped(passed), Grouped(test.runs.size()))),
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
    html += Format("<h3>{}</h3>", Escape(notes[0]));
    for (size_t i = 1; i < notes.size(); ++i) html += Format("<p>{}</p>", LinkIfAddress(notes[i]));
    html += Format("<div class=\"command\"><pre>{}</pre></div><p>{}, reports by seed: {}</p>",
                   Escape(test.test->command), Escape(test.test->name), SeedLinks(test, nullptr));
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
        Format("<section class=\"night\" id=\"{}\"><h2>{}</h2>{}</section>", id, title, html);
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
  frame.footer = Format("Written by Cleave {} · the night's seed: <code>{}</code>",
                        Escape(digest.night->cleave), Escape(digest.night->seed));
  for (const char* file : {"summary.json", "summary.md", "junit.xml"})
    frame.footer += " · " + LinkTo(file, file);
  return RenderFrame(frame);
}

}  // namespace cleave
