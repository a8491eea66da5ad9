// The laws of a run's end, on generated misbehaviours. See harness/verdict/README.md.
#include <gtest/gtest.h>

#include <list>
#include <regex>

#include "harness/base/words.h"
#include "harness/controller/conformance/saboteur_cases_test.h"
#include "harness/history/checks.h"
#include "harness/history/reading/history_editor.h"
#include "reports/screen/summary.h"
#include "workloads/own/workload_file.h"

namespace cleave {
namespace {

std::string WordsOfSabotage(const SabotagedTest& test) {
  constexpr const char* kWhat[] = {"refuses", "hangs", "drops",     "stops",           "forgets",
                                   "keeps",   "lags",  "followers", "ends-with-fault", "throttles"};
  constexpr const char* kWhere[] = {"all-nodes", "one-node", "one-group"};
  constexpr const char* kWhen[] = {"from-start", "from-fault", "after-faults", "after-restart"};
  const Sabotage& how = test.how;
  return Join({test.workload.name, kWhat[how.what], kWhere[how.where],
               how.function.empty() ? "every-function" : how.function,
               how.some_keys ? "some-keys" : "every-key", kWhen[how.when], test.model,
               test.groups ? "groups" : "no-groups", "seed " + std::to_string(test.seed)},
              " ");
}

/// Whether the verdict says that it has not checked what the saboteur has broken.
bool AdmitsGap(const Sabotage& how, const Recovery& recovery) {
  const bool silent = how.what != Sabotage::kRefuses && how.what != Sabotage::kHangs;
  const bool late = how.when >= Sabotage::kAfterLastFault;
  // The main phase must find a function that has never worked.
  if (!silent && how.when == Sabotage::kFromStart && how.where == Sabotage::kAllNodes &&
      !how.some_keys)
    return false;
  return std::ranges::any_of(recovery.left_out, [&](const Unchecked& gap) {
    if (gap.subject == "writes") {
      // The final scans must still work, and find the rows that the main phase has lost.
      const bool loses_rows = silent && how.function != "alter";
      return how.function != "scan" && (late || (!how.function.empty() && !loses_rows));
    }
    return gap.subject.starts_with("calls of") && HasWholeWord(gap.subject, how.function);
  });
}

/// The misbehaviours that no client can tell from allowed behaviour. docs/reference/workloads.md
/// states each of these limits.
bool IsBeyondTheEnd(const SabotagedRun& played) {
  const SabotagedTest& test = played.test();
  const Sabotage& how = test.how;
  const std::string& type = played.workload().interface;
  // The clients of a migration find their stores by themselves, so their nodes are no replicas.
  if (type == "rows") return how.where == Sabotage::kOneNode;
  if (how.what == Sabotage::kDrops) {
    // The one model lets any write win against a delete. The other lets an element come out again,
    // and another node then removes it.
    if (test.model == kConvergent) return how.function == "delete";
    return test.model == kAtLeastOnce && how.function == "dequeue" &&
           how.where == Sabotage::kOneNode;
  }
  if (how.what != Sabotage::kForgets) return false;
  // Later writes have replaced all that was lost, and until then the model allows stale reads.
  if (OnlyConverges(test.model))
    return how.when == Sabotage::kFromFirstFault && played.store().misdeeds_after_faults() == 0;
  // Every answer was right: no rival asked for a lock before its holder released it, or the
  // elements came out through another node. Both stores are empty at the audit's restart.
  return (type == "lock" || type == "queue") && played.store().misdeeds() == 0;
}

/// Whether a check during the run could have found a violation.
bool StopsEarly(RecordedRun run) {
  if (run.workload && run.workload->HasOwnCheck()) return false;
  for (Position end = run.history.event_count(); end > 0; end = end * 3 / 4) {
    HistoryEditor(&run.history).CutAt(end);
    if (JudgePrefix(run, JudgesOf(run)).verdict == Verdict::kInvalid) return true;
  }
  return false;
}

void ExpectLawsOfEnd(const SabotagedRun& played) {
  const SabotagedTest& test = played.test();
  const RecordedRun run = played.Recorded();
  const Judgement judgement = Judge(run, JudgesOf(run, CheckOptions{}, {}));
  const std::string what = WordsOfSabotage(test) + " misdeeds " +
                           std::to_string(played.store().misdeeds()) + ", after the faults " +
                           std::to_string(played.store().misdeeds_after_faults()) + "\n" +
                           Summary(judgement, run.history, 1);
  EXPECT_EQ(run.test->error, "") << "ERROR " << what;
  if (judgement.verdict != Verdict::kInvalid) {
    EXPECT_FALSE(StopsEarly(run)) << "STOP " << what;
  }
  if (!test.how.Lasts() || !played.store().begun()) {
    for (const CheckResult& result : judgement.results) {
      // In so short a run, the few calls of a rare function may all be refused.
      const bool refuses = test.how.what >= Sabotage::kFollowersRefuse;
      if (refuses && CheckNamed(result.checker).Has(CheckInfo::kCountsOnly)) continue;
      EXPECT_EQ(result.verdict, Verdict::kValid) << "ALARM " << what;
    }
    return;
  }
  if (!AdmitsGap(test.how, run.test->recovery) && !IsBeyondTheEnd(played)) {
    EXPECT_NE(judgement.verdict, Verdict::kValid) << "PASS " << what;
  }
  if (ForbidsStaleReads({test.model}) || judgement.verdict != Verdict::kInvalid) return;
  const NameSet promises = PromisesOf(played.workload().checkers.front());
  for (const std::string strongest : {"linearizable", "strict-serializable"}) {
    if (!promises.contains(strongest)) continue;
    EXPECT_EQ(Judge(run, JudgesOf(run, CheckOptions{}, {strongest})).verdict, Verdict::kInvalid)
        << "MILDER " << what;
  }
}

/// Most of a run is waiting, so all go side by side.
void PlaySabotages(const std::vector<SabotagedTest>& tests) {
  const TemporaryDirectory store;
  asio::io_context io;
  std::list<SabotagedRun> runs;
  for (const SabotagedTest& test : tests) {
    asio::co_spawn(io, runs.emplace_back(store / std::to_string(runs.size()), test).Play(),
                   asio::detached);
  }
  io.run();
  const testing::TestResult& result =
      *testing::UnitTest::GetInstance()->current_test_info()->result();
  for (const SabotagedRun& run : runs) {
    const int failures = result.total_part_count();
    ExpectLawsOfEnd(run);
    if (result.total_part_count() == failures) continue;
    // The timing differs each time, so the run itself is the best evidence.
    const std::string kept = testing::TempDir() + "saboteur-" + std::to_string(run.test().seed);
    std::filesystem::remove_all(kept);
    std::filesystem::copy(run.path(), kept, std::filesystem::copy_options::recursive);
    std::cout << "The run is in " << kept << "\n";
  }
  std::cout << runs.size() << " combinations\n";
}

TEST(SaboteurEndToEnd, TheLawsHoldForEveryPairOfValues) {
  const TemporaryDirectory files;
  SabotagedTests all(files.path(), 1);
  std::vector<SabotagedTest> tests = all.CoveringAllPairs();
  // No pair of values covers these. Each of their workloads has its own way to read a write back.
  std::set<std::string> unseen = {"g2 drops one-node insert",
                                  "unique-ids drops one-node generate",
                                  "sql drops one-node sql",
                                  "lock drops one-node acquire",
                                  "queue drops one-node dequeue",
                                  "register-delete drops all-nodes delete",
                                  "lock refuses one-node release some-keys",
                                  "g2 throttles all-nodes",
                                  "sql throttles one-node"};
  const auto wanted = [&unseen](const SabotagedTest& test) {
    const std::string words = WordsOfSabotage(test);
    const bool may_pass = test.model == kConvergent || test.model == kAtLeastOnce;
    if (test.how.when != Sabotage::kAfterLastFault || may_pass) return false;
    // The rhythm must be that of the final reads: three nodes, or two threads of one.
    const int rhythm = test.how.where == Sabotage::kAllNodes ? 3 : 2;
    if (test.how.what == Sabotage::kThrottles && test.how.period != rhythm) return false;
    if (test.how.function == "delete" && test.model != kEventual) return false;
    return std::erase_if(unseen, [&](const auto& first) { return words.starts_with(first); }) > 0;
  };
  while (!unseen.empty())
    std::ranges::move(all.Sample(unseen.size(), wanted), std::back_inserter(tests));
  PlaySabotages(tests);
}

/// CLEAVE_SEED repeats a night, and CLEAVE_SABOTAGE is a pattern for the words of its tests.
TEST(SaboteurAtNight, TheLawsHoldForFurtherCombinations) {
  constexpr size_t kSideBySide = 400;
  const char *const seed = std::getenv("CLEAVE_SEED"), *const minutes =
                                                           std::getenv("CLEAVE_MINUTES");
  const auto end = std::chrono::steady_clock::now() +
                   std::chrono::minutes(minutes != nullptr ? std::stoi(minutes) : 20);
  const char* const only = std::getenv("CLEAVE_SABOTAGE");
  const std::regex pattern(only != nullptr ? only : "");
  const auto wanted = [&pattern](const SabotagedTest& test) {
    return std::regex_search(WordsOfSabotage(test), pattern);
  };
  const TemporaryDirectory files;
  uint64_t next = seed != nullptr ? std::stoull(seed) : std::time(nullptr);
  do {
    SCOPED_TRACE("CLEAVE_SEED=" + std::to_string(next));
    PlaySabotages(SabotagedTests(files.path(), next++).Sample(kSideBySide, wanted));
  } while (std::chrono::steady_clock::now() < end);
}

}  // namespace
}  // namespace cleave
