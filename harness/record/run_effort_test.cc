// How hard a run has looked.
#include "harness/record/run_effort.h"

#include <gtest/gtest.h>

#include "harness/history/reader.h"

namespace cleave {
namespace {

TEST(RunEffort, AWriteIsReadBackOnlyOnTheReplicasThatHaveReturnedIt) {
  std::string text;
  const auto mark = [&text](const char* f, const Json& value) {
    text += DumpJson({{"process", "nemesis"}, {"type", "info"}, {"f", f}, {"value", value}}) + "\n";
  };
  const auto call = [&text](const char* node, const char* f, const char* key, int value) {
    Json event = {{"process", 0}, {"node", node}, {"f", f}, {"key", key}, {"value", value}};
    for (const char* type : {"invoke", "ok"}) {
      event["type"] = type;
      text += DumpJson(event) + "\n";
    }
  };
  for (const char* node : {"n1", "", "n1", "n2"}) mark("leader", {{"node", node}});
  call("n3", "write", "a", 1);
  call("n3", "read", "a", 1);
  call("n3", "write", "a", 2);
  call("n3", "write", "b", 1);
  mark("phase", {{"phase", "final"}});
  call("n1", "read", "a", 2);
  call("n2", "read", "a", 2);
  call("n2", "read", "b", 1);
  EXPECT_FALSE(EffortOfRun(ReadHistoryText(text, "history.jsonl"), 3));

  mark("phase", {{"phase", "done"}, {"restarts", 4}});
  const RunEffort effort = EffortOfRun(ReadHistoryText(text, "history.jsonl"), 3).value();
  EXPECT_EQ(effort.writes, 3u);
  EXPECT_EQ(EffortFromJson(ToJson(effort)).value().Words(),
            "1 leader change, 4 restarts, 2 writes read back, 1 of them on 2 of 3 nodes");

  mark(kAnsweredByMark, {{"node", "n2"}});
  EXPECT_EQ(EffortOfRun(ReadHistoryText(text, "history.jsonl"), 3).value().Words(),
            "1 leader change, 4 restarts, 2 writes read back on 1 of 3 nodes");
}

TEST(RunEffort, AChangeThatRestsOnAGuessIsCalledThat) {
  const auto words = [](const std::vector<std::pair<const char*, const char*>>& leaders) {
    std::string text;
    const auto mark = [&text](const char* f, const Json& value) {
      text += DumpJson({{"process", "nemesis"}, {"type", "info"}, {"f", f}, {"value", value}});
      text += "\n";
    };
    for (const auto& [f, node] : leaders) mark(f, {{"node", node}});
    mark("phase", {{"phase", "done"}, {"restarts", 0}});
    const RunEffort effort = EffortOfRun(ReadHistoryText(text, "history.jsonl"), 3).value();
    return EffortFromJson(ToJson(effort)).value().Words();
  };
  const char *const named = "leader", *const guessed = kGuessedLeaderMark;
  EXPECT_EQ(words({{guessed, "n1"}, {guessed, "n2"}, {guessed, "n1"}}),
            "2 guessed leader changes, 0 restarts");
  EXPECT_EQ(words({{guessed, "n1"}, {named, "n2"}, {named, "n3"}}),
            "2 leader changes (1 guessed), 0 restarts");
  EXPECT_EQ(words({{guessed, "n1"}, {named, "n1"}, {named, "n2"}}), "1 leader change, 0 restarts");
}

TEST(EffortOfRuns, DoesNotAddUpTheNodesOfOneStore) {
  RunEffort all;
  for (const uint64_t read : {3, 2, 0, 3})
    all.Add({.read_back = read, .nodes = 3, .nodes_read = read});
  EXPECT_EQ(all.Words(), "0 restarts, 8 writes read back on 2 of 3 nodes");
}

}  // namespace
}  // namespace cleave
