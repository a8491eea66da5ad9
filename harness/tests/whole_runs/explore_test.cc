// Tests which runs a search chooses.
#include <gmock/gmock.h>

#include "harness/base/words.h"
#include "harness/commands/cli/suites/suite_rows.h"
#include "harness/commands/cli/test_arguments.h"
#include "harness/commands/explore/explorer.h"
#include "harness/commands/explore/kinds.h"
#include "harness/commands/explore/memory.h"
#include "harness/commands/explore/observe.h"
#include "harness/commands/suite/night_directory.h"
#include "harness/commands/suite/run_files.h"
#include "harness/record/crash_words.h"
#include "harness/tests/program_test.h"
#include "harness/tests/whole_runs/exploring_test.h"

namespace cleave {
namespace {

using testing::HasSubstr;
using testing::Not;

TEST_F(Exploring, SeventyRunsTryEverySequenceAndTheBroadWorkloads) {
  const std::string words = Trials("raft", 70);
  for (const FaultSequence& sequence : FaultSequences()) {
    if (sequence.leaderless || sequence.name == kLateRequestsKind) continue;  // for log-txn
    if (sequence.on != FaultSequence::kAllNodes) continue;
    const auto is_action = [](const Json& step) {
      return step.value("start", "") == "action" || step.value("start", "") == "membership";
    };
    if (std::ranges::any_of(sequence.steps, is_action)) continue;  // raft has none
    EXPECT_THAT(words, HasSubstr(sequence.name));
  }
  for (const char* text : {"d append", "d set", "d register", "--nodes 3", "--nodes 5",
                           "--datagrams", "--nemesis-overlap"}) {
    EXPECT_THAT(words, HasSubstr(text));
  }
}

TEST_F(Exploring, TheCheapestSequencesComeFirstAndNoneRunsTwiceBeforeAllHaveRun) {
  const auto search = Search("etcd");
  std::vector<std::string> sequences;
  for (uint64_t seed = 0; search->Surveys(); ++seed) {
    ASSERT_LT(seed, 90U);
    const ExploredRun run = search->Next(seed, 1000).value();
    for (const std::string& choice : run.chosen) {
      if (!choice.starts_with("sequence=")) continue;
      EXPECT_THAT(sequences, Not(testing::Contains(choice)));
      EXPECT_THAT(Join(run.words, " "), Not(HasSubstr("--workload api")));
      sequences.push_back(choice);
    }
  }
  ASSERT_GE(sequences.size(), 30U);
  sequences.resize(3);
  EXPECT_EQ(Join(sequences, " "), "sequence=blackout sequence=crash-all sequence=isolate-leader");
}

TEST_F(Exploring, ASingleNodeHasItsTransactionsTornUnlessPowerLossIsAvoided) {
  EXPECT_THAT(Trials("redis-sentinel", 20),
              testing::ContainsRegex("append --sequences torn-writes [^\n]*--nodes 1\n"));
  avoid_ = {"power-loss"};
  EXPECT_THAT(Trials("redis-sentinel", 20), Not(HasSubstr("torn-writes")));
}

TEST_F(Exploring, AnApplicationGetsTheTurnsOfItsRolesForEachWorkloadAndNoFaultWithoutARole) {
  top_.Write("shop.json", R"({"name": "shop", "serves": "app",
    "ports": {"port": 1},
    "roles": {"db": {"target": "postgres"}, "app": {"nodes": 2, "start": ["true"]}},
    "client": {"set": {"add": {"url": "http://{ip}:{port}/{value}"},
                       "read": {"url": "http://{ip}:{port}/"}},
               "counter": {"add": {"url": "http://{ip}:{port}/{value}"},
                           "read": {"url": "http://{ip}:{port}/"}}}})");
  const std::string words = Trials(top_ / "shop.json", 60);
  const std::vector<std::string> runs = Alternatives(words, '\n');
  for (const char* text : {"crash-instance", "crash-store", "cut-link", "power-loss"}) {
    EXPECT_THAT(runs[0], HasSubstr(text));
    EXPECT_THAT(runs[1], HasSubstr(text));
  }
  EXPECT_THAT(runs[0] + runs[1], HasSubstr("--workload set"));
  EXPECT_THAT(runs[0] + runs[1], HasSubstr("--workload counter"));
  for (const char* text : {"clock-of-role", "pause-store", ":app:one", ":db:one", "storm:strikes"})
    EXPECT_THAT(words, HasSubstr(text));
  for (const char* text : {"blackout", "--nodes", ":majority", ":leader", "storm:leaders"})
    EXPECT_THAT(words, Not(HasSubstr(text)));
  EXPECT_THAT(Trials("raft", 30), Not(HasSubstr("crash-instance")));
}

TEST_F(Exploring, ABareFileBeginsWithRegistersAndDropsOnlyTheRefusedSizeOfValues) {
  top_.Write("kv.json", kFileOfInit);
  const auto search = Search(top_ / "kv.json");
  std::map<std::string, int> sizes;
  for (uint64_t seed = 0; seed < 90; ++seed) {
    NightRun run;
    run.explored = search->Next(seed, 1000).value();
    const std::string size = ValueChosen(run.explored, "value-size=");
    ++sizes[size];
    EXPECT_TRUE(seed >= 8 || ValueChosen(run.explored, "workload=") == "register") << seed;
    run.first.seconds = 10;
    run.first.judgement.effort = RunEffort{.writes = size == "70000" ? 0U : 1U};
    search->Learn(&run);
  }
  EXPECT_EQ(sizes["70000"], 1);
  EXPECT_GT(sizes["5000"], 1);
}

TEST_F(Exploring, WhatLeadsToAFindingIsDrawnLessOften) {
  const int appends = Draws("raft --nemesis none", 60, "workload=append", "invalid", "valid");
  EXPECT_THAT(appends, testing::AllOf(testing::Ge(1), testing::Le(4)));  // 12 by its weight
}

TEST_F(Exploring, RareVariantsStayRareAlthoughTheUsualRunsFail) {
  const int rare = Draws("redis-sentinel --nemesis none", 57,
                         "rare-variant=--value-size 20000 --rate 100", "valid", "invalid");
  EXPECT_THAT(rare, testing::AllOf(testing::Ge(1), testing::Le(4)));  // 3 by its weight
}

TEST_F(Exploring, AFailureThatDidNotRepeatIsFollowedBySimilarRuns) {
  const auto search = Search("raft");
  NightRun run;
  run.explored = search->Next(1, 1000).value();
  run.explored.shrunk = {{"status", "not-reproduced"}};
  search->LearnFromShrinking(run);
  for (uint64_t seed = 2; seed < 5; ++seed) {
    EXPECT_EQ(search->Next(seed, 1000).value().words, run.explored.words);
  }
  EXPECT_NE(search->Next(5, 1000).value().words, run.explored.words);
}

TEST_F(Exploring, MostRunsSkipTheRequestsOfAKnownBugUntilTheReleaseProvesFixed) {
  KnownBug& bug = setup_.bugs.emplace_back();
  bug.versions.ranges = {"<7.2"};
  bug.skip = {"xsetid"};
  const auto search = Search("redis-sentinel --workload api");
  const auto skipping = [&search] {
    int runs = 0;
    for (uint64_t seed = 0; seed < 30; ++seed)
      runs +=
          static_cast<int>(std::ranges::count(search->Next(seed, 1000).value().words, "xsetid"));
    return runs;
  };
  EXPECT_THAT(skipping(), testing::AllOf(testing::Gt(15), testing::Lt(30)));
  NightRun run;
  run.first.store_version = "7.2.0";
  search->Learn(&run);
  EXPECT_EQ(skipping(), 0);
}

TEST_F(Exploring, GivenOptionsStayFixed) {
  const std::string words =
      Trials("raft --nodes=3 --rate 50 --nemesis pause --time-limit 9s --datagrams", 12);
  EXPECT_THAT(words, HasSubstr("long-pause"));
  for (const char* text :
       {"--nodes", "--rate", "--nemesis ", "--time-limit", "--rounds", "--datagrams", "crash"}) {
    EXPECT_THAT(words, Not(HasSubstr(text)));
  }
}

TEST_F(Exploring, WithoutFaultsTheRateIsHighAndKeysAreContended) {
  const std::string words = Trials("raft --nemesis none --workload append", 20);
  EXPECT_THAT(words, HasSubstr("--rate 3000"));
  EXPECT_THAT(words, HasSubstr("--key-count 3"));
  EXPECT_THAT(words, Not(testing::ContainsRegex("--rate (30|100) |--nemesis")));
}

TEST_F(Exploring, ItStaysWithinWhatTheStoreMustSurviveAndTheMachineCanDo) {
  avoid_ = {"clock", "kill:all", "lock", "lock-fenced"};
  setup_.survives = {"replace"};
  setup_.impossible["hold"] = "no packet sockets";
  const std::string words = Trials("etcd", 150);
  EXPECT_THAT(words, HasSubstr("--nemesis replace:"));
  for (const char* text : {"lock", "kill:all", "power-loss:all", "crash-all", "blackout", "hold",
                           "damage", "lies", "strict", "undetected", "overlap any", ",replace"}) {
    EXPECT_THAT(words, Not(HasSubstr(text)));
  }
}

TEST_F(Exploring, ItChangesMembersButNotBesideAnotherRemoval) {
  const std::string words = Trials("etcd", 90);
  EXPECT_THAT(words, HasSubstr("lone-leader-removes"));
  EXPECT_THAT(words,
              Not(testing::ContainsRegex("membership[^ ]*remove-m|remove-m[^ ]*membership")));
}

TEST_F(Exploring, ThresholdsCombineAndTheLoadAndASingleNodeHaveTheirTurn) {
  setup_.survives = {"replace"};
  avoid_ = {"membership"};  // Its sequences would need further runs.
  const std::string words = Trials("etcd --set compaction-batch=7", 150);
  EXPECT_THAT(words.substr(0, words.find('\n')), HasSubstr("--set "));
  for (const char* text :
       {"count=20 --set catchup", "count=20 --set compact-", "count=500 --set ",
        "--ballast 10000", "--burst 10000", "--rate 3\n|--rate 3 ", "--nodes 1"}) {
    EXPECT_THAT(words, testing::ContainsRegex(text));
  }
  EXPECT_THAT(words, Not(testing::ContainsRegex("compaction-batch|default")));
  for (const std::string& line : Alternatives(words, '\n')) {
    EXPECT_FALSE(line.ends_with("--nodes 1") && line.contains("replace")) << line;
  }
  avoid_ = {"kill:all"};
  EXPECT_THAT(Trials("etcd --rate 50 --small-thresholds", 30),
              Not(testing::ContainsRegex("--nodes 1|--burst|--ballast|--set")));
}

TEST_F(Exploring, AStoreWithAFixedNumberOfNodesMayAlsoRunOnOne) {
  const std::string words = Trials("zookeeper", 30);
  EXPECT_THAT(words, HasSubstr("--nodes 1"));
  EXPECT_THAT(words, Not(testing::ContainsRegex("--nodes [245]")));
}

TEST_F(Exploring, ASingleNodeSoonGetsAWorkloadWithAModel) {
  EXPECT_THAT(Trials("redis-sentinel", 24),
              testing::ContainsRegex("--workload (append|set) [^\n]*--nodes 1\n"));
}

TEST_F(Exploring, NoSequenceWaitsForTheAnswersOfAnOnlyNodeThatIsCutOff) {
  const std::string words = Trials("raft --nodes 1", 200);
  EXPECT_THAT(words, HasSubstr("client-cut"));
  EXPECT_THAT(words, Not(testing::ContainsRegex("--sequences [^\n]*client-cut")));
}

TEST_F(Exploring, EveryKindOfRunHasAShortAndCheapTurnFirst) {
  const auto search = Search("etcd");
  std::set<std::string> kinds;
  uint64_t seed = 0;
  for (const std::string& kind : PreferencesOfSearch().kinds) {
    if (kind == kLargeValuesKind) continue;  // Only a table of requests gets it.
    if (kind == kAimedWritesKind || kind == kLateRequestsKind) continue;  // for other stores
    const ExploredRun run = search->Next(++seed, 1000).value();
    EXPECT_EQ(ValueChosen(run, "order="), kind);
    kinds.insert("order=" + kind);
    const std::string words = Join(run.words, " ");
    EXPECT_THAT(words, Not(testing::ContainsRegex("--(nodes [45]|burst|ballast|rate 3000)")));
    if (kind == kLastReplicaKind) continue;  // It is long, and so comes last.
    if (kind == kWrittenKind || RunKindNamed(kind).SendsOwnRequests()) continue;  // by --rounds
    const int64_t seconds = kind == kStrikesKind ? 20 : 15;
    EXPECT_LE(ParseTestWords(run.words).options().time_limit, seconds * kSecond) << words;
  }
  for (const auto& [item, why_not] : search->Describe().space) {
    EXPECT_TRUE(!item.starts_with("order=") || kinds.contains(item)) << item;
  }
}

TEST_F(Exploring, ASlowDiskStretchesSomeAdminOperations) {
  EXPECT_THAT(Trials("hashicorp-raft", 150), testing::ContainsRegex("snapshot[^ ]*,disk-slow:all"));
}

TEST_F(Exploring, HalfOfTheStormsOfStrikesAndSomeOtherRunsHaveStallsAtLogLines) {
  avoid_ = {"storm:leaders", "storm:snapshots"};
  int storms = 0, stalled_storms = 0, others = 0;
  for (const std::string& run : Alternatives(Trials("hashicorp-raft", 50), '\n')) {
    const bool storm = run.contains("storm:strikes");
    storms += storm;
    (storm ? stalled_storms : others) += run.contains(",stall-point:log");
  }
  EXPECT_NEAR(2 * stalled_storms, storms, 2);
  EXPECT_GE(stalled_storms, 2);
  EXPECT_GE(others, 1);
  avoid_ = {"stall-point:log"};
  EXPECT_THAT(Trials("hashicorp-raft", 10), Not(HasSubstr("stall-point:log")));
}

TEST_F(Exploring, ASingleNodeDoesNotWaitForTheFailoversOfACluster) {
  top_.Write("memory.json", R"({"version": 1, "runs": 4, "overhead": 1, "failover": 9, "tries": {},
                                "fruitful": {}, "seen": [], "findings": {}})");
  EXPECT_THAT(Trials("etcd", 10), testing::AllOf(HasSubstr("--nodes 1"),
              Not(testing::ContainsRegex("interval [0-9]{5,}ms [^\n]*--nodes 1"))));
}

TEST_F(Exploring, AWorkloadThatKeepsFailingAlsoLosesTheRunsThatItSuits) {
  for (const char* workload : {"workload=mvcc", "workload=api"}) {
    const int usual = Draws("etcd --nemesis none", 40, workload, "valid", "valid");
    std::filesystem::remove(top_ / "memory.json");
    EXPECT_LT(Draws("etcd --nemesis none", 40, workload, "invalid", "valid"), usual) << workload;
  }
}

TEST_F(Exploring, AStoreWhoseDefaultsLoseDataRunsOnlyWithItsVariants) {
  for (const std::string& run : Alternatives(Trials("redis-sentinel", 20), '\n')) {
    EXPECT_THAT(run, testing::ContainsRegex("--appendfsync always .*--nodes 1$|"
                                            "--nodes 3 .*--appendfsync always --wait 2"));
  }
  EXPECT_THAT(Trials("redis-sentinel --nodes 3 --appendfsync no", 1),
              testing::AllOf(HasSubstr("--wait 2"), Not(HasSubstr("always"))));
  setup_.survives = {"defaults"};
  EXPECT_THAT(Trials("redis-sentinel --nodes 3", 4), testing::ContainsRegex("[^2] --time-limit"));
}

TEST_F(Exploring, RandomRequestsGetTheirShareUnlessTheyAreAvoided) {
  const std::vector<std::string> runs = Alternatives(Trials("redis-sentinel", 60), '\n');
  const auto count = [&runs](const char* text) {
    return std::ranges::count_if(runs, [text](const std::string& run) {
      return run.contains(text);
    });
  };
  EXPECT_GE(count("--workload api"), 10);
  EXPECT_GE(count("--beside api"), 2);
  EXPECT_THAT(Trials("redis-sentinel --workload set", 20), Not(HasSubstr("api")));
  avoid_ = {"api"};
  EXPECT_THAT(Trials("redis-sentinel", 20), Not(HasSubstr("api")));
}

TEST_F(Exploring, TheLastRequestOfAShrunkScriptIsOftenSkipped) {
  const auto search = Search("redis-sentinel --workload api");
  NightRun run;
  run.explored.shrunk = ParseJson(R"({"to-skip": ["xclaim"]})");
  search->LearnFromShrinking(run);
  size_t skipped = 0;
  for (uint64_t seed = 0; seed < 20; ++seed)
    skipped += std::ranges::count(search->Next(seed, 1000).value().words, "xclaim");
  EXPECT_THAT(skipped, testing::AllOf(testing::Gt(8U), testing::Lt(20U)));
}

TEST_F(Exploring, RareVariantsHaveTheirTurnUnlessAnOptionIsFixed) {
  const std::string words = Trials("etcd", 65);
  for (const char* text : {"--nemesis replace ", "--value-size 20000 --rate 100", "--serializable"})
    EXPECT_THAT(words, HasSubstr(text));
  EXPECT_THAT(Trials("etcd --rate 50 --workload set --nemesis kill", 30),
              Not(testing::ContainsRegex("replace|--value-size|--serializable")));
}

TEST_F(Exploring, AfterAFindingNoRunStopsAtItsFirstAnomaly) {
  const auto search = Search("raft");
  NightRun run;
  run.explored = search->Next(1, 1000).value();
  EXPECT_THAT(run.explored.words, Not(testing::Contains("--keep-going")));
  run.first.judgement = {Verdict::kInvalid};
  search->Learn(&run);
  EXPECT_THAT(search->Next(2, 1000).value().words, testing::Contains("--keep-going"));
}

TEST_F(Exploring, AStoreThatAnswersSlowlyGetsLongerTimeouts) {
  const auto search = Search("raft");
  size_t brief = 0;
  for (uint64_t seed = 0; seed < 12; ++seed) {
    NightRun run;
    run.explored = search->Next(seed, 1000).value();
    brief += seed > 1 && Join(run.explored.words, " ").contains("timeout 500ms");
    run.first.seconds = 60;
    run.first.p50 = 200;
    search->Learn(&run);
  }
  EXPECT_LE(brief, 1U);
}

TEST_F(Exploring, EachVariantHasThePaceOfItsOwnFailovers) {
  const auto search = Search("etcd --workload set --nodes 3 --nemesis kill");
  for (uint64_t seed = 0; seed < 30; ++seed) {
    NightRun run;
    run.explored = search->Next(seed, 1000).value();
    const bool slow = std::ranges::contains(run.explored.chosen, "variant=none");
    std::vector<std::string> words = run.explored.words;
    words.emplace_back("etcd");
    // The longest rhythm of the fast variants is shorter than the shortest one of the slow.
    if (seed >= 15) {
      EXPECT_EQ(PlanOfRow(words).options.nemesis_interval > 20 * kSecond, slow) << Join(words, " ");
    }
    run.first.judgement = {Verdict::kValid};
    run.explored.failover = slow ? 30 : 0.3;
    search->Learn(&run);
  }
}

TEST_F(Exploring, RequestsHaveOneClientForEachNode) {
  for (const auto& [words, clients] : {std::pair{"redis-sentinel --nodes 3", "--concurrency 3"},
                                       {"redis-sentinel --nodes 1", "--concurrency 2"},
                                       {"etcd --nodes 5", "--concurrency 5"}}) {
    EXPECT_THAT(Trials(std::string(words) + " --workload api", 1), HasSubstr(clients)) << words;
  }
  EXPECT_THAT(Trials("etcd --workload api --concurrency 7", 1), Not(HasSubstr("--concurrency")));
}

TEST_F(Exploring, AMemoryWithoutThePaceOfVariantsStillOpens) {
  top_.Write("memory.json", R"({"version": 1, "runs": 4, "overhead": 1, "failover": 2, "tries": {},
                                "fruitful": {}, "seen": [], "findings": {}})");
  Search("raft");
  EXPECT_EQ(remembered_, 4U);
}

TEST_F(Exploring, TheNextNightKnowsTheFindingsTheLogLinesAndThePace) {
  const auto first = Search("raft");
  NightRun failed, slow;
  failed.explored = first->Next(1, 1000).value();
  failed.status = RunStatus::kFailed;
  failed.causes = {"lost"};
  slow.first.judgement = {Verdict::kValid};
  slow.explored = {.news = {"log: old"}, .overhead = 40, .failover = 7};
  first->Learn(&failed);
  first->Learn(&slow);

  const auto second = Search("raft");
  EXPECT_EQ(remembered_, 2U);
  EXPECT_EQ(second->Next(2, 1000).value().words, failed.explored.words);
  std::vector<std::string> words = second->Next(3, 1000).value().words;
  words.emplace_back("raft");
  EXPECT_GT(PlanOfRow(words).options.nemesis_interval, 7 * kSecond);
  EXPECT_FALSE(second->Next(4, 30));
  slow.explored.news = {"log: old", "log: new"};
  second->Learn(&slow);
  EXPECT_THAT(slow.explored.news, testing::ElementsAre("log: new"));

  avoid_ = {"network", "process", "disk"};
  EXPECT_NE(Search("raft")->Next(2, 1000).value().words, failed.explored.words);
}

TEST_F(Exploring, OnlyAFindingThatCouldBeChosenTonightIsRepeated) {
  for (const auto& [words, repeated] : std::map<std::string, bool>{
           {"--nodes=3 --datagrams --nemesis kill,pause --time-limit 9s", true},
           {"--nodes 1 --set snapshot-entries=50", true},
           {"--set snapshot-entries=1", false},
           {"--nemesis kill --sequences crash-all --rounds 5 --keep-going", true},
           {"--nodes 7", false},
           {"--rate 300", false},  // which is fixed
           {"--nemesis damage", false},
           {"--target etcd", false},
           {"--capture", false},
           {"--nemesis kill --fault-inject true", false},
           {"--unheard-of", false}}) {
    std::filesystem::remove(top_ / "memory.json");
    NightRun failed;
    failed.explored.words = Alternatives(words, ' ');
    failed.status = RunStatus::kFailed;
    failed.causes = {"lost"};
    Search("raft --rate 50")->Learn(&failed);
    const ExploredRun first = Search("raft --rate 50")->Next(1, 1000).value();
    EXPECT_EQ(first.words == failed.explored.words, repeated) << words;
  }
}

TEST_F(Exploring, ADamagedMemoryIsLeftAlone) {
  top_.Write("memory.json", "{\"version\": 2}");
  NightRun run;
  Search("raft")->Learn(&run);
  EXPECT_EQ(ReadFileEnd(top_ / "memory.json"), "{\"version\": 2}");
}

TEST_F(Exploring, LinesThatDifferInNumbersAndPathsHaveOneTemplate) {
  EXPECT_EQ(LogTemplate("12:01:07.5 n2 leads term 7 (id=9fa3, /tmp/x)"), "leads term id");
}

TEST_F(Exploring, VacuousRunsMakeItUndecidedOnlyIfTheyAreTheMajority) {
  Night night;
  night.tests.push_back({"t", "", "", {}, 0, {0}, {.budget = 1, .finished = true}});
  EXPECT_EQ(DigestNight(night).exit_code, 2);
  for (uint64_t seed = 0; seed < 3; ++seed) {
    NightRun& run = night.runs.emplace_back();
    run.test = "t";
    run.seed = seed;
    run.status = seed == 0 ? RunStatus::kPassed : RunStatus::kUndecided;
    run.first.judgement = {seed == 0 ? Verdict::kValid : Verdict::kVacuous};
    run.causes = {run.first.judgement.Word()};
    EXPECT_EQ(DigestNight(night).exit_code, seed < 2 ? 0 : 2);
  }
}

TEST(DefaultFaults, OnlyTheyComeInSequencesAndTheirCommandSaysSo) {
  EXPECT_THAT(Join(PlanOfRow({"raft"}).options.command, " "), HasSubstr("--sequences usual"));
  for (const char* other : {"--nemesis=kill", "--nemesis-interval=1s", "--calm=1s",
                            "--time-limit=5s", "--sequences=none"}) {
    const TestOptions options = PlanOfRow({"raft", other}).options;
    EXPECT_TRUE(options.sequences.empty() && !options.keep_asking) << other;
  }
}

}  // namespace
}  // namespace cleave
