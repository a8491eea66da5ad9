// See digest.h.
#include "harness/commands/suite/results/digest.h"

#include <algorithm>
#include <array>
#include <set>
#include <tuple>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/commands/suite/results/changes.h"
#include "harness/commands/suite/results/refused_workload.h"
#include "harness/commands/suite/results/standstill.h"
#include "harness/history/verdict_words.h"
#include "reports/facts.h"

namespace cleave {
namespace {

bool IsTooRare(const TestDigest& test, const Night& night) {
  // The runs of other shards, and those that are still to come, may show the anomaly.
  const size_t final_runs = test.runs.size() + (night.out_of_budget ? test.not_run.size() : 0);
  if (final_runs < test.test->seeds.size()) return false;
  if (test.test->explore.budget > 0 && (night.shards > 1 || !test.not_run.empty())) return false;
  double shown = 0, missed = 0;
  for (const NightRun* run : test.runs) {
    shown += run->status == RunStatus::kPassed;
    missed += run->status == RunStatus::kMissed;
  }
  return shown == 0 || shown / (shown + missed) < test.test->at_least;
}

bool MissedAllFaults(const TestDigest& test) {
  const auto is_fault = [](const std::string& item) { return item.starts_with("fault="); };
  const bool wanted = std::ranges::any_of(test.test->explore.space, [&](const auto& item) {
    return is_fault(item.first) && item.second.empty();
  });
  const bool struck = std::ranges::any_of(test.runs, [&](const NightRun* run) {
    // A storm without an election is not covered, but it has held packets all the same.
    const bool felt = !run->explored.covered.empty() && CountAt(run->explored.pace, "faults") > 0;
    return felt || std::ranges::any_of(run->explored.covered, is_fault);
  });
  return wanted && !struck && test.decided() > 0 && test.failures() == 0;
}

std::vector<TestDigest> DigestTests(const Night& night) {
  std::map<std::pair<std::string_view, uint64_t>, const NightRun*> runs;
  for (const NightRun& run : night.runs) runs[{run.test, run.seed}] = &run;
  const auto seeds = SeedsOfShard(night);
  std::vector<TestDigest> tests;
  for (size_t i = 0; i < seeds.size(); ++i) {
    if (seeds[i].empty()) continue;
    TestDigest& test = tests.emplace_back();
    test.test = &night.tests[i];
    for (const uint64_t seed : seeds[i]) {
      const auto found = runs.find({test.test->name, seed});
      if (found == runs.end()) {
        test.not_run.push_back(seed);
      } else {
        test.runs.push_back(found->second);
      }
    }
    if (HuntIsOver(night, *test.test)) test.not_run.clear();
    test.too_rare = IsTooRare(test, night);
    // An entry of a suite must hold for the next seed, which draws other faults and selectors.
    if (!IsSearch(night)) {
      test.faults_of_ids = std::vector{test.test->fault};
      std::erase(*test.faults_of_ids, "");
    }
    const size_t begun = std::ranges::count_if(
        test.runs, [](const NightRun* run) { return RefusedChoiceOf(*run).empty(); });
    test.searched = test.test->explore.budget > 0 && 2 * test.decided() >= begun;
  }
  return tests;
}

RunGroup GroupOfFinding(const TestDigest& test, const SearchFinding& finding) {
  RunGroup group = {RunStatus::kFailed, finding.occurrences[0].anomaly->kind, "", {}, 0, finding};
  group.tests.push_back({test.test, finding.runs, {}, test.too_rare, false, test.faults_of_ids});
  group.runs = finding.runs.size();
  group.severity = finding.severity;
  // The first run stands for the others.
  std::ranges::stable_partition(group.tests[0].runs, [&finding](const NightRun* run) {
    return finding.ShrunkIn(*run) && run->explored.shrunk.contains("command");
  });
  return group;
}

std::vector<RunGroup> GroupRuns(const Night& night, const std::vector<TestDigest>& tests) {
  std::map<std::tuple<RunStatus, std::string, std::string>, size_t> places;
  std::vector<RunGroup> groups;
  for (const TestDigest& test : tests) {
    std::set<const NightRun*> grouped;
    if (test.test->explore.budget > 0) {
      for (const SearchFinding& finding : FindingsOfSearch(test.runs, false, test.faults_of_ids)) {
        groups.push_back(GroupOfFinding(test, finding));
        grouped.insert(finding.runs.begin(), finding.runs.end());
      }
    }
    for (const NightRun* run : test.runs) {
      const RunStatus status = test.StatusOf(*run);
      if (status == RunStatus::kPassed || status == RunStatus::kMissed) continue;
      if (status == RunStatus::kVacuous || grouped.contains(run)) continue;
      // Crashes differ by their message, and one accepted id has many names.
      const std::vector<SearchFinding> found = FindingsOfSearch({run});
      std::string cause = run->causes.at(0);
      if (!found.empty()) cause += " " + StemOfFinding(*run, *found[0].occurrences[0].anomaly);
      if (run->ticket.starts_with(Format("--known {}", kIdMark))) cause.clear();
      const bool broken = HasBrokenBuild(night, *run);
      if (broken) cause = "build";
      const auto [place, fresh] = places.try_emplace({status, cause, run->ticket}, groups.size());
      if (fresh) groups.push_back({status, broken ? cause : run->causes[0], run->ticket, {}, 0});
      RunGroup& group = groups[place->second];
      if (fresh || group.tests.back().test != test.test) {
        group.tests.push_back({test.test, {}, {}, test.too_rare, false, test.faults_of_ids});
      }
      group.tests.back().runs.push_back(run);
      group.broken_build = broken;
      ++group.runs;
      group.severity = std::min(group.severity, SeverityOf(run->causes[0]));
    }
  }
  std::stable_sort(groups.begin(), groups.end(), [](const RunGroup& a, const RunGroup& b) {
    return std::tie(a.status, b.severity, a.runs) > std::tie(b.status, a.severity, b.runs);
  });
  return groups;
}

std::string NightHeadline(const NightDigest& digest) {
  constexpr std::pair<RunStatus, const char*> kPhrases[] = {
      {RunStatus::kFailed, " failed"},
      {RunStatus::kError, " ended with an error of the environment"},
      {RunStatus::kUndecided, " stayed undecided"},
      {RunStatus::kPassed, " passed"},
      {RunStatus::kVacuous, " tested too little"},
      {RunStatus::kKnown, " showed a known failure"},
      {RunStatus::kMissed, " missed an expected anomaly"},
      {RunStatus::kOtherVersion, " had a version without the expected anomaly"}};
  std::vector<std::string> parts;
  const auto add = [&parts](size_t count, const char* phrase) {
    if (count > 0)
      parts.push_back((parts.empty() ? CountOf(count, "run") : Grouped(count)) + phrase);
  };
  if (digest.night->tests.empty()) return "The suite has not started.";
  for (const auto& [status, phrase] : kPhrases) {
    size_t broken = 0;
    for (const RunGroup& group : digest.groups)
      broken += group.status == status && group.broken_build ? group.runs : 0;
    add(broken, " could not start with this build");
    add(digest.Count(status) - broken, phrase);
  }
  const bool whole = digest.night->problems.empty();
  add(digest.not_run,
      whole && digest.night->out_of_budget ? " did not fit into the budget" : " did not finish");
  if (parts.empty()) return "This shard has no runs.";
  return (whole && !digest.incomplete ? "" : "Incomplete: ") + Join(parts) + "." +
         (digest.faultless ? " No fault took effect, so the search is vacuous." : "") +
         digest.gaps.headline;
}

std::vector<SearchFinding> FindingsOfGroup(const RunGroup& group, const TestDigest& test) {
  return group.finding.runs.empty() ? FindingsOfSearch(test.runs, false, test.faults_of_ids)
                                    : std::vector{group.finding};
}

int NightExitCode(const NightDigest& digest) {
  if (digest.Count(RunStatus::kFailed) > 0) return 1;
  if (digest.Count(RunStatus::kError) > 0 || !digest.night->problems.empty()) return 255;
  const bool lacking = digest.incomplete || digest.faultless || digest.gaps.LacksRequired();
  return digest.Count(RunStatus::kUndecided) > 0 || lacking ? 2 : 0;
}

}  // namespace

RunStatus TestDigest::StatusOf(const NightRun& run) const {
  if (!RefusedChoiceOf(run).empty()) {
    return decided() > 0 ? RunStatus::kVacuous : RunStatus::kError;
  }
  const bool vacuous = run.first.judgement.verdict == Verdict::kVacuous ||
                       (run.first.other_verdict == Verdict::kVacuous && !run.alone);
  // A store that stood still has served little, but that must not let its search pass.
  if (searched && run.status == RunStatus::kUndecided && vacuous && !OnlyStoodStill(run))
    return RunStatus::kVacuous;
  return run.status == RunStatus::kMissed && too_rare ? RunStatus::kFailed : run.status;
}

bool TestDigest::Fails(const NightRun& run) const {
  return StatusOf(run) == RunStatus::kFailed || run.status == RunStatus::kKnown;
}

size_t TestDigest::failures() const {
  return std::count_if(runs.begin(), runs.end(), [this](const auto* run) { return Fails(*run); });
}

size_t TestDigest::decided() const {
  return std::count_if(runs.begin(), runs.end(), [](const NightRun* run) {
    return run->status != RunStatus::kError && run->status != RunStatus::kUndecided;
  });
}

RunStatus TestDigest::worst() const {
  RunStatus worst = runs.empty() ? RunStatus::kUndecided : RunStatus::kPassed;
  for (const NightRun* run : runs) {
    if (StatusOf(*run) != RunStatus::kVacuous) worst = std::max(worst, StatusOf(*run));
  }
  return worst;
}

TestedBuild TestDigest::Build() const {
  TestedBuild build;
  for (const NightRun* run : runs) build.Add(run->first.build);
  if (test != nullptr && test->explore.budget > 0) build.parts.erase(kSettingsPart);
  return build;
}

std::string TestDigest::Command(const NightRun& run) const {
  const std::vector<std::string>& words = run.explored.words;
  return Format("{}{}{} --seed {}", test->command, words.empty() ? "" : " " + CommandLine(words),
                run.keeps_going ? " --keep-going" : "", run.seed);
}

std::vector<Occurrence> RunGroup::Shown(const NightRun& run) const {
  if (!finding.runs.empty()) return {finding.In(run)};
  std::vector<Occurrence> shown;
  for (const SearchFinding& one : FindingsOfSearch({&run})) shown.push_back(one.all[0]);
  return shown;
}

std::string RunGroup::Sentence(const NightRun& run) const {
  const std::vector<Occurrence> shown = Shown(run);
  // The run's sentence also says how its repetition went.
  return shown.empty() || run.alone ? run.sentence : SentenceOf(*shown[0].anomaly);
}

std::string RunGroup::Link(const NightRun& run) const {
  const std::vector<Occurrence> shown = Shown(run);
  return shown.empty() ? EvidencePath(run.first) : shown[0].Link();
}

std::vector<std::string> RunGroup::KnownIds(const TestDigest& test) const {
  std::vector<std::string> ids;
  for (const SearchFinding& one : FindingsOfGroup(*this, test)) {
    for (const std::string& id : one.ids) ids.push_back(kIdMark + id);
  }
  return ids;
}

std::string RunGroup::Covers(const Night& night, const TestDigest& test) const {
  if (status == RunStatus::kKnown) {
    const std::vector<std::string> stems = AcceptedBy(ticket, night.runs);
    if (stems.size() < 2)
      return stems.empty() ? "" : Format("This has accepted one anomaly: {}.", stems[0]);
    return Format("This has accepted {} different anomalies: {}.", Grouped(stems.size()),
                  Join(stems));
  }
  const std::vector<std::string> ids = KnownIds(test);
  if (ids.empty()) return "";
  const std::string others = ids.size() > 1 ? " The other ids cover the rest in the same way." : "";
  return FindingsOfGroup(*this, test)[0].covers + others;
}

const PublishedBug* RunGroup::Bug(const TestDigest& test) const {
  const std::vector<std::string> ids = KnownIds(test);
  for (const SeenAnomaly& seen : test.runs.front()->first.anomalies) {
    if (!ids.empty() && ids[0] == kIdMark + seen.bug.id) return &seen.bug;
  }
  return nullptr;
}

bool IsSearch(const Night& night) {
  return night.tests.size() == 1 && night.suite == "explore-" + night.tests[0].name;
}

std::string KnownText(const Night& night, const NightTest& test,
                      const std::vector<std::string>& ids) {
  if (IsSearch(night)) return Format("--known {}", Join(ids, ","));
  return R"({"test": )" + DumpJson(test.name) + R"(, "anomaly": )" + DumpJson(ids) +
         R"(, "ticket": "TICKET"})";
}

size_t NightDigest::Count(RunStatus status) const {
  return counts.contains(status) ? counts.at(status) : 0;
}

std::vector<TestedBuild> NightDigest::Builds() const {
  std::map<std::string, TestedBuild> by_name;
  for (const TestDigest& test : tests) {
    TestedBuild build = test.Build();
    if (!build.Name().empty()) by_name.try_emplace(build.Name(), std::move(build));
  }
  std::vector<TestedBuild> builds;
  builds.reserve(by_name.size());
  for (auto& [name, build] : by_name) builds.push_back(std::move(build));
  // The user's own store comes before those that only serve as controls.
  std::ranges::stable_partition(builds, [](const auto& build) { return !build.commit.empty(); });
  return builds;
}

std::string NightDigest::BuildWords() const {
  constexpr size_t kMostNamed = 3;
  std::vector<std::string> titles;
  for (const TestedBuild& build : Builds()) titles.push_back(build.Title());
  if (titles.size() < 2) return titles.empty() ? "" : Format("Build {}.", titles[0]);
  const size_t more = titles.size() - std::min(titles.size(), kMostNamed);
  titles.resize(titles.size() - more);
  return Format("Builds {}{}", Join(titles),
                more > 0 ? Format(" and {} more.", Grouped(more)) : ".");
}

Verdict NightDigest::verdict() const {
  return exit_code == 0 ? Verdict::kValid : exit_code == 1 ? Verdict::kInvalid : Verdict::kUnknown;
}

NightDigest DigestNight(const Night& night, const Night* earlier) {
  NightDigest digest;
  digest.night = &night;
  digest.tests = DigestTests(night);
  digest.groups = GroupRuns(night, digest.tests);
  for (const TestDigest& test : digest.tests) {
    for (const NightRun* run : test.runs) ++digest.counts[test.StatusOf(*run)];
    digest.faultless |= MissedAllFaults(test);
    digest.not_run += test.not_run.size();
    digest.incomplete |= night.out_of_budget ? test.runs.empty() : !test.not_run.empty();
  }
  digest.gaps = GapsOfNight(digest);
  digest.exit_code = NightExitCode(digest);
  digest.title = Format("Suite {}", night.suite);
  if (night.tests.size() == 1 && night.tests[0].explore.budget > 0)
    digest.title = Format("Exploration of {}", night.tests[0].name);
  if (night.shards > 1) {
    digest.title += Format(", shard {}/{}", night.shard, night.shards);
  }
  digest.headline = NightHeadline(digest);
  digest.promises = PromisesOfNight(night);
  const auto tries_promise = [&night](const NightTest& test) {
    return std::ranges::contains(night.promises, test.name, &TestedPromise::test);
  };
  if (!night.promises.empty() && std::ranges::all_of(night.tests, tries_promise)) {
    digest.title = Format("Promises of {}", night.suite);
    // A run may also fail or end early without breaking its promise.
    const auto decides = [](const PromiseResult& one) {
      return one.state != PromiseState::kNotTried || !one.promise->why_untried.empty();
    };
    const bool whole = std::ranges::all_of(digest.promises, decides) && night.problems.empty();
    digest.promises_tell_all = whole && earlier == nullptr;
    digest.headline = HeadlineOfPromises(digest.promises) +
                      (whole ? digest.gaps.headline : " " + digest.headline);
  }
  for (const RunGroup& group : digest.groups) {
    if (!IsSearch(night) || !digest.calm_failure.empty()) break;
    digest.calm_failure = CalmFailureWords(group.finding);
  }
  if (earlier != nullptr) digest.against = StartOf(*earlier);
  AddFindings(earlier, &digest);
  return digest;
}

std::string NotShrunkWords(const RunGroup& group) {
  const auto shrunk = [&group](const NightRun* run) { return group.ShrunkIn(*run); };
  if (group.finding.runs.empty() || std::ranges::any_of(group.finding.runs, shrunk)) return "";
  const std::string why = group.tests[0].test->explore.shrinks ? "had no time to" : "did not";
  const NightRun& run = *group.tests[0].runs[0];
  std::vector<std::string> words = {"cleave", "shrink", run.first.directory};
  if (run.first.anomalies.size() > 1) {
    words.insert(words.end(), {"--anomaly", WordForShrink(group.finding.In(run))});
  }
  return Format("The search {} shrink this finding. In the search's folder, run: {}", why,
                CommandLine(words));
}

bool HasBrokenBuild(const Night& night, const NightRun& run) {
  if (run.status != RunStatus::kError) return false;
  const auto past = night.past.find(run.test);
  return run.first.build_failed ||
         (run.first.never_started && past != night.past.end() &&
          !ChangedParts(past->second.latest.build, run.first.build).empty());
}

const char* HeadingOfGroup(const RunGroup& group) {
  if (group.broken_build) return "Broken builds";
  constexpr std::array kHeadings = {
      "Passed",    "Not in this version",       "Missed",  "Vacuous", "Known failures",
      "Undecided", "Errors of the environment", "Failures"};
  return kHeadings.at(static_cast<size_t>(group.status));
}

std::string StartOf(const Night& night) {
  std::string minute = night.started.substr(0, 16);
  std::replace(minute.begin(), minute.end(), 'T', ' ');
  return minute + " UTC";
}

}  // namespace cleave
