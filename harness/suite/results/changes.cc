// See changes.h.
#include "harness/suite/results/changes.h"

#include <algorithm>
#include <set>

#include "harness/base/words.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

/// With `all`, also the anomalies beside the first of each run.
std::set<std::string> FailureCauses(const TestDigest& test, bool all) {
  std::set<std::string> causes;
  for (const NightRun* run : test.runs) {
    if (!test.Fails(*run)) continue;
    causes.insert(run->causes.begin(), all ? run->causes.end() : run->causes.begin() + 1);
  }
  return causes;
}

/// Whether enough runs have a verdict that a lack of failures means something.
bool IsClear(const TestDigest& test) {
  return test.decided() > 0 && (test.searched || test.decided() == test.runs.size());
}

std::string_view ChangeOf(const TestDigest& before, const TestDigest& now, bool fixed) {
  if (now.failures() == 0) {
    if (before.failures() == 0) return "";
    if (!IsClear(now)) return "not judged";
    return fixed ? "fixed" : "not seen";
  }
  // One defect shows as different anomalies from run to run, so one old anomaly is enough. But a
  // test that was green by its tickets is new as soon as something else makes it red.
  const std::set<std::string> old = FailureCauses(before, true), causes = FailureCauses(now, true);
  const size_t shared =
      std::count_if(causes.begin(), causes.end(),
                    [&old](const std::string& cause) { return old.contains(cause); });
  const bool turned_red = now.worst() == RunStatus::kFailed && before.worst() != RunStatus::kFailed;
  return shared == 0 || (turned_red && shared < causes.size()) ? "new" : "still failing";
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

/// Says which builds pass and fail. `past` does not have `tonight` yet.
std::string HistoryOf(std::string_view change, const TestPast& past, const TestNight& tonight) {
  if (change == "not judged") return "";
  if (change == "fixed") {
    return "It passes with " + tonight.Words() + ". It had failed since " + past.broke.Words() +
           ".";
  }
  TestPast whole = past;
  whole.Add(tonight);
  const TestNight& sum = whole.unfixed.failures > 0 ? whole.unfixed : past.unfixed;
  const std::string rate = Grouped(sum.failures) + " of " + CountOf(sum.decided, "run") +
                           " have failed, the first on " + sum.start + ".";
  if (change == "not seen") {
    if (past.HasSameBuild(tonight)) return "The build is the same, so it is not fixed: " + rate;
    const bool known = !ChangedParts(past.same_build.build, tonight.build).empty();
    return (known ? "This may be luck: " : "The builds are not known, so this may be luck: ") +
           rate;
  }
  const bool always = tonight.failures == tonight.decided && tonight.decided > 1;
  if (whole.flaky && !always) return "It is flaky, so the results point to no build: " + rate;
  return (whole.flaky ? "It was flaky before. " : "") +
         ("It has failed since " + whole.broke.Words()) + "." +
         (whole.passed.start.empty() ? "" : " It last passed with " + whole.passed.Words() + ".");
}

}  // namespace

std::string FailureWords(const TestDigest& test) {
  if (test.decided() == 0) return test.runs.empty() ? "not run" : "no verdict";
  const std::set<std::string> causes = FailureCauses(test, false);
  return Grouped(test.failures()) + " of " + Grouped(test.decided()) + " failed" +
         (causes.empty() ? "" : ": " + Join({causes.begin(), causes.end()}));
}

TestNight ResultOfTest(const TestDigest& test, const Night& night) {
  const bool judged = test.failures() > 0 || IsClear(test);
  return {StartOf(night), test.Build(), test.failures(), judged ? test.decided() : 0};
}

std::map<std::string, TestPast> PastAfter(const Night& night) {
  std::map<std::string, TestPast> past;
  for (const TestDigest& test : DigestNight(night).tests) {
    const std::string& name = test.test->name;
    if (night.past.contains(name)) past[name] = night.past.at(name);
    past[name].Add(ResultOfTest(test, night));
  }
  return past;
}

std::vector<TestChange> ChangesSince(const Night& earlier, const NightDigest& digest) {
  std::map<std::string, std::pair<TestDigest, TestDigest>> pairs;
  for (const TestDigest& test : DigestNight(earlier).tests) pairs[test.test->name].first = test;
  for (const TestDigest& test : digest.tests) pairs[test.test->name].second = test;
  std::map<std::string, TestPast> past = PastAfter(earlier);
  std::vector<TestChange> changes;
  for (const auto& [name, pair] : pairs) {
    const auto& [before, now] = pair;
    const TestNight tonight = ResultOfTest(now, *digest.night);
    const std::string_view change = ChangeOf(before, now, past[name].IsFixedBy(tonight));
    if (change.empty()) continue;
    const std::string builds = DifferenceOfBuilds(past[name].same_build.build, tonight.build);
    changes.push_back({std::string(change), name, FailureWords(before), FailureWords(now),
                       DifferencesOf(before, now, builds), HistoryOf(change, past[name], tonight)});
  }
  const std::vector<std::string> order = {"new", "fixed", "still failing", "not seen"};
  std::ranges::stable_sort(changes, {}, [&order](const TestChange& test) {
    return std::ranges::find(order, test.change) - order.begin();
  });
  return changes;
}

}  // namespace cleave
