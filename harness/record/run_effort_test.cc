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

TEST(EffortOfRuns, DoesNotAddUpTheNodesOfOneStore) {
  RunEffort all;
  for (const uint64_t read : {3, 2, 0, 3})
    all.Add({.read_back = read, .nodes = 3, .nodes_read = read});
  EXPECT_EQ(all.Words(), "0 restarts, 8 writes read back on 2 of 3 nodes");
}

}  // namespace
}  // namespace cleave
