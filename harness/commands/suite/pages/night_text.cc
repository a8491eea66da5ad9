// Writes the summary of a night as Markdown, and for a terminal.
#include <algorithm>
#include <set>
#include <span>

#include "harness/base/format.h"
#include "harness/base/split.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/commands/suite/pages/coverage.h"
#include "harness/commands/suite/pages/finding_table.h"
#include "harness/commands/suite/pages/night_findings.h"
#include "harness/commands/suite/pages/night_pages.h"
#include "harness/commands/suite/pages/promise_pages.h"
#include "harness/commands/suite/pages/warnings.h"
#include "harness/record/run_effort.h"
#include "reports/html.h"

namespace cleave {
namespace {

constexpr size_t kMostChanges = 50, kMostGroups = 20, kMostTestsOfGroup = 3;

template <class Item>
std::span<const Item> FirstOf(const std::vector<Item>& items, size_t most) {
  return {items.data(), std::min(items.size(), most)};
}

std::string LeftOut(size_t all, size_t most, const std::string& noun) {
  return all <= most
             ? ""
             : Format("\nindex.html has {}.\n", CountOf(all - most, Format("more {}", noun)));
}

std::string OneLine(const std::string& text) {
  std::string line = Printable(Shorten(text, 2000));
  std::replace(line.begin(), line.end(), '\n', ' ');
  return line;
}

/// A sentence may quote whatever a store has returned.
std::string Markdown(const std::string& text) {
  std::string out;
  for (const char c : OneLine(text)) {
    if (std::string_view("\\`*_[]<>|&~$").contains(c)) out += '\\';
    out += c;
  }
  return out;
}

std::string GroupTitle(const RunGroup& group) {
  return HeadingOfGroup(group) + (group.broken_build ? ": " : Format(": {}, ", group.cause)) +
         CountOf(group.runs, "run") + (group.ticket.empty() ? "" : ", " + group.ticket);
}

std::string OtherKindsLine(const RunGroup& group) {
  std::vector<std::string> kinds;
  for (const Occurrence& occurrence : group.finding.occurrences)
    kinds.push_back(occurrence.anomaly->kind);
  return kinds.size() < 2 ? "" : Format("  {}\n", OneLine(Format("Seen as: {}", Join(kinds))));
}

std::string ShrunkLines(const RunGroup& group, const NightRun& run) {
  const Json& shrunk = run.explored.shrunk;
  if (!group.ShrunkIn(run) || !shrunk.contains("command")) return "";
  return Format("  {}\n    {}\n", OneLine(TextAt(shrunk, "summary")),
                OneLine(TextAt(shrunk, "command")));
}

/// Nobody should accept a failure that was not shown.
std::string AlsoLines(const RunGroup& group, const NightRun& run, const std::string& before,
                      std::string (*escape)(const std::string&)) {
  const std::vector<Occurrence> shown = group.Shown(run);
  std::string text;
  for (size_t i = 1; i < shown.size(); ++i) {
    text += Format("{}{}\n", before, escape(Format("Also: {}", SentenceOf(*shown[i].anomaly))));
  }
  return text;
}

/// The bug that a failure looks like, and how to accept the failure.
std::string AdviceLines(const NightDigest& digest, const RunGroup& group, const TestDigest& test,
                        const std::string& before, std::string (*escape)(const std::string&)) {
  const std::vector<std::string> ids = group.KnownIds(test);
  std::string covers = group.Covers(*digest.night, test);
  if (!covers.empty()) covers = Format("{}{}\n", before, escape(covers));
  if (ids.empty()) return covers;
  std::string text;
  if (const PublishedBug* bug = group.Bug(test))
    text = Format("{}{}\n", before, escape(WordsOfBug(*bug)));
  return text + before +
         escape(Format("To accept it: {}", KnownText(*digest.night, *test.test, ids))) + "\n" +
         covers;
}

std::string CoverageLines(const NightDigest& digest, const std::string& before,
                          std::string (*escape)(const std::string&)) {
  std::string text;
  for (const TestDigest& test : digest.tests) {
    const std::string covered = CoverageSentence(test);
    if (!covered.empty())
      text += Format("{}{}\n", before, escape(Format("{}: {}", test.test->name, covered)));
  }
  return text;
}

/// How hard a search that found nothing has looked; "" for other nights.
std::string EffortLine(const NightDigest& digest) {
  if (!IsSearch(*digest.night) || digest.exit_code != 0) return "";
  RunEffort sum;
  for (const NightRun& run : digest.night->runs) {
    if (const auto effort = run.first.judgement.effort) sum.Add(*effort);
  }
  return sum.nodes == 0 ? "" : Format("  effort of all runs: {}\n", sum.Words());
}

std::string DifferencesNote(const TestChange& test) {
  return test.differences.empty() ? "" : Format("; changed {}", test.differences);
}

std::string ChangesMarkdown(const NightDigest& digest) {
  std::string text = Format("\n### Changes since {}\n\n", Markdown(digest.against));
  if (digest.changes.empty()) return text + "No test failed in either suite run.\n";
  text += "| change | test | before | now | finding |\n|---|---|---|---|---|\n";
  for (const TestChange& test : FirstOf(digest.changes, kMostChanges)) {
    text += Format("| {} | {} | {} | {} | {} |\n", test.change, Markdown(test.test),
                   Markdown(test.before), Markdown(test.now + DifferencesNote(test)),
                   Markdown(test.finding));
  }
  return text + LeftOut(digest.changes.size(), kMostChanges, "change");
}

std::string FindingsMarkdown(const NightDigest& digest) {
  if (IsSearch(*digest.night) && digest.against.empty()) return "";
  std::string text;
  for (const FindingBrief& brief : BriefsOfNight(digest, kMostGroups)) {
    text += Format("\n- **{}**\n", Markdown(brief.title));
    for (const std::string& line : brief.lines) text += Format("  - {}\n", Markdown(line));
  }
  return text;
}

}  // namespace

std::string NightMarkdown(const NightDigest& digest) {
  std::string text = Format("## {}: {}\n\n{}\n", Markdown(digest.title),
                            VerdictName(digest.verdict()), digest.headline);
  if (const std::string builds = digest.BuildWords(); !builds.empty())
    text += Format("\n{}\n", Markdown(builds));
  if (!digest.calm_failure.empty()) text += Format("\n{}\n", Markdown(digest.calm_failure));
  text += PromisesMarkdown(digest, Markdown) + FindingsMarkdown(digest);
  for (const std::string& problem : digest.night->problems)
    text += Format("\n> {}\n", Markdown(problem));
  for (const auto& warning : WarningsOfNight(digest)) {
    text += Format("\n> Warning: {}\n", Markdown(warning.test));
    for (const std::string& line : warning.lines) text += Format("> - {}\n", Markdown(line));
  }
  for (const std::string& line : digest.gaps.lines) text += Format("\n{}\n", Markdown(line));
  text += CoverageLines(digest, "\n", Markdown);
  if (!digest.against.empty()) text += ChangesMarkdown(digest);
  for (const RunGroup& group : FirstOf(digest.groups, kMostGroups)) {
    text += Format("\n### {}\n", Markdown(GroupTitle(group)));
    for (const TestDigest& test : FirstOf(group.tests, kMostTestsOfGroup)) {
      const NightRun& run = *test.runs.front();
      text += Format("\n**{}**: {} See {}.\n\n    {}\n{}{}", Markdown(test.test->name),
                     Markdown(group.Sentence(run)), Markdown(group.Link(run)),
                     OneLine(test.Command(run)), AlsoLines(group, run, "\n", Markdown),
                     AdviceLines(digest, group, test, "\n", Markdown));
    }
    text += LeftOut(group.tests.size(), kMostTestsOfGroup, "test");
  }
  return text + LeftOut(digest.groups.size(), kMostGroups, "group");
}

std::string IdsText(const NightDigest& digest) {
  std::string text = "# For --known. The search rewrites this file, so edit only a copy of it.\n";
  for (const RunGroup& group : digest.groups) {
    const std::vector<std::string> ids = group.KnownIds(group.tests[0]);
    if (ids.empty()) continue;
    text += Format("\n# {}\n",
                   OneLine(Format("{}: {}", group.cause, group.Sentence(*group.tests[0].runs[0]))));
    text += Format("# {}\n", OneLine(group.Covers(*digest.night, group.tests[0])));
    text += Join(ids, "\n") + "\n";
  }
  std::set<std::string> accepted;
  for (const NightRun& run : digest.night->runs) {
    for (const SeenAnomaly& seen : run.first.anomalies) {
      if (seen.ticket.starts_with("--known "))
        accepted.insert(seen.ticket.substr(seen.ticket.find(' ') + 1));
    }
  }
  if (!accepted.empty()) text += "\n# These were accepted already.\n";
  for (const std::string& pattern : accepted) text += OneLine(pattern) + "\n";
  return text;
}

static std::string GroupText(const NightDigest& digest, const RunGroup& group) {
  std::string text = Format("\n{}\n", OneLine(GroupTitle(group)));
  if (group.broken_build) {
    std::set<std::string> told;
    for (const TestDigest& test : group.tests) {
      if (!told.insert(test.runs.front()->first.build.Name()).second) continue;
      for (const std::string& line : SplitLines(test.runs.front()->sentence))
        text += Format("  {}\n", OneLine(line));
    }
    return text;
  }
  for (const TestDigest& test : FirstOf(group.tests, kMostTestsOfGroup)) {
    const NightRun& run = *test.runs.front();
    text += Format("  {}\n    {}\n{}{}{}",
                   OneLine(Format("{}: {}", test.test->name, group.Sentence(run))),
                   OneLine(test.Command(run)), AlsoLines(group, run, "  ", OneLine),
                   OtherKindsLine(group), ShrunkLines(group, run));
    if (const std::string words = NotShrunkWords(group); !words.empty())
      text += Format("  {}\n", OneLine(words));
    text += AdviceLines(digest, group, test, "  ", OneLine);
  }
  return text + LeftOut(group.tests.size(), kMostTestsOfGroup, "test");
}

static std::string ChangesText(const NightDigest& digest) {
  std::string text;
  if (!digest.against.empty()) {
    text += Format("\nChanges since {}{}", OneLine(digest.against),
                   digest.changes.empty() ? ": none\n" : "\n");
  }
  for (const TestChange& test : FirstOf(digest.changes, kMostChanges)) {
    text += Format("{})\n    {}\n",
                   OneLine(Format("  {}: {} (before: {}; now: {}{}", test.change, test.test,
                                  test.before, test.now, DifferencesNote(test))),
                   OneLine(Format("{}: {}", test.finding, test.history)));
  }
  return text + LeftOut(digest.changes.size(), kMostChanges, "change");
}

/// The verdict, then `findings`, and then all that qualifies the verdict.
static std::string VerdictText(const NightDigest& digest, const std::string& findings = "") {
  std::string text = Format("\n{}: {}\n{}{}", Uppercase(VerdictName(digest.verdict())),
                            digest.headline, PromisesText(digest, OneLine), findings);
  for (const std::string& problem : digest.night->problems)
    text += Format("  {}\n", OneLine(problem));
  for (const std::string& line : digest.gaps.lines) text += Format("  {}\n", OneLine(line));
  for (const auto& warning : WarningsOfNight(digest)) {
    text += Format("  warning: {}\n", OneLine(warning.test));
    for (const std::string& line : warning.lines) text += Format("    {}\n", OneLine(line));
  }
  return text + EffortLine(digest) + CoverageLines(digest, "  ", OneLine);
}

std::string NightText(const NightDigest& digest, bool terminal) {
  std::string text;
  if (!digest.calm_failure.empty()) text = Format("\n{}\n", OneLine(digest.calm_failure));
  for (const RunGroup& group : FirstOf(digest.groups, kMostGroups)) {
    text += GroupText(digest, group);
  }
  text += LeftOut(digest.groups.size(), kMostGroups, "group");
  return text + ChangesText(digest) + VerdictText(digest) + FindingTableText(digest, terminal);
}

std::string SearchScreen(const NightDigest& digest) {
  std::string others, advice;
  if (!digest.calm_failure.empty()) advice = Format("  {}\n", OneLine(digest.calm_failure));
  for (const RunGroup& group : FirstOf(digest.groups, kMostGroups)) {
    // The table has the findings, also the accepted ones.
    if (!group.finding.runs.empty()) {
      advice += ShrunkLines(group, *group.tests[0].runs[0]);
    } else if (group.status != RunStatus::kKnown) {
      others += GroupText(digest, group);
    }
  }
  return others + ChangesText(digest) + VerdictText(digest) +
         FindingTableText(digest, /*terminal=*/true) + advice;
}

std::string NightScreen(const NightDigest& digest,
                        const std::function<std::string(const Occurrence&)>& next_command) {
  constexpr size_t kMostOnScreen = 8;
  if (digest.promises_tell_all) return VerdictText(digest);
  std::string others, findings;
  for (const RunGroup& group : FirstOf(digest.groups, kMostGroups)) {
    if (group.status != RunStatus::kFailed && group.status != RunStatus::kKnown)
      others += GroupText(digest, group);
  }
  for (const FindingBrief& brief : BriefsOfNight(digest, kMostOnScreen)) {
    findings += Format("  {}\n", OneLine(brief.title));
    for (const std::string& line : brief.lines) findings += Format("    {}\n", OneLine(line));
    const SeenAnomaly* const seen = brief.example.anomaly;
    if (brief.fails && seen != nullptr && seen->bug.by_design.empty())
      findings += Format("    Next: {}\n", OneLine(next_command(brief.example)));
  }
  findings += LeftOut(digest.findings.size(), kMostOnScreen, "finding");
  return others + VerdictText(digest, findings);
}

}  // namespace cleave
