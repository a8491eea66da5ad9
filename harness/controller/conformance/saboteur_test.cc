// The laws of a run's end, on generated misbehaviours. See harness/verdict/README.md.
#include <gtest/gtest.h>

#include <list>

#include "harness/base/words.h"
#include "harness/controller/conformance/saboteur_cases_test.h"
#include "harness/controller/results/run_results.h"
#include "harness/history/checks.h"

namespace cleave {
namespace {

std::string WordsOfSabotage(const SabotagedTest& test) {
  constexpr const char* kWhat[] = {"refuses", "hangs", "drops",     "stops",          "forgets",
                                   "keeps",   "lags",  "followers", "ends-with-fault"};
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
  const bool loses = how.what != Sabotage::kRefuses && how.what != Sabotage::kHangs;
  return std::ranges::any_of(recovery.left_out, [&](const Unchecked& gap) {
    return gap.subject == "writes" ||
           (loses && gap.subject == "whether the last writes were kept") ||
           (gap.subject.starts_with("calls of") && HasWholeWord(gap.subject, how.function));
  });
}

/// The misbehaviours that the end of a run cannot see, and does not list.
bool IsBeyondTheEnd(const SabotagedTest& test, const Workload& workload, int64_t misdeeds) {
  const Sabotage& how = test.how;
  const bool late = how.when >= Sabotage::kAfterLastFault;
  const int narrowings =
      int{how.where != Sabotage::kAllNodes} + int{how.some_keys} + int{!how.function.empty()};
  // The last writes are a sample, which may send no request into a narrow scope.
  if (misdeeds == 0 && narrowings > 1) return true;
  // Such a run has no keys that are written only once, so later writes may hide the loss.
  if (how.what == Sabotage::kForgets && !late && OnlyConverges(test.model)) return true;
  // In a store that only converges, a delete may lose against the write before it.
  if (how.what == Sabotage::kDrops && how.function == "delete") return OnlyConverges(test.model);
  // Any one node may drain a queue, and nobody checks that a last element comes out only once.
  if (workload.interface == "queue")
    return how.function == "drain" ||
           (late && how.what == Sabotage::kDrops && how.function == "dequeue") ||
           (how.when == Sabotage::kAfterRestart && how.what == Sabotage::kForgets);
  return false;
}

void ExpectLawsOfEnd(const SabotagedRun& played) {
  const SabotagedTest& test = played.test();
  const RecordedRun run = played.Recorded();
  const Judgement judgement = Judge(run, JudgesOf(run, CheckOptions{}, {}));
  const std::string what = WordsOfSabotage(test) + " misdeeds " +
                           std::to_string(played.store().misdeeds()) + "\n" +
                           Summary(judgement, run.history, 1);
  EXPECT_EQ(run.test->error, "") << "ERROR " << what;
  if (!test.how.Lasts() || !played.store().begun()) {
    for (const CheckResult& result : judgement.results) {
      // In so short a run, the few calls of a rare function may all be refused.
      const bool refuses = test.how.what >= Sabotage::kFollowersRefuse;
      if (refuses && CheckNamed(result.checker).Has(CheckInfo::kCountsOnly)) continue;
      EXPECT_EQ(result.verdict, Verdict::kValid) << "ALARM " << what;
    }
    return;
  }
  if (!AdmitsGap(test.how, run.test->recovery) &&
      !IsBeyondTheEnd(test, played.workload(), played.store().misdeeds())) {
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
  const char* const only = std::getenv("CLEAVE_SABOTAGE");
  for (const SabotagedTest& test : tests) {
    if (only != nullptr && WordsOfSabotage(test).find(only) == std::string::npos) continue;
    asio::co_spawn(io, runs.emplace_back(store / std::to_string(runs.size()), test).Play(),
                   asio::detached);
  }
  io.run();
  for (const SabotagedRun& run : runs) ExpectLawsOfEnd(run);
  std::cout << runs.size() << " combinations\n";
}

TEST(SaboteurEndToEnd, TheLawsHoldForEveryPairOfValues) {
  const TemporaryDirectory files;
  PlaySabotages(SabotagedTests(files.path(), 1).CoveringAllPairs());
}

/// CLEAVE_SEED repeats a night, and CLEAVE_SABOTAGE plays only the tests that have these words.
TEST(SaboteurAtNight, TheLawsHoldForFurtherCombinations) {
  constexpr size_t kSideBySide = 400;
  const char *const seed = std::getenv("CLEAVE_SEED"), *const minutes =
                                                           std::getenv("CLEAVE_MINUTES");
  const auto end = std::chrono::steady_clock::now() +
                   std::chrono::minutes(minutes != nullptr ? std::stoi(minutes) : 20);
  const TemporaryDirectory files;
  uint64_t next = seed != nullptr ? std::stoull(seed) : std::time(nullptr);
  do {
    SCOPED_TRACE("CLEAVE_SEED=" + std::to_string(next));
    PlaySabotages(SabotagedTests(files.path(), next++).Sample(kSideBySide));
  } while (std::chrono::steady_clock::now() < end);
}

}  // namespace
}  // namespace cleave
