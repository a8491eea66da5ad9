// Tests that a search learns from a run's events, and from no sentence of its log.
#include "harness/commands/explore/observe.h"

#include <gmock/gmock.h>

#include "harness/base/temporary_directory_test.h"
#include "harness/commands/explore/memory.h"

namespace cleave {
namespace {

TEST(ObserveRun, CoverageAndPaceComeFromEvents) {
  const TemporaryDirectory directory;
  directory.Write("harness.log", "played the sequence blackout\nthe failover took 9000 ms\n");
  directory.Write("results.json", R"({
      "counts": {"ok": 1},
      "sequences": [{"played": "crash-all"}, {"failover-ms": 1500},
                    {"move-turn": "move back"}]})");
  ExploredRun run;
  ObserveRun(directory.path(), &run);
  EXPECT_THAT(run.covered, testing::ElementsAre("move-turn=move back", "sequence=crash-all"));
  EXPECT_EQ(run.failover, 1.5);
}

TEST(ObserveRun, AStormWithoutAnElectionIsNotCovered) {
  for (const int changes : {0, 1}) {
    const TemporaryDirectory directory;
    directory.Write("results.json", R"({"counts": {"ok": 1}, "checkers": [
        {"checker": "availability", "data": {"faults": [{"fault": "storm", "effective": true}]}}],
        "effort": {"leaders": 1, "leader-changes": )" +
                                        std::to_string(changes) + "}}");
    ExploredRun run = {.chosen = {"order=leaders"}};
    ObserveRun(directory.path(), &run);
    EXPECT_EQ(std::ssize(run.covered), 2 * changes);
  }
}

TEST(ObserveRun, ASlowStoreGetsFasterTimeAndLessOfItIfItSuffers) {
  const TemporaryDirectory directory;
  directory.Write("results.json",
                  R"({"counts": {"ok": 1}, "sequences": [{"slow-failover-ms": 14000}]})");
  NightRun measured, hurried;
  ObserveRun(directory.path(), &measured.explored);
  SearchMemory memory;
  memory.Add(measured);
  EXPECT_EQ(memory.TimeRateFor(""), 14);
  EXPECT_EQ(memory.TimeRateFor("--election-ms 100"), 1);

  directory.Write("results.json", R"({"counts": {"ok": 0}, "sequences": [{"failover-ms": 500}]})");
  hurried.explored.words = {"--time-rate", "14"};
  ObserveRun(directory.path(), &hurried.explored);
  EXPECT_EQ(hurried.explored.failover, 7);
  memory.Add(hurried);
  EXPECT_EQ(memory.TimeRateFor(""), 7);
}

TEST(ObserveRun, OnlyTheFirstRunThatReachesASometimesIsFavoured) {
  const TemporaryDirectory directory;
  directory.Write("results.json",
                  R"({"checkers": [{"checker": "assertions", "data": {"reached": ["rare"]}}]})");
  SearchMemory memory;
  for (const char* choice : {"fault=kill", "fault=pause"}) {
    NightRun run;
    run.explored.chosen = {choice};
    ObserveRun(directory.path(), &run.explored);
    memory.Add(run);
  }
  EXPECT_EQ(memory.FavourByAssertions("fault=kill"), 2);
  EXPECT_EQ(memory.FavourByAssertions("fault=pause"), 1);
}

}  // namespace
}  // namespace cleave
