// Writes the summary of a night as Markdown, and for a terminal.
#include <algorithm>
#include <set>
#include <span>
#include <sstream>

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
  return all <= most ? "" : "\nindex.html has " + CountOf(all - most, "more " + noun) + ".\n";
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
  return HeadingOfGroup(group) + (group.broken_build ? ": " : ": " + group.cause + ", ") +
         CountOf(group.runs, "run") + (group.ticket.empty() ? "" : ", " + group.ticket);
}

std::string OtherKindsLine(const RunGroup& group) {
  std::vector<std::string> kinds;
  for (const Sighting& sighting : group.finding.sightings) kinds.push_back(sighting.anomaly->kind);
  return kinds.size() < 2 ? "" : "  " + OneLine("Seen as: " + Join(kinds)) + "\n";
}

std::string ShrunkLines(const RunGroup& group, const NightRun& run) {
  const Json& shrunk = run.explored.shrunk;
  if (!group.ShrunkIn(run) || !shrunk.contains("command")) return "";
  return "  " + OneLine(TextAt(shrunk, "summary")) + "\n    " + OneLine(TextAt(shrunk, "command")) +
         "\n";
}

/// Nobody should accept a failure that was not shown.
std::string AlsoLines(const RunGroup& group, const NightRun& run, const std::string& before,
                      std::string (*escape)(const std::string&)) {
  const std::vector<Sighting> shown = group.Shown(run);
  std::string text;
  for (size_t i = 1; i < shown.size(); ++i) {
    text += before + escape("Also: " + SentenceOf(*shown[i].anomaly)) + "\n";
  }
  return text;
}

/// The bug that a failure looks like, and how to accept the failure.
std::string AdviceLines(const NightDigest& digest, const RunGroup& group, const TestDigest& test,
                        const std::string& before, std::string (*escape)(const std::string&)) {
  const std::vector<std::string> ids = group.KnownIds(test);
  std::string covers = group.Covers(*digest.night, test);
  if (!covers.empty()) covers = before + escape(covers) + "\n";
  if (ids.empty()) return covers;
  std::string text;
  if (const PublishedBug* bug = group.Bug(test)) text = before + escape(WordsOfBug(*bug)) + "\n";
  return text + before + escape("To accept it: " + KnownText(*digest.night, *test.test, ids)) +
         "\n" + covers;
}

std::string CoverageLines(const NightDigest& digest, const std::string& before,
                          std::string (*escape)(const std::string&)) {
  std::string text;
  for (const TestDigest& test : digest.tests) {
    const std::string covered = CoverageSentence(test);
    if (!covered.empty()) text += before + escape(test.test->name + ": " + covered) + "\n";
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
  return sum.nodes == 0 ? "" : "  effort of all runs: " + sum.Words() + "\n";
}

std::string DifferencesNote(const TestChange& test) {
  return test.differences.empty() ? "" : "; changed " + test.differences;
}

std::string ChangesMarkdown(const NightDigest& digest) {
  std::string text = "\n### Changes since " + Markdown(digest.against) + "\n\n";
  if (digest.changes.empty()) return text + "No test failed in either suite run.\n";
  text += "| change | test | before | now | finding |\n|---|---|---|---|---|\n";
  for (const TestChange& test : FirstOf(digest.changes, kMostChanges)) {
    text += "| " + test.change + " | " + Markdown(test.test) + " | " + Markdown(test.before) +
            " | " + Markdown(test.now + DifferencesNote(test)) + " | " + Markdown(test.finding) +
            " |\n";
  }
  return text + LeftOut(digest.changes.size(), kMostChanges, "change");
}

std::string FindingsMarkdown(const NightDigest& digest) {
  if (IsSearch(*digest.night) && digest.against.empty()) return "";
  std::string text;
  for (const FindingBrief& brief : BriefsOfNight(digest, kMostGroups)) {
    text += "\n- **" + Markdown(brief.title) + "**\n";
    for (const std::string& line : brief.lines) text += "  - " + Markdown(line) + "\n";
  }
  return text;
}

}  // namespace

std::string NightMarkdown(const NightDigest& digest) {
  std::string text = "## " + Markdown(digest.title) + ": " + VerdictName(digest.verdict()) +
                     "\n\n" + digest.headline + "\n";
  if (const std::string builds = digest.BuildWords(); !builds.empty())
    text += "\n" + Markdown(builds) + "\n";
  if (!digest.calm_failure.empty()) text += "\n" + Markdown(digest.calm_failure) + "\n";
  text += PromisesMarkdown(digest, Markdown) + FindingsMarkdown(digest);
  for (const std::string& problem : digest.night->problems)
    text += "\n> " + Markdown(problem) + "\n";
  for (const auto& warning : WarningsOfNight(digest)) {
    text += "\n> Warning: " + Markdown(warning.test) + "\n";
    for (const std::string& line : warning.lines) text += "> - " + Markdown(line) + "\n";
  }
  for (const std::string& line : digest.gaps.lines) text += "\n" + Markdown(line) + "\n";
  text += CoverageLines(digest, "\n", Markdown);
  if (!digest.against.empty()) text += ChangesMarkdown(digest);
  for (const RunGroup& group : FirstOf(digest.groups, kMostGroups)) {
    text += "\n### " + Markdown(GroupTitle(group)) + "\n";
    for (const TestDigest& test : FirstOf(group.tests, kMostTestsOfGroup)) {
      const NightRun& run = *test.runs.front();
      text += "\n**" + Markdown(test.test->name) + "**: " + Markdown(group.Sentence(run)) +
              " See " + Markdown(group.Link(run)) + ".\n\n    " + OneLine(test.Command(run)) +
              "\n" + AlsoLines(group, run, "\n", Markdown) +
              AdviceLines(digest, group, test, "\n", Markdown);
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
    text += "\n# " + OneLine(group.cause + ": " + group.Sentence(*group.tests[0].runs[0])) + "\n";
    text += "# " + OneLine(group.Covers(*digest.night, group.tests[0])) + "\n";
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
  std::string text = "\n" + OneLine(GroupTitle(group)) + "\n";
  if (group.broken_build) {
    std::set<std::string> told;
    for (const TestDigest& test : group.tests) {
      if (!told.insert(test.runs.front()->first.build.Name()).second) continue;
      std::istringstream lines(test.runs.front()->sentence);
      for (std::string line; std::getline(lines, line);) text += "  " + OneLine(line) + "\n";
    }
    return text;
  }
  for (const TestDigest& test : FirstOf(group.tests, kMostTestsOfGroup)) {
    const NightRun& run = *test.runs.front();
    text += "  " + OneLine(test.test->name + ": " + group.Sentence(run)) + "\n    " +
            OneLine(test.Command(run)) + "\n" + AlsoLines(group, run, "  ", OneLine) +
            OtherKindsLine(group) + ShrunkLines(group, run);
    if (const std::string words = NotShrunkWords(group); !words.empty())
      text += "  " + OneLine(words) + "\n";
    text += AdviceLines(digest, group, test, "  ", OneLine);
  }
  return text + LeftOut(group.tests.size(), kMostTestsOfGroup, "test");
}

static std::string ChangesText(const NightDigest& digest) {
  std::string text;
  if (!digest.against.empty()) {
    text +=
        "\nChanges since " + OneLine(digest.against) + (digest.changes.empty() ? ": none\n" : "\n");
  }
  for (const TestChange& test : FirstOf(digest.changes, kMostChanges)) {
    text += OneLine("  " + test.change + ": " + test.test + " (before: " + test.before +
                    "; now: " + test.now + DifferencesNote(test)) +
            ")\n    " + OneLine(test.finding + ": " + test.history) + "\n";
  }
  return text + LeftOut(digest.changes.size(), kMostChanges, "change");
}

/// The verdict, then `findings`, and then all that qualifies the verdict.
static std::string VerdictText(const NightDigest& digest, const std::string& findings = "") {
  std::string text = "\n" + Uppercase(VerdictName(digest.verdict())) + ": " + digest.headline +
                     "\n" + PromisesText(digest, OneLine) + findings;
  for (const std::string& problem : digest.night->problems) text += "  " + OneLine(problem) + "\n";
  for (const std::string& line : digest.gaps.lines) text += "  " + OneLine(line) + "\n";
  for (const auto& warning : WarningsOfNight(digest)) {
    text += "  warning: " + OneLine(warning.test) + "\n";
    for (const std::string& line : warning.lines) text += "    " + OneLine(line) + "\n";
  }
  return text + EffortLine(digest) + CoverageLines(digest, "  ", OneLine);
}

std::string NightText(const NightDigest& digest, bool terminal) {
  std::string text;
  if (!digest.calm_failure.empty()) text = "\n" + OneLine(digest.calm_failure) + "\n";
  for (const RunGroup& group : FirstOf(digest.groups, kMostGroups)) {
    text += GroupText(digest, group);
  }
  text += LeftOut(digest.groups.size(), kMostGroups, "group");
  return text + ChangesText(digest) + VerdictText(digest) + FindingTableText(digest, terminal);
}

std::string SearchScreen(const NightDigest& digest) {
  std::string others, advice;
  if (!digest.calm_failure.empty()) advice = "  " + OneLine(digest.calm_failure) + "\n";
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
                        const std::function<std::string(const Sighting&)>& next_command) {
  constexpr size_t kMostOnScreen = 8;
  if (digest.promises_tell_all) return VerdictText(digest);
  std::string others, findings;
  for (const RunGroup& group : FirstOf(digest.groups, kMostGroups)) {
    if (group.status != RunStatus::kFailed && group.status != RunStatus::kKnown)
      others += GroupText(digest, group);
  }
  for (const FindingBrief& brief : BriefsOfNight(digest, kMostOnScreen)) {
    findings += "  " + OneLine(brief.title) + "\n";
    for (const std::string& line : brief.lines) findings += "    " + OneLine(line) + "\n";
    const SeenAnomaly* const seen = brief.example.anomaly;
    if (brief.fails && seen != nullptr && seen->bug.by_design.empty())
      findings += "    Next: " + OneLine(next_command(brief.example)) + "\n";
  }
  findings += LeftOut(digest.findings.size(), kMostOnScreen, "finding");
  return others + VerdictText(digest, findings);
}

}  // namespace cleave
