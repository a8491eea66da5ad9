// See finding_words.h.
#include "harness/suite/results/finding_words.h"

#include "harness/base/words.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

std::string RateOfFinding(const FindingPast& finding) {
  return Grouped(finding.seen.failures) + " of " + CountOf(OldRunsOf(finding), "run");
}

std::string OriginWords(const FindingPast& finding) {
  const BuildRange& range = finding.began;
  const std::string on = "First seen on " + finding.seen.start;
  const std::string earlier = finding.earlier.empty() ? "" : " " + finding.earlier;
  if (finding.runs_before == 0) {
    const std::string build = finding.seen.build.Title();
    return on + (build.empty() ? "" : ", with build " + build) + "." + earlier;
  }
  std::string text = on + (range.Words().empty() ? "" : ", in " + range.Words()) + ", after " +
                     CountOf(finding.runs_before, "run") + " without it." + earlier;
  if (range.from.empty() || range.to.empty()) return text;
  text += " " + range.ChangeWords();
  if (BeganInItsRange(finding)) return text;
  if (!range.Changed()) return text + " So it may be older.";
  const bool rare = finding.seen.failures < finding.seen.decided;
  return text + (rare ? " It does not show in every run" : " These are few runs") +
         ", so it may be older.";
}

std::string FlakyWords(const FindingPast& finding) {
  return finding.flaky ? " It is flaky: one build has both passed and failed." : "";
}

/// Of a finding that has not shown tonight.
std::string AbsenceWords(const FindingPast& finding, FindingState state, const TestResult& result) {
  const std::string rate = RateOfFinding(finding), range = finding.ended.Words();
  std::string text;
  if (finding.runs_after > 0) {
    const std::string runs = CountOf(finding.runs_after, "run") +
                             (range.empty() ? " since the build changed" : " since " + range);
    const bool alone = LuckOfAbsence(finding) <= MostLuckAfter(finding.nights);
    // A trend repeats this sentence on later nights, when there have been more runs.
    text =
        state == FindingState::kFixed
            ? "Not seen in the first " + runs + ", against " + rate + " before." +
                  (alone ? "" : " The store's other tests have stopped showing it too.")
            : "Not seen in " + runs + ", which is too few to tell: it had shown in " + rate + ".";
    // A rare failure may have ended with any later commit.
    if (finding.seen.failures == OldRunsOf(finding)) text += " " + finding.ended.ChangeWords();
  } else if (finding.last_build.parts.empty() || result.night.build.parts.empty()) {
    text = "The builds are not known, so this may be luck: it has shown in " + rate + ".";
  } else {
    text =
        "No tested file has changed, so it is probably still there: it has shown in " + rate + ".";
  }
  return text + FlakyWords(finding);
}

std::string HowToDismiss(const FindingNews& news) {
  return R"( To close it, add this to the suite's "dismissed": {"test": )" + DumpJson(news.test) +
         R"(, "finding": )" + DumpJson(news.stem) + R"(, "reason": "WHY"})";
}

std::string WhyNotJudged(const FindingNews& news, const FindingPast& finding,
                         const TestResult* result, bool partial) {
  const std::string rate = " It had shown in " + RateOfFinding(finding) + ".";
  if (result == nullptr && partial) return "Its test did not run tonight." + rate;
  if (result == nullptr) return "Its test is no longer in the suite." + rate + HowToDismiss(news);
  if (result->shown.contains(news.stem)) return "It still shows, but has failed no run." + rate;
  if (result->Precedes(finding)) return "These runs began before it last showed." + rate;
  if (result->whole_runs.empty())
    return "Too few runs of tonight went to their end with a verdict." + rate;
  std::set<std::string> lacks;
  for (const auto& [run, count] : result->whole_runs)
    lacks.insert(WhatRunLacks(finding.needs, run.reach));
  if (lacks.contains(""))
    return "Tonight it showed only beside another finding, which may have caused it." + rate;
  return "No run of tonight could have shown it. Unlike the failed runs, each lacked " +
         Join({lacks.begin(), lacks.end()}, " or ") + "." + rate + HowToDismiss(news);
}

}  // namespace

std::string HistoryOfFinding(const FindingNews& news, const FindingPast& finding,
                             const TestResult* result, bool partial) {
  std::string text = OriginWords(finding);
  if (news.state == FindingState::kDismissed) return text;
  if (news.state == FindingState::kNotJudged)
    return text + FlakyWords(finding) + "\n" + WhyNotJudged(news, finding, result, partial);
  if (news.shown_elsewhere) return text + "\nAnother test of this store still shows it.";
  if (news.runs == 0) return text + "\n" + AbsenceWords(finding, news.state, *result);
  if (finding.seen.failures == news.runs && !finding.flaky) return text;
  return text + " It has shown in " + RateOfFinding(finding) + " so far." + FlakyWords(finding);
}

}  // namespace cleave
