// See changes.h.
#include "harness/suite/results/changes.h"

#include <algorithm>
#include <set>

#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/history/verdict_words.h"
#include "harness/run/record/anomaly_context.h"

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
  if (!test.Fails(run)) return findings;
  for (const bool accepted : {false, true}) {
    for (const SearchFinding& one : FindingsOfSearch({&run}, accepted)) {
      const SeenAnomaly& seen = *one.all[0].anomaly;
      findings.emplace(StemOfFinding(run, seen), &seen);
    }
  }
  if (findings.empty()) findings.emplace(run.causes.at(0), nullptr);
  return findings;
}

void AddToResult(const TestDigest& test, const NightRun& run, TestResult* result) {
  const std::optional<Omissions>& left_out = run.first.left_out;
  WholeRun whole;
  if (left_out) whole.faults = left_out->struck;
  for (const SeenAnomaly& seen : run.first.anomalies) whole.shows.insert(seen.kind);
  for (const auto& [stem, anomaly] : FindingsOfRun(test, run)) {
    whole.shows.insert(stem);
    SeenFinding own = {stem, 1, {}, run.ticket};
    if (anomaly != nullptr) {
      const SeenAnomaly& speaker = SpeakerOf(run, *anomaly);
      own = {speaker.kind, 1, {}, anomaly->ticket};
      for (const std::string& fault : NamesOrNone(ContextOf(speaker.needs).faults))
        own.faults.insert(RequestedFault(fault).fault);
    }
    const auto [place, fresh] = result->findings.try_emplace(stem, own);
    if (fresh) continue;
    SeenFinding& sum = place->second;
    ++sum.runs;
    std::erase_if(sum.faults,
                  [&own](const std::string& fault) { return !own.faults.contains(fault); });
    if (own.ticket.empty()) sum.ticket.clear();
  }
  const bool cut = test.Fails(run) && (!left_out || left_out->cut_short);
  const bool decided = run.status != RunStatus::kError && run.status != RunStatus::kUndecided;
  if (decided && !cut && (IsClear(test) || test.failures() > 0)) ++result->whole_runs[whole];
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
  const std::string names = before.Name() + " → " + now.Name();
  if (parts.empty()) {
    const bool committed = renamed && !before.commit.empty() && !now.commit.empty();
    return committed ? "commit: " + names + ", but no file that the test is known to use" : "";
  }
  if (const size_t all = parts.size(); all > kMostNamed) {
    parts.resize(kMostNamed);
    parts.push_back(Grouped(all - kMostNamed) + " more");
  }
  return "build: " + (renamed ? names + " (" + Join(parts) + ")" : Join(parts));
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
    parts.push_back(what + (gone.empty() ? "none" : Join(gone, " ")) + " → " +
                    (added.empty() ? "none" : Join(added, " ")));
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
  return Grouped(test.failures()) + " of " + Grouped(test.decided()) + " failed" +
         (causes.empty() ? "" : ": " + Join({causes.begin(), causes.end()}));
}

std::map<std::string, TestResult> ResultsOfTests(const NightDigest& digest) {
  std::map<std::string, TestResult> results;
  for (const TestDigest& test : digest.tests) {
    const bool judged = test.failures() > 0 || IsClear(test);
    TestResult& result = results[test.test->name];
    result.night = {StartOf(*digest.night), test.Build(), test.failures(),
                    judged ? test.decided() : 0};
    result.arguments = test.test->arguments;
    for (const NightRun* run : test.runs) AddToResult(test, *run, &result);
  }
  return results;
}

PastOfTests PastAfter(const Night& night) {
  const std::map<std::string, TestResult> results = ResultsOfTests(DigestNight(night));
  PastOfTests past = night.past;
  AddNight(results, night.commits, &past);
  return past;
}

void AddFindings(const Night* earlier, NightDigest* digest) {
  std::map<std::string, TestResult> results = ResultsOfTests(*digest);
  const PastOfTests before = earlier != nullptr ? PastAfter(*earlier) : PastOfTests();
  std::map<std::string, std::pair<TestDigest, TestDigest>> pairs;
  if (earlier != nullptr) {
    for (const TestDigest& test : DigestNight(*earlier).tests) {
      pairs[test.test->name].first = test;
      results.try_emplace(test.test->name);
    }
  }
  PastOfTests past = before;
  std::vector<FindingNews> all = AddNight(results, digest->night->commits, &past);
  digest->findings = JoinNews(all);
  if (earlier == nullptr) return;
  for (const TestDigest& test : digest->tests) pairs[test.test->name].second = test;
  std::ranges::stable_sort(all, {}, &FindingNews::state);
  for (const FindingNews& news : all) {
    const auto& [old, now] = pairs.at(news.test);
    const std::string builds = DifferenceOfBuilds(
        before.contains(news.test) ? before.at(news.test).latest.build : TestedBuild(),
        results.at(news.test).night.build);
    digest->changes.push_back({StateName(news.state), news.test, FailureWords(old),
                               FailureWords(now), DifferencesOf(old, now, builds),
                               WithReplaced(news.history, '\n', ' '), news.name});
  }
}

Sighting ExampleOf(const NightFinding& finding, const NightDigest& digest) {
  Sighting example;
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
