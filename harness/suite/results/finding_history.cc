// See finding_history.h.
#include "harness/suite/results/finding_history.h"

#include <algorithm>
#include <array>
#include <tuple>

#include "harness/base/words.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

constexpr double kMostLuckOfNights = 0.1 + 1e-9;
constexpr size_t kRunsToForgetFailure = 100;

/// A run that stopped early, lacked the finding's faults, or shows it as the consequence of another
/// finding says nothing about it.
size_t RunsWithout(const std::string& stem, const FindingPast& finding, const TestResult& result) {
  size_t runs = 0;
  for (const auto& [run, count] : result.whole_runs) {
    const bool had_faults = !run.faults || std::ranges::includes(*run.faults, finding.faults);
    if (had_faults && !run.shows.contains(stem) && !run.shows.contains(finding.name)) runs += count;
  }
  return runs;
}

std::string RateOfFinding(const FindingPast& finding) {
  return Grouped(finding.seen.failures) + " of " + CountOf(finding.seen.decided, "run");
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
  const bool rare = finding.seen.failures < finding.seen.decided &&
                    ChanceOfSplit(finding.seen.failures, finding.seen.decided,
                                  finding.runs_before) > kMostLuckOfNights;
  if (rare) return text + " It does not show in every run, so it may be older.";
  return text + (range.Changed() ? "" : " So it may be older.");
}

std::string FlakyWords(const FindingPast& finding) {
  return finding.flaky ? " It is flaky: one build has both passed and failed." : "";
}

/// Of a finding that has not shown tonight.
std::string AbsenceWords(const FindingPast& finding, FindingState state, const TestResult& result) {
  const std::string rate = RateOfFinding(finding), range = finding.ended.Words();
  std::string text;
  if (state == FindingState::kNotJudged) {
    const auto shows_it = [&](const auto& run) { return run.first.shows.contains(finding.name); };
    text = std::ranges::any_of(result.whole_runs, shows_it)
               ? "Tonight it showed only beside another finding, which may have caused it."
               : "No run of tonight went to its end with the faults that precede it.";
    text += " It had shown in " + rate + ".";
  } else if (finding.runs_after > 0) {
    const std::string runs = CountOf(finding.runs_after, "run") +
                             (range.empty() ? " since the build changed" : " since " + range);
    const bool alone = ChanceOfSplit(finding.seen.failures, finding.seen.decided,
                                     finding.runs_after) <= kMostLuckOfNights;
    // A trend repeats this sentence on later nights, when there have been more runs.
    text =
        state == FindingState::kFixed
            ? "Not seen in the first " + runs + ", against " + rate + " before." +
                  (alone ? "" : " The store's other tests have stopped showing it too.")
            : "Not seen in " + runs + ", which is too few to tell: it had shown in " + rate + ".";
    // A rare failure may have ended with any later commit.
    if (finding.seen.failures == finding.seen.decided) text += " " + finding.ended.ChangeWords();
  } else if (finding.last_build.parts.empty() || result.night.build.parts.empty()) {
    text = "The builds are not known, so this may be luck: it has shown in " + rate + ".";
  } else {
    text =
        "No tested file has changed, so it is probably still there: it has shown in " + rate + ".";
  }
  return text + FlakyWords(finding);
}

class TestHistory {
 public:
  TestHistory(const TestResult& result, const CommitLog& log, TestPast* past)
      : result_(result), now_(result.night), log_(log), past_(*past) {}

  FindingState AddSighting(const std::string& stem, const SeenFinding& seen) const {
    const bool open = past_.findings.contains(stem) && !past_.findings.at(stem).fixed;
    FindingPast& finding = past_.findings[stem];
    // A test that was green by its ticket is new as soon as the ticket no longer covers it.
    const bool turned_red = open && finding.accepted && seen.ticket.empty();
    const bool passed_before = !open || finding.runs_after > 0;
    if (!open) finding = FirstSighting(seen, finding);
    if (passed_before && (open || finding.runs_before > 0) && RepeatsTest(past_.whole.build))
      finding.flaky = true;
    std::erase_if(finding.faults, [&](const auto& fault) { return !seen.faults.contains(fault); });
    finding.seen.failures += seen.runs;
    finding.seen.decided += seen.runs + RunsWithout(stem, finding, result_) + finding.runs_after;
    finding.runs_after = 0;
    finding.ended = {};
    finding.last_build = now_.build;
    finding.accepted = !seen.ticket.empty();
    return open && !turned_red ? FindingState::kStillFailing : FindingState::kNew;
  }

  FindingState AddAbsence(const std::string& stem, FindingPast* finding) const {
    const size_t runs = RunsWithout(stem, *finding, result_);
    if (runs == 0) return FindingState::kNotJudged;
    const BuildRange range = RangeBetween(finding->last_build, now_.build, log_);
    if (range.Changed() || finding->fixed) {
      if (finding->runs_after == 0) finding->ended = range;
      finding->runs_after += runs;
    } else {
      finding->seen.decided += runs;
      finding->flaky = finding->flaky || RepeatsTest(finding->last_build);
    }
    return FindingState::kNotSeen;
  }

  void EndNight() const {
    if (now_.decided == 0) return;
    past_.latest = now_;
    past_.arguments = result_.arguments;
    past_.failed_since = {};
    if (result_.whole_runs.empty()) return;
    past_.whole = {now_.start, now_.build, 0, past_.whole.decided};
    past_.whole_faults.clear();
    for (const auto& [run, count] : result_.whole_runs) {
      past_.whole.decided += count;
      if (run.faults) past_.whole_faults.insert(run.faults->begin(), run.faults->end());
    }
  }

 private:
  bool RepeatsTest(const TestedBuild& build) const {
    return IsSameBuild(build, now_.build) && past_.arguments == result_.arguments;
  }

  /// `old` is empty, unless such a finding was fixed before.
  FindingPast FirstSighting(const SeenFinding& seen, const FindingPast& old) const {
    FindingPast finding = {.name = seen.name, .faults = seen.faults};
    finding.seen = {now_.start, now_.build};
    const TestNight& before = past_.failed_since;
    const bool had_faults =
        past_.whole_faults.empty() || std::ranges::includes(past_.whole_faults, seen.faults);
    if (!before.start.empty()) {
      finding.earlier =
          "The test had already failed on " + before.start +
          (before.build.Name().empty() ? "" : ", with build " + before.build.Title()) +
          ", perhaps in another way.";
    } else if (!had_faults) {
      finding.earlier = "The night before it lacked the faults that precede it.";
    } else {
      finding.runs_before = old.fixed ? old.runs_after : past_.whole.decided;
      finding.began = RangeBetween(past_.whole.build, now_.build, log_);
      if (old.fixed) finding.earlier = "It had also shown on " + old.seen.start + ".";
    }
    return finding;
  }

  const TestResult& result_;
  const TestNight& now_;
  const CommitLog& log_;
  TestPast& past_;
};

/// Gives tests of one target and one build the same number.
class StoreNumbers {
 public:
  size_t Of(const TestResult& result) {
    const auto target = [](const TestResult& one) {
      return one.arguments.substr(0, one.arguments.find(' '));
    };
    const auto same = std::ranges::find_if(stores_, [&](const TestResult* other) {
      return target(*other) == target(result) &&
             ChangedParts(other->night.build, result.night.build).empty();
    });
    if (same != stores_.end()) return same - stores_.begin();
    stores_.push_back(&result);
    return stores_.size() - 1;
  }

 private:
  std::vector<const TestResult*> stores_;
};

/// All tests of a store weigh in, because each is an independent trial of the same fix.
void DecideFixes(PastOfTests* past, std::vector<FindingNews>* all) {
  std::map<std::pair<size_t, std::string>, double> luck;
  std::set<std::pair<size_t, std::string>> shown;
  for (const FindingNews& news : *all) {
    const FindingPast& finding = past->at(news.test).findings.at(news.stem);
    luck.try_emplace({news.store, news.stem}, 1).first->second *=
        ChanceOfSplit(finding.seen.failures, finding.seen.decided, finding.runs_after);
    if (news.runs > 0) shown.emplace(news.store, news.stem);
  }
  for (FindingNews& news : *all) {
    FindingPast& finding = past->at(news.test).findings.at(news.stem);
    if (news.state != FindingState::kNotSeen || finding.runs_after == 0) continue;
    const std::pair key(news.store, news.stem);
    finding.fixed = !shown.contains(key) && luck.at(key) <= kMostLuckOfNights;
    if (finding.fixed) news.state = FindingState::kFixed;
  }
}

}  // namespace

const char* StateName(FindingState state) {
  constexpr std::array kNames = {"new", "fixed", "still failing", "not seen", "not judged"};
  return kNames.at(static_cast<size_t>(state));
}

double ChanceOfSplit(size_t failures, size_t first_runs, size_t other_runs) {
  double chance = 1;
  for (size_t i = 0; i < std::min(failures, first_runs); ++i) {
    chance *=
        static_cast<double>(first_runs - i) / static_cast<double>(first_runs + other_runs - i);
  }
  return chance;
}

std::vector<FindingNews> AddNight(const std::map<std::string, TestResult>& results,
                                  const CommitLog& log, PastOfTests* past) {
  std::vector<FindingNews> all;
  StoreNumbers stores;
  for (const auto& [test, result] : results) {
    TestPast& own = (*past)[test];
    const TestHistory history(result, log, &own);
    for (auto& [stem, finding] : own.findings) {
      if (result.findings.contains(stem)) continue;
      const FindingState state = history.AddAbsence(stem, &finding);
      if (!finding.fixed)
        all.push_back({test, stem, finding.name, state, "", "", stores.Of(result)});
    }
    for (const auto& [stem, seen] : result.findings) {
      all.push_back({test, stem, seen.name, history.AddSighting(stem, seen), "", "",
                     stores.Of(result), seen.runs, result.night.decided, seen.ticket});
    }
    history.EndNight();
  }
  DecideFixes(past, &all);
  for (FindingNews& news : all) {
    std::map<std::string, FindingPast>& findings = past->at(news.test).findings;
    const FindingPast& finding = findings.at(news.stem);
    news.since = finding.seen.start;
    news.history = OriginWords(finding);
    if (news.runs == 0) {
      news.history += "\n" + AbsenceWords(finding, news.state, results.at(news.test));
    } else if (finding.seen.failures > news.runs || finding.flaky) {
      news.history +=
          " It has shown in " + RateOfFinding(finding) + " so far." + FlakyWords(finding);
    }
    const size_t runs = finding.seen.decided + finding.runs_after;
    if (news.runs == 0 && runs > kRunsToForgetFailure * finding.seen.failures && !finding.fixed)
      findings.erase(news.stem);
  }
  return all;
}

std::string NightFinding::Title(bool compared) const {
  constexpr size_t kMostTests = 4;
  std::vector<std::string> named(tests.begin(), tests.begin() + std::min(tests.size(), kMostTests));
  if (tests.size() > kMostTests) named.push_back(CountOf(tests.size() - kMostTests, "more test"));
  std::vector<std::string> states;
  if (compared) states.emplace_back(StateName(news.state));
  if (!news.ticket.empty()) states.push_back("accepted by " + news.ticket);
  return news.name + (states.empty() ? "" : ": " + Join(states)) + " (" + Join(named) + ")";
}

std::vector<NightFinding> JoinNews(std::vector<FindingNews> news) {
  // A finding that one test had shown before is not new because another one shows it too.
  std::ranges::stable_sort(news, {}, [](const FindingNews& one) {
    return std::tuple(one.runs == 0, !one.ticket.empty(),
                      one.runs == 0 ? one.state : FindingState(), one.since);
  });
  std::map<std::tuple<size_t, std::string, std::string>, size_t> places;
  std::vector<NightFinding> findings;
  for (const FindingNews& one : news) {
    const auto shown = places.lower_bound({one.store, one.stem, ""});
    const bool joins = one.runs == 0 && shown != places.end() &&
                       std::get<0>(shown->first) == one.store &&
                       std::get<1>(shown->first) == one.stem;
    const size_t place =
        joins
            ? shown->second
            : places.try_emplace({one.store, one.stem, one.ticket}, findings.size()).first->second;
    if (place == findings.size()) findings.push_back({one});
    NightFinding& finding = findings[place];
    if (one.runs == 0 && finding.news.runs > 0) continue;
    if (finding.tests.size() == 1) finding.news.history.insert(0, "In " + finding.news.test + ": ");
    finding.tests.push_back(
        one.test + (one.runs == 0 ? "" : " " + Grouped(one.runs) + " of " + Grouped(one.decided)));
  }
  std::ranges::stable_sort(findings, {}, [](const NightFinding& one) {
    return std::tuple(one.news.runs == 0, !one.news.ticket.empty(), one.news.state);
  });
  return findings;
}

}  // namespace cleave
