// See finding_words.h.
#include "harness/commands/suite/results/finding_words.h"

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

std::string RateOfFinding(const FindingPast& finding) {
  return Format("{} of {}", Grouped(finding.seen.failures), CountOf(OldRunsOf(finding), "run"));
}

/// A page lists the commits of a range, and so leaves their hashes out of its sentences.
enum class CommitForm : uint8_t { kInWords, kInList };

HistoryLine LineWithCommits(const std::string& words, const BuildRange& range,
                            const std::string& title) {
  std::vector<CommitInRange> commits = range.Named();
  if (commits.empty()) return {Format("{} {}", words, range.ChangeWords())};
  if (range.suspects.empty()) {
    return {Format("{} {}", words, BuildRange{.files = range.files}.ChangeWords()),
            "Git does not know which of these commits did that", std::move(commits)};
  }
  return {words, title, std::move(commits)};
}

HistoryLine OriginOfFinding(const FindingPast& finding, CommitForm form) {
  const BuildRange& range = finding.began;
  const std::string on = Format("First seen on {}", finding.seen.start);
  const std::string earlier = finding.earlier.empty() ? "" : " " + finding.earlier;
  if (finding.runs_before == 0) {
    const std::string build = finding.seen.build.Title();
    return {on + (build.empty() ? "" : Format(", with build {}", build)) + "." + earlier};
  }
  const bool listed = form == CommitForm::kInList && !range.Named().empty();
  const std::string text =
      Format("{}{}, after {} without it.{}", on,
             listed || range.Words().empty() ? "" : Format(", in {}", range.Words()),
             CountOf(finding.runs_before, "run"), earlier);
  if (range.from.empty() || range.to.empty()) return {text};
  HistoryLine line = listed ? LineWithSuspects(text, range)
                            : HistoryLine{Format("{} {}", text, range.ChangeWords())};
  if (BeganInItsRange(finding)) return line;
  const bool rare = finding.seen.failures < finding.seen.decided;
  line.words += !range.Changed() ? " So it may be older."
                : rare           ? " It does not show in every run, so it may be older."
                                 : " These are few runs, so it may be older.";
  return line;
}

std::string FlakyWords(const FindingPast& finding) {
  return finding.flaky ? " It is flaky: one build has both passed and failed." : "";
}

/// Of a finding that has not shown tonight.
HistoryLine AbsenceOfFinding(const FindingPast& finding, FindingState state,
                             const TestResult& result, CommitForm form) {
  // A rare failure may have ended with any later commit.
  const bool names_change = finding.runs_after > 0 && finding.seen.failures == OldRunsOf(finding);
  const bool listed = form == CommitForm::kInList && names_change && !finding.ended.Named().empty();
  const std::string rate = RateOfFinding(finding), range = listed ? "" : finding.ended.Words();
  std::string text;
  if (finding.runs_after > 0) {
    const std::string runs =
        CountOf(finding.runs_after, "run") +
        (range.empty() ? " since the build changed" : Format(" since {}", range));
    const bool alone = LuckOfAbsence(finding) <= MostLuckAfter(finding.nights);
    // A trend repeats this sentence on later nights, when there have been more runs.
    text =
        state == FindingState::kFixed
            ? Format("Not seen in the first {}, against {} before.{}", runs, rate,
                     alone ? "" : " The store's other tests have stopped showing it too.")
            : Format("Not seen in {}, which is too few to tell: it had shown in {}.", runs, rate);
    if (names_change && !listed) text += " " + finding.ended.ChangeWords();
  } else if (finding.last_build.parts.empty() || result.night.build.parts.empty()) {
    text = Format("The builds are not known, so this may be luck: it has shown in {}.", rate);
  } else {
    text = Format(
        "Nothing has changed that a server ran, so it is probably still there: it has shown in {}.",
        rate);
  }
  text += FlakyWords(finding);
  if (!listed) return {text};
  const std::string title = state == FindingState::kFixed ? "Fixed by" : "Perhaps fixed by";
  return LineWithCommits(text, finding.ended,
                         title + (finding.ended.suspects.size() > 1 ? " one of these" : ""));
}

std::string HowToDismiss(const FindingNews& news) {
  return R"( To close it, add this to the suite's "dismissed": {"test": )" + DumpJson(news.test) +
         R"(, "finding": )" + DumpJson(news.stem) + R"(, "reason": "WHY"})";
}

std::string WhyNotJudged(const FindingNews& news, const FindingPast& finding,
                         const TestResult* result, bool partial) {
  const std::string rate = Format(" It had shown in {}.", RateOfFinding(finding));
  if (result == nullptr && partial) return Format("Its test did not run tonight.{}", rate);
  if (result == nullptr)
    return Format("Its test is no longer in the suite.{}{}", rate, HowToDismiss(news));
  if (result->shown.contains(news.stem))
    return Format("It still shows, but has failed no run.{}", rate);
  if (result->Precedes(finding)) return Format("These runs began before it last showed.{}", rate);
  if (GoesBack(finding.last_build, result->night.build, {}))
    return Format("These runs are of an older commit than the last one that showed it.{}", rate);
  if (result->whole_runs.empty())
    return Format("Too few runs of tonight went to their end with a verdict.{}", rate);
  std::set<std::string> lacks;
  for (const auto& [run, count] : result->whole_runs)
    lacks.insert(WhatRunLacks(finding.needs, run.reach));
  if (lacks.contains(""))
    return Format("Tonight it showed only beside another finding, which may have caused it.{}",
                  rate);
  return Format(
      "No run of tonight could have shown it. Unlike the failed runs, each lacked {}.{}{}",
      Join({lacks.begin(), lacks.end()}, " or "), rate, HowToDismiss(news));
}

std::vector<HistoryLine> LinesOfHistory(const FindingNews& news, const FindingPast& finding,
                                        const TestResult* result, bool partial, CommitForm form) {
  HistoryLine origin = OriginOfFinding(finding, form);
  if (news.state == FindingState::kDismissed) return {origin};
  if (news.state == FindingState::kNotJudged) {
    origin.words += FlakyWords(finding);
    return {origin, {WhyNotJudged(news, finding, result, partial)}};
  }
  if (news.shown_elsewhere) return {origin, {"Another test of this store still shows it."}};
  if (news.runs == 0) return {origin, AbsenceOfFinding(finding, news.state, *result, form)};
  if (finding.seen.failures != news.runs || finding.flaky)
    origin.words +=
        Format(" It has shown in {} so far.{}", RateOfFinding(finding), FlakyWords(finding));
  return {origin};
}

}  // namespace

HistoryLine LineWithSuspects(const std::string& words, const BuildRange& range) {
  return LineWithCommits(words, range,
                         range.suspects.size() == 1 ? "Suspected commit" : "Suspected commits");
}

void PrependHistory(const FindingPast& finding, const TestResult* result, bool partial,
                    FindingNews* news) {
  std::vector<std::string> text;
  for (HistoryLine& line : LinesOfHistory(*news, finding, result, partial, CommitForm::kInWords))
    text.push_back(std::move(line.words));
  news->history.insert(0, Join(text, "\n"));
  const auto lines = LinesOfHistory(*news, finding, result, partial, CommitForm::kInList);
  news->lines.insert(news->lines.begin(), lines.begin(), lines.end());
}

}  // namespace cleave
