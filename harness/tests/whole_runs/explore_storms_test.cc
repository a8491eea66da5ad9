// Tests how a search uses its storms, and how it continues an earlier search.
#include "harness/commands/explore/kinds.h"
#include "harness/tests/whole_runs/exploring_test.h"

namespace cleave {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

TEST_F(Exploring, ItBeginsWithAStormOfLeadersAndSoonTakesThePower) {
  EXPECT_THAT(Trials("etcd", 3), ContainsRegex("^[^\n]*storm:leaders --rounds 40 .*blackout.*"
                                               "power-loss.*storm:snapshots"));
}

TEST_F(Exploring, TheStormsOfAShortSearchLeaveTimeForTheShortSequences) {
  const auto search = Search("etcd");
  std::string words;
  double left = 180;
  for (uint64_t seed = 0; seed < 4; ++seed) {
    const std::vector<std::string> run = search->Next(seed, left).value().words;
    const TestOptions options = ParseTestWords(run).options();
    left -= options.sequences.empty() ? static_cast<double>(options.time_limit) / 1e9 : 30;
    words += Join(run, " ") + "\n";
  }
  EXPECT_THAT(words, ContainsRegex("leaders.*pause-leader.*voter-restarts.*snapshots.*leaders"));
  EXPECT_GE(left, 0);
}

TEST_F(Exploring, ItsStormsSoonGetTheOrdinaryFaultsThatTheStoreMustSurvive) {
  for (const std::string fault : {"disk-slow", "clock", "pause", "disk-errors"}) {
    const auto joins = ContainsRegex("storm:(leaders|snapshots),[^ ]*" + fault);
    avoid_ = {};
    EXPECT_THAT(Trials("raft", 8), joins);
    avoid_ = {fault};
    EXPECT_THAT(Trials("raft", 8), testing::Not(joins));
  }
}

TEST_F(Exploring, AFaultThatTheUserNamesComesFirstAndTakesNoTurn) {
  setup_.survives = {"damage"};
  EXPECT_THAT(Trials("raft", 2), ContainsRegex("^[^\n]*--nemesis damage[^\n]*\n.*storm:leaders"));
}

TEST_F(Exploring, ALateSyncIsFollowedOnceByPowerLossesOnSlowDisks) {
  for (const char* aimed : {"storm:leaders,disk-slow:all", "leader-returns-last,torn-writes"}) {
    const auto search = Search("raft");
    for (uint64_t seed = 0; seed < 3; ++seed) {
      NightRun run;
      run.explored = search->Next(seed, 1000).value();
      EXPECT_EQ(std::ranges::count(run.explored.words, aimed), seed == 1);
      run.explored.covered = {"sign=late-sync"};
      search->Learn(&run);
    }
    avoid_ = {"storm"};
  }
}

TEST_F(Exploring, AStoreThatShowsNoLeaderGetsMostlyStrikesAndNoMoreStormsOfLeaders) {
  top_.Write("kv.json", kFileOfInit);
  for (const std::string sign : {kSignOfNoLeader, kSignOfLeader}) {
    std::filesystem::remove(top_ / "memory.json");
    const auto search = Search(top_ / "kv.json");
    std::map<std::string, int> kinds;
    for (uint64_t seed = 0; seed < 20; ++seed) {
      NightRun run;
      run.explored = search->Next(seed, 1000).value();
      run.explored.covered = {sign};
      run.first.seconds = 10;
      ++kinds[ValueChosen(run.explored, "order=")];
      search->Learn(&run);
    }
    const int strikes = kinds[kStrikesKind];
    EXPECT_TRUE(sign == kSignOfNoLeader ? strikes >= 15 : strikes <= 3) << sign << " " << strikes;
    EXPECT_EQ(kinds[kLeadersKind] == 1, sign == kSignOfNoLeader);
  }
}

TEST_F(Exploring, TheFaultsOfAStoreWithoutALeaderFollowFromItsPromise) {
  for (const std::string promise : {"linearizable", "eventual"}) {
    top_.Write(promise + ".json",
               R"({"leader": false, "promises": ")" + promise + "\"," + (kFileOfInit + 1));
    const std::string words = Trials(top_ / (promise + ".json"), 60);
    EXPECT_THAT(words, testing::AllOf(HasSubstr("storm:strikes"),
                                      testing::Not(HasSubstr("storm:leaders"))));
    for (const char* text : {"blackout", "crash-all"}) {
      EXPECT_EQ(words.contains(text), promise == "linearizable") << text;
    }
  }
}

TEST_F(Exploring, ASequenceAboutDeletesIsOnlyForWorkloadsThatDelete) {
  Json store = ParseJson(kFileOfInit);
  store.update({{"leader", false}, {"promises", "eventual"}});
  top_.Write("kv.json", DumpJson(store));
  EXPECT_EQ(Search(top_ / "kv.json")->Describe().space.at("sequence=return-after-delete"),
            "no workload calls delete or remove");
  EXPECT_THAT(Trials(top_ / "kv.json", 20),
              testing::AllOf(HasSubstr("both-sides-write"), Not(HasSubstr("return-after-delete"))));

  store["client"]["register"]["delete"] = "http://{ip}:{port}/delete/{key}";
  store["client"]["counter"] = {{"add", "http://{ip}:{port}/add/{value}"},
                                {"read", "http://{ip}:{port}/sum"}};
  top_.Write("kv.json", DumpJson(store));
  const std::string words = Trials(top_ / "kv.json", 80);
  EXPECT_THAT(words, ContainsRegex("--workload register[^\n]*return-after-delete"));
  EXPECT_THAT(words, ContainsRegex("--workload counter[^\n]*both-sides-write"));
  EXPECT_THAT(words, Not(ContainsRegex("--workload counter[^\n]*return-after-delete")));
}

TEST_F(Exploring, OnlyASearchOfLogsBeginsWithTheLastReplica) {
  EXPECT_THAT(Trials("raft --workload log", 1), HasSubstr("last-replica"));
  EXPECT_THAT(Trials("raft", 10), testing::Not(HasSubstr("last-replica")));
}

TEST_F(Exploring, AStormThatCoversNothingGetsNoSecondRun) {
  EXPECT_EQ(Draws("raft", 15, "order=snapshots", "valid", "valid"), 1);
}

TEST_F(Exploring, FurtherSearchesGoOnUnlessTheyHaveASeed) {
  for (const bool continues : {false, true}) {
    std::filesystem::remove(top_ / "memory.json");
    setup_.continues = continues;
    std::set<std::string> kinds;
    for (int searches = 0; searches < 4; ++searches) {
      const auto search = Search("raft");
      for (uint64_t seed = 0; seed < 3; ++seed) {
        NightRun run;
        run.explored = search->Next(seed, 1000).value();
        kinds.insert(ValueChosen(run.explored, "order="));
        EXPECT_TRUE(seed > 0 || ValueChosen(run.explored, "order=") == "leaders");
        search->Learn(&run);
      }
    }
    EXPECT_EQ(kinds.size() > 3, continues);
  }
}

}  // namespace
}  // namespace cleave
