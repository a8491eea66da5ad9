// See changes.h.
#include "harness/commands/suite/results/changes.h"

#include <algorithm>
#include <set>

#include "harness/base/format.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/history/verdict_words.h"
#include "harness/record/calm_failure.h"

namespace cleave {
namespace {

/// Whether enough runs have a verdict that a lack of failures means something.
bool IsClear(const TestDigest& test) {
  return test.decided() > 0 && (test.searched || test.decided() == test.runs.size());
}

/// The stem of each finding of the run, with its first anomaly. A run may also fail without any.
std::map<std::string, const SeenAnomaly*> FindingsOfRun(const TestDigest& test,
                                                        const NightRun& run) {
  std::map<std::string, const SeenAnomaly*> findings;
  if (test.StatusOf(run) < RunStatus::kVacuous) return findings;
  for (const bool accepted : {false, true}) {
    for (const SearchFinding& one : FindingsOfSearch({&run}, accepted)) {
      const SeenAnomaly& seen = *one.all[0].anomaly;
      findings.emplace(StemOfFinding(run, seen), &seen);
    }
  }
  if (findings.empty() && test.Fails(run)) findings.emplace(run.causes.at(0), nullptr);
  return findings;
}

SeenFinding FindingInRun(const TestDigest& test, const NightRun& run, const std::string& stem,
                         const SeenAnomaly* anomaly) {
  if (anomaly == nullptr) return {stem, 1, {}, run.ticket};
  const SeenAnomaly& speaker = SpeakerOf(run.first.anomalies, *anomaly);
  RunReach needs = NeedsOfFailure(run.first, speaker, test.test->arguments);
  // A search draws the load anew for each run.
  for (const std::string& word : run.explored.words) {
    if (word.starts_with("--") && word != "--workload") needs.Waive(word.substr(2));
  }
  return {speaker.kind, 1, std::move(needs), anomaly->ticket, speaker.count, speaker.count};
}

void AddToResult(const TestDigest& test, const NightRun& run, bool judged, TestResult* result) {
  const RunAttempt& attempt = run.first;
  WholeRun whole = {ReachOfRun(attempt, test.test->arguments)};
  for (const SeenAnomaly& seen : attempt.anomalies) {
    result->shown.insert(StemOfFinding(run, seen));
    whole.shows.insert(seen.kind);
    if (seen.needs.is_null() || NoFaultPreceded(seen.needs)) whole.shows_calmly.insert(seen.kind);
  }
  for (const auto& [stem, anomaly] : FindingsOfRun(test, run)) {
    whole.shows.insert(stem);
    whole.shows_calmly.insert(stem);
    const SeenFinding own = FindingInRun(test, run, stem, anomaly);
    const auto [place, fresh] = result->findings.try_emplace(stem, own);
    if (fresh) continue;
    SeenFinding& sum = place->second;
    ++sum.runs;
    sum.needs.KeepCommon(own.needs);
    sum.fewest_in_run = std::min(sum.fewest_in_run, own.fewest_in_run);
    sum.most_in_run = std::max(sum.most_in_run, own.most_in_run);
    if (own.ticket.empty()) sum.ticket.clear();
  }
  const bool unfinished = !attempt.judgement.left_out || attempt.judgement.left_out->cut_short ||
                          !attempt.error.empty() || attempt.other_verdict;
  const bool decided = run.status != RunStatus::kError && run.status != RunStatus::kUndecided;
  if (judged && decided && !(test.Fails(run) && unfinished)) ++result->whole_runs[whole];
}

/// A test's options, each with its values: "--rate 100".
std::set<std::string> OptionsOfTest(const NightTest& test) {
  std::set<std::string> options;
  for (size_t at = 0, end = 0; at < test.arguments.size(); at = end + 1) {
    end = std::min(test.arguments.find(" --", at), test.arguments.size());
    options.insert(test.arguments.substr(at, end - at));
  }
  return options;
}

/// "build: 3f2a1b9 → 9c0d1e2 (store.py)"; "" if nothing shows a change.
std::string DifferenceOfBuilds(const TestedBuild& before, const TestedBuild& now) {
  constexpr size_t kMostNamed = 5;
  std::vector<std::string> parts = ChangedParts(before, now);
  const bool renamed = !before.Name().empty() && !now.Name().empty() && before.Name() != now.Name();
  const std::string names = Format("{} → {}", before.Name(), now.Name());
  if (parts.empty()) {
    const bool committed = renamed && !before.commit.empty() && !now.commit.empty();
    if (!committed) return "";
    // A broken build has no files to compare.
    return Format("commit: {}{}", names,
                  now.parts.empty() ? "" : ", but no known file of the build");
  }
  if (const size_t all = parts.size(); all > kMostNamed) {
    parts.resize(kMostNamed);
    parts.push_back(Format("{} more", Grouped(all - kMostNamed)));
  }
  return Format("build: {}", renamed ? Format("{} ({})", names, Join(parts)) : Join(parts));
}

/// A test may fail anew only because its command or its store has changed.
std::string DifferencesOf(const TestDigest& before, const TestDigest& now,
                          const std::string& of_builds) {
  if (before.test == nullptr || now.test == nullptr) return "";
  std::vector<std::string> parts;
  const auto compare = [&](const char* what, const auto& values_of) {
    const std::set<std::string> old = values_of(before), fresh = values_of(now);
    if (old == fresh || old.empty() || fresh.empty()) return;
    std::vector<std::string> gone, added;
    std::ranges::set_difference(old, fresh, std::back_inserter(gone));
    std::ranges::set_difference(fresh, old, std::back_inserter(added));
    parts.push_back(Format("{}{} → {}", what, gone.empty() ? "none" : Join(gone, " "),
                           added.empty() ? "none" : Join(added, " ")));
  };
  compare("arguments: ", [](const TestDigest& test) { return OptionsOfTest(*test.test); });
  compare("store version: ", [](const TestDigest& test) {
    std::set<std::string> versions;
    for (const NightRun* run : test.runs) versions.insert(run->first.store_version);
    versions.erase("");
    return versions;
  });
  if (!of_builds.empty()) parts.push_back(of_builds);
  return Join(parts, "; ");
}

}  // namespace

std::string FailureWords(const TestDigest& test) {
  if (test.decided() == 0) return test.runs.empty() ? "not run" : "no verdict";
  std::set<std::string> causes;
  for (const NightRun* run : test.runs) {
    if (test.Fails(*run)) causes.insert(run->causes.at(0));
  }
  return Format("{} of {} failed{}", Grouped(test.failures()), Grouped(test.decided()),
                causes.empty() ? "" : ": " + Join({causes.begin(), causes.end()}));
}

static NightResults ResultsOfTests(const NightDigest& digest) {
  const Night& night = *digest.night;
  const bool partial = night.skipped > 0 || night.shards > 1 || night.tests.empty();
  NightResults results = {{}, night.commits, night.dismissed, partial};
  for (const TestDigest& test : digest.tests) {
    const bool judged = test.failures() > 0 || IsClear(test);
    TestResult& result = results.tests[test.test->name];
    result.night = {StartOf(*digest.night), test.Build(), test.failures(),
                    judged ? test.decided() : 0};
    result.started = night.started;
    result.arguments = test.test->arguments;
    for (const NightRun* run : test.runs) AddToResult(test, *run, judged, &result);
  }
  return results;
}

PastOfTests PastAfter(const Night& night) {
  PastOfTests past = night.past;
  AddNight(DigestNight(night).results, &past);
  return past;
}

void AddFindings(const Night* earlier, NightDigest* digest) {
  const NightResults& results = digest->results = ResultsOfTests(*digest);
  const PastOfTests before = earlier != nullptr ? PastAfter(*earlier) : PastOfTests();
  std::map<std::string, std::pair<TestDigest, TestDigest>> pairs;
  if (earlier != nullptr) {
    for (const TestDigest& test : DigestNight(*earlier).tests) {
      pairs[test.test->name].first = test;
    }
  }
  PastOfTests past = before;
  std::vector<FindingNews> all = AddNight(results, &past);
  digest->findings = JoinNews(all);
  if (earlier == nullptr) return;
  for (const TestDigest& test : digest->tests) pairs[test.test->name].second = test;
  std::ranges::stable_sort(all, {}, &FindingNews::state);
  for (const FindingNews& news : all) {
    const auto& [old, now] = pairs[news.test];
    const std::string builds = DifferenceOfBuilds(
        before.contains(news.test) ? before.at(news.test).latest.build : TestedBuild(),
        now.Build());
    digest->changes.push_back({StateName(news.state), news.test, FailureWords(old),
                               FailureWords(now), DifferencesOf(old, now, builds),
                               WithReplaced(news.history, '\n', ' '), news.name, news.stem});
  }
}

Occurrence ExampleOf(const NightFinding& finding, const NightDigest& digest) {
  Occurrence example;
  for (const TestDigest& test : digest.tests) {
    if (test.test->name != finding.news.test) continue;
    for (const NightRun* run : test.runs) {
      const std::map<std::string, const SeenAnomaly*> own = FindingsOfRun(test, *run);
      const auto seen = own.find(finding.news.stem);
      if (seen == own.end()) continue;
      const std::string& ticket = seen->second != nullptr ? seen->second->ticket : run->ticket;
      if (ticket.empty() != finding.news.ticket.empty()) continue;
      if (example.run == nullptr || run->explored.shrunk.contains("command"))
        example = {run, seen->second};
    }
  }
  return example;
}

}  // namespace cleave
