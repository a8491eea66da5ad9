// See finding_history.h.
#include "harness/commands/suite/results/finding_history.h"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/commands/suite/results/finding_words.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

/// Tonight's build may have the bug, so the clean runs before it prove nothing.
void EndAbsence(FindingPast* finding) {
  finding->seen.decided += std::exchange(finding->runs_after, 0);
  finding->ended = {};
}

class TestHistory {
 public:
  TestHistory(const TestResult& result, const CommitLog& log, TestPast* past)
      : result_(result), now_(result.night), log_(log), past_(*past) {}

  /// Sets the state. The history gets a line if the finding has become much more frequent.
  void AddOccurrence(const SeenFinding& seen, FindingNews* news) const {
    const bool open = past_.findings.contains(news->stem) && past_.findings.at(news->stem).open();
    FindingPast& finding = past_.findings[news->stem];
    // A test that was green by its ticket is new as soon as the ticket no longer covers it.
    const bool turned_red = open && finding.accepted && seen.ticket.empty();
    news->state = open && !turned_red ? FindingState::kStillFailing : FindingState::kNew;
    const bool passed_before = !open || finding.runs_after > 0;
    if (!open) finding = FirstOccurrence(seen, finding);
    if (passed_before && (open || finding.runs_before > 0) && RepeatsTest(past_.whole.build))
      finding.flaky = true;
    LoosenNeeds(seen.needs, &finding);
    const CleanRuns clean = RunsWithout(news->stem, finding.name, finding.needs, result_);
    if (open && !seen.ticket.empty()) NoteJump(finding, seen, clean.able, news);
    ++finding.nights;
    finding.seen.failures += seen.runs;
    finding.seen.decided += seen.runs + clean.able;
    finding.passed_over += clean.unable;
    finding.most_in_run = std::max(finding.most_in_run, seen.most_in_run);
    finding.accepted = !seen.ticket.empty();
    NoteShown(&finding);
  }

  FindingState AddAbsence(const std::string& stem, FindingPast* finding) const {
    if (result_.shown.contains(stem)) {
      NoteShown(finding);
      return FindingState::kNotJudged;
    }
    if (result_.Precedes(*finding) || GoesBack(finding->last_build, now_.build, log_))
      return FindingState::kNotJudged;
    const CleanRuns clean = RunsWithout(stem, finding->name, finding->needs, result_);
    finding->passed_over += clean.unable;
    if (clean.able == 0) return FindingState::kNotJudged;
    const BuildRange range = RangeBetween(finding->last_build, now_.build, log_);
    if (StoreHasChanged(finding->last_build, now_.build, log_) || finding->fixed) {
      if (finding->runs_after == 0) finding->ended = range;
      finding->runs_after += clean.able;
    } else {
      finding->seen.decided += clean.able;
      finding->flaky = finding->flaky || RepeatsTest(finding->last_build);
      EndAbsence(finding);  // The project may have gone back to the old build.
    }
    return FindingState::kNotSeen;
  }

  void EndNight() const {
    if (now_.decided == 0) return;
    past_.latest = now_;
    past_.arguments = result_.arguments;
    past_.failed_since = {};
    if (result_.whole_runs.empty()) return;
    if (RangeBetween(past_.whole.build, now_.build, log_).Changed()) past_.runs_of_build = {};
    past_.whole_faults.clear();
    past_.last_run = {};
    for (const auto& [run, count] : result_.whole_runs) {
      past_.all_runs.Add(run.reach, count);
      past_.runs_of_build.Add(run.reach, count);
      if (run.reach.operations >= past_.last_run.operations) past_.last_run = run.reach;
      for (const RunCondition& one : run.reach.conditions) {
        if (one.kind == RunCondition::kFault) past_.whole_faults.insert(one.name);
      }
    }
    past_.whole = {now_.start, now_.build, 0, past_.all_runs.runs};
  }

 private:
  void NoteShown(FindingPast* finding) const {
    if (result_.Precedes(*finding)) return;
    finding->last_shown = result_.started;
    if (!GoesBack(finding->last_build, now_.build, log_)) finding->last_build = now_.build;
    EndAbsence(finding);
  }

  bool RepeatsTest(const TestedBuild& build) const {
    return IsSameBuild(build, now_.build) && past_.arguments == result_.arguments;
  }

  /// Counting too many old runs only delays a fix.
  static void LoosenNeeds(const RunReach& needs, FindingPast* finding) {
    RunReach old = finding->needs;
    finding->needs.KeepCommon(needs);
    old.slowest = finding->needs.slowest;  // It only grows, which lets no further run count.
    if (finding->needs == old) return;
    finding->seen.decided += std::exchange(finding->passed_over, 0);
    finding->runs_older += std::exchange(finding->older_passed_over, 0);
  }

  void NoteJump(const FindingPast& finding, const SeenFinding& seen, size_t clean,
                FindingNews* news) const {
    constexpr uint64_t kManyTimes = 10;
    const BuildRange range = RangeBetween(past_.latest.build, now_.build, log_);
    std::string figures;
    if (RateHasJumped(finding, seen.runs, seen.runs + clean)) {
      figures = Format("{} of {}, against {} of {}", Grouped(seen.runs),
                       CountOf(seen.runs + clean, "run"), Grouped(finding.seen.failures),
                       Grouped(OldRunsOf(finding) + finding.runs_after));
    } else if (finding.most_in_run > 0 && seen.fewest_in_run >= kManyTimes * finding.most_in_run) {
      figures = Format("at least {} anomalies in a run, against at most {}",
                       Grouped(seen.fewest_in_run), Grouped(finding.most_in_run));
    }
    if (figures.empty() || !range.Changed()) return;
    const std::string words =
        Format("It has become much more frequent: {} before. So its ticket may hide another bug.",
               figures);
    news->more_frequent = true;
    news->history = Format("\n{} {}", words, range.ChangeWords());
    news->lines = {LineWithSuspects(words, range)};
  }

  /// `old` is empty, unless such a finding was closed before.
  FindingPast FirstOccurrence(const SeenFinding& seen, const FindingPast& old) const {
    FindingPast finding = {.name = seen.name, .needs = seen.needs, .dismissals = old.dismissals};
    finding.seen = {now_.start, now_.build};
    if (const TestNight& before = past_.failed_since; !before.start.empty()) {
      finding.earlier = Format(
          "The test had already failed on {}{}, perhaps in another way.", before.start,
          before.build.Name().empty() ? "" : Format(", with build {}", before.build.Title()));
      return finding;
    }
    CountEarlierRuns(old.open() ? past_.all_runs.runs : old.runs_after, &finding);
    if (!old.open()) finding.earlier = Format("It had also shown on {}.", old.seen.start);
    return finding;
  }

  /// The tallies answer for the conditions. The last night's busiest run answers for the rest.
  bool WasEasier(const RunReach& needs) const {
    RunReach last = past_.last_run;
    last.conditions = needs.conditions;
    if (past_.arguments == result_.arguments) last.options = needs.options;
    // Older releases have recorded neither.
    if (last.operations == 0) last.operations = needs.operations;
    if (last.files.empty()) last.files = needs.files;
    return !WhatRunLacks(needs, last).empty();
  }

  void CountEarlierRuns(size_t clean, FindingPast* finding) const {
    finding->runs_older = std::min(clean, past_.all_runs.With(finding->needs));
    finding->older_passed_over = clean - finding->runs_older;
    const size_t last = std::min(clean, past_.runs_of_build.With(finding->needs));
    if (last == 0 || WasEasier(finding->needs)) {
      if (clean > 0)
        finding->earlier = "The runs before it were an easier test, so it may be older.";
      return;
    }
    finding->runs_before = finding->runs_older;
    finding->runs_just_before = last;
    finding->began = RangeBetween(past_.whole.build, now_.build, log_);
    if (finding->began.Changed()) return;
    finding->seen.decided = last;
    finding->runs_older -= last;
  }

  const TestResult& result_;
  const TestNight& now_;
  const CommitLog& log_;
  TestPast& past_;
};

/// Gives tests of one target and one build the same number.
class StoreNumbers {
 public:
  size_t Of(const std::string& arguments, const TestedBuild& build) {
    const std::string target = arguments.substr(0, arguments.find(' '));
    const auto same = std::ranges::find_if(stores_, [&](const auto& other) {
      return other.first == target && ChangedParts(other.second, build).empty();
    });
    if (same != stores_.end()) return same - stores_.begin();
    stores_.emplace_back(target, build);
    return stores_.size() - 1;
  }

 private:
  std::vector<std::pair<std::string, TestedBuild>> stores_;
};

/// The tests of a store weigh in together if the finding needs the same faults in them. Otherwise
/// it may be two bugs.
void DecideFixes(PastOfTests* past, std::vector<FindingNews>* all) {
  struct Evidence {
    double luck = 1;
    size_t nights = 0;
    bool shown = false;
  };
  std::map<std::tuple<size_t, std::string, std::set<RunCondition>>, Evidence> evidence;
  const auto evidence_of = [&](const FindingNews& news, const FindingPast& finding) -> Evidence& {
    std::set<RunCondition> faults = finding.needs.conditions;
    std::erase_if(faults, [](const RunCondition& one) { return one.kind != RunCondition::kFault; });
    return evidence[{news.store, news.stem, faults}];
  };
  std::set<std::pair<size_t, std::string>> shown;
  for (const FindingNews& news : *all) {
    if (news.runs > 0) shown.emplace(news.store, news.stem);
    const FindingPast& finding = past->at(news.test).findings.at(news.stem);
    Evidence& sum = evidence_of(news, finding);
    sum.shown |= news.runs > 0;
    if (news.state != FindingState::kNotSeen) continue;
    sum.luck *= LuckOfAbsence(finding);
    sum.nights = std::max(sum.nights, finding.nights);
  }
  for (FindingNews& news : *all) {
    if (news.state != FindingState::kNotSeen) continue;
    FindingPast& finding = past->at(news.test).findings.at(news.stem);
    const Evidence& sum = evidence_of(news, finding);
    if (sum.shown) {
      ++finding.nights;
      finding.last_build = past->at(news.test).latest.build;
      EndAbsence(&finding);
    }
    news.shown_elsewhere = shown.contains({news.store, news.stem});
    finding.fixed =
        !news.shown_elsewhere && finding.runs_after > 0 && sum.luck <= MostLuckAfter(sum.nights);
    if (finding.fixed) news.state = FindingState::kFixed;
  }
}

/// A new test takes the past of one that has left the suite, if their arguments are the same.
void FollowRenamedTests(const NightResults& night, PastOfTests* past) {
  std::multimap<std::string, std::string> gone;  // by their arguments
  for (const auto& [name, own] : *past) {
    if (!night.partial && !night.tests.contains(name)) gone.emplace(own.arguments, name);
  }
  for (const auto& [name, result] : night.tests) {
    const auto old = gone.lower_bound(result.arguments);
    if (past->contains(name) || old == gone.end() || old->first != result.arguments) continue;
    past->emplace(name, std::move(past->extract(old->second).mapped()));
    gone.erase(old);
  }
}

void ApplyDismissals(const NightResults& night, FindingPast* finding, FindingNews* news) {
  for (const Dismissal& entry : night.dismissed) {
    const bool names_it = entry.finding == news->stem || entry.finding == news->name;
    if (entry.test != news->test || !names_it || news->runs > 0 || news->closed()) continue;
    if (!finding->dismissals.insert(entry.reason).second) continue;
    finding->dismissed = true;
    news->state = FindingState::kDismissed;
    news->lines = {{Format("The suite dismisses it: {}", entry.reason)}};
    news->history = "\n" + news->lines[0].words;
  }
}

}  // namespace

const char* StateName(FindingState state) {
  constexpr std::array kNames = {"new",      "fixed",      "still failing",
                                 "not seen", "not judged", "dismissed"};
  return kNames.at(static_cast<size_t>(state));
}

CleanRuns RunsWithout(const std::string& stem, const std::string& name, const RunReach& needs,
                      const TestResult& result) {
  CleanRuns runs;
  for (const auto& [run, count] : result.whole_runs) {
    const auto& shows = needs.Has(RunCondition::kFault) ? run.shows : run.shows_calmly;
    if (shows.contains(stem) || shows.contains(name)) continue;
    (WhatRunLacks(needs, run.reach).empty() ? runs.able : runs.unable) += count;
  }
  return runs;
}

std::vector<FindingNews> AddNight(const NightResults& night, PastOfTests* past) {
  FollowRenamedTests(night, past);
  for (const auto& [test, result] : night.tests) past->try_emplace(test);
  std::vector<FindingNews> all;
  StoreNumbers stores;
  const TestResult absent;
  for (auto& [test, own] : *past) {
    const bool ran = night.tests.contains(test);
    const TestResult& result = ran ? night.tests.at(test) : absent;
    const size_t store = ran ? stores.Of(result.arguments, result.night.build)
                             : stores.Of(own.arguments, own.latest.build);
    const TestHistory history(result, night.commits, &own);
    for (auto& [stem, finding] : own.findings) {
      if (result.findings.contains(stem)) continue;
      const FindingState state = history.AddAbsence(stem, &finding);
      if (finding.open()) all.push_back({test, stem, finding.name, state, "", "", store});
    }
    for (const auto& [stem, seen] : result.findings) {
      all.push_back({test, stem, seen.name, FindingState::kNew, "", "", store, seen.runs,
                     std::max(seen.runs, result.night.decided), seen.ticket});
      history.AddOccurrence(seen, &all.back());
    }
    history.EndNight();
  }
  DecideFixes(past, &all);
  for (FindingNews& news : all) {
    FindingPast& finding = past->at(news.test).findings.at(news.stem);
    ApplyDismissals(night, &finding, &news);
    const TestResult* result =
        night.tests.contains(news.test) ? &night.tests.at(news.test) : nullptr;
    news.since = finding.seen.start;
    news.needs = finding.needs;
    PrependHistory(finding, result, night.partial, &news);
  }
  return all;
}

std::string NightFinding::Title(bool compared) const {
  constexpr size_t kMostTests = 4;
  std::vector<std::string> named(tests.begin(), tests.begin() + std::min(tests.size(), kMostTests));
  if (tests.size() > kMostTests) named.push_back(CountOf(tests.size() - kMostTests, "more test"));
  std::vector<std::string> states;
  if (compared) states.emplace_back(StateName(news.state));
  if (!news.ticket.empty()) states.push_back(Format("accepted by {}", news.ticket));
  if (news.more_frequent) states.emplace_back("much more frequent");
  return Format("{}{} ({})", news.name, states.empty() ? "" : ": " + Join(states), Join(named));
}

std::vector<NightFinding> JoinNews(std::vector<FindingNews> news) {
  // A finding that one test had shown before is not new because another one shows it too.
  std::ranges::stable_sort(news, {}, [](const FindingNews& one) {
    return std::tuple(one.runs == 0, !one.ticket.empty(), !one.more_frequent,
                      one.runs == 0 ? one.state : FindingState(), one.since);
  });
  // Tests in which it has not shown are joined only by their state, so no fix hides an open one.
  std::map<std::tuple<size_t, std::string, std::string, FindingState>, size_t> places;
  std::vector<NightFinding> findings;
  for (const FindingNews& one : news) {
    const auto failing = places.find({one.store, one.stem, "", FindingState::kNew});
    if (one.state == FindingState::kNotSeen && failing != places.end()) {
      findings[failing->second].needs[one.test] = one.needs;
      continue;
    }
    const FindingState state = one.runs > 0 ? FindingState::kNew : one.state;
    const size_t place =
        places.try_emplace({one.store, one.stem, one.ticket, state}, findings.size()).first->second;
    if (place == findings.size()) findings.push_back({one});
    NightFinding& finding = findings[place];
    if (finding.tests.size() == 1) {
      const std::string speaker = Format("In {}: ", finding.news.test);
      finding.news.history.insert(0, speaker);
      if (!finding.news.lines.empty()) finding.news.lines[0].words.insert(0, speaker);
    }
    finding.needs[one.test] = one.needs;
    finding.tests.push_back(
        one.test +
        (one.runs == 0 ? "" : Format(" {} of {}", Grouped(one.runs), Grouped(one.decided))));
  }
  std::ranges::stable_sort(findings, {}, [](const NightFinding& one) {
    return std::tuple(one.news.runs == 0, !one.news.ticket.empty(), one.news.state);
  });
  return findings;
}

}  // namespace cleave
