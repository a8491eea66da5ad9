// What counts as lost once a run has let the store settle.
#include <gtest/gtest.h>

#include "checkers/run/final_table.h"
#include "harness/history/reader.h"

namespace cleave {
namespace {

/// All events are ten seconds apart.
class SettledKeys : public testing::Test {
 protected:
  void Add(Json event) {
    event["time"] = time_ += 10'000'000'000;
    text_ += DumpJson(event) + "\n";
  }
  void Mark(const char* f, const Json& value = Json::object()) {
    Add({{"process", "nemesis"}, {"type", "info"}, {"f", f}, {"value", value}});
  }
  void Call(const char* node, const char* f, const Json& value, const char* end = "ok") {
    Json event = {{"process", ++process_}, {"node", node}, {"f", f}, {"key", "k"}};
    event["value"] = value;
    for (const char* type : {"invoke", end}) {
      event["type"] = type;
      Add(event);
    }
  }
  bool Lost(LaterWrites later = LaterWrites::kByTime) const {
    const History history = ReadHistoryText(text_, "history.jsonl");
    const FinalReplicas replicas;
    const RulesOfEnd rules = {.later = later};
    return FinalTable(history, replicas, rules).LostKeys().has_value();
  }

  std::string text_;
  int64_t time_ = 0, process_ = 0;
};

TEST_F(SettledKeys, TheAnswerOfADeposedLeaderDoesNotSaveAKey) {
  Call("n1", "write", 1);
  Mark("phase", {{"phase", "final"}});
  Call("n1", "read", 1);
  Call("n2", "read", nullptr);
  EXPECT_FALSE(Lost());
  Mark("settled");
  Call("n2", "read", nullptr);
  EXPECT_TRUE(Lost());
  Call("n1", "read", 1);
  EXPECT_FALSE(Lost());
}

TEST_F(SettledKeys, ACreatedKeyMustBeThere) {
  Call("n1", "cas", {nullptr, 1});
  Mark("phase", {{"phase", "final"}});
  Call("n1", "read", nullptr);
  EXPECT_TRUE(Lost());
  Call("n1", "read", 1);
  EXPECT_FALSE(Lost());
}

TEST_F(SettledKeys, ACasOnAWriteOfUnknownOutcomeMustBeThere) {
  Call("n1", "write", 1, "info");
  Call("n1", "cas", {1, 2});
  Mark("phase", {{"phase", "final"}});
  Call("n1", "read", nullptr);
  EXPECT_TRUE(Lost(LaterWrites::kThatSawIt));
}

TEST_F(SettledKeys, ADeleteExcusesAnAbsentKeyOnlyIfItMayBeTheLastChange) {
  Call("n1", "write", 1);
  Call("n1", "delete", nullptr);
  const std::string deleted = text_;
  Call("n1", "cas", {nullptr, 2});
  Mark("phase", {{"phase", "final"}});
  Call("n1", "read", nullptr);
  EXPECT_TRUE(Lost());
  text_ = deleted;
  Call("n1", "delete", nullptr, "info");
  Call("n1", "cas", {nullptr, 2});
  Mark("phase", {{"phase", "final"}});
  Call("n1", "read", nullptr);
  EXPECT_FALSE(Lost());
}

TEST_F(SettledKeys, ARegisterThatKeepsAnOlderValueHasLostAWrite) {
  Call("n1", "write", 1);
  Call("n1", "write", 2);
  Mark("phase", {{"phase", "final"}});
  Call("n1", "read", 1);
  EXPECT_FALSE(Lost());
  Mark("settled");
  Call("n1", "read", 1);
  EXPECT_FALSE(Lost(LaterWrites::kThatSawIt));  // The writes may then come in any order.
  EXPECT_TRUE(Lost());
  Call("n1", "read", 2);
  EXPECT_FALSE(Lost());
}

TEST_F(SettledKeys, AWriteOfUnknownOutcomeMayComeLast) {
  Call("n1", "write", 1, "info");
  Call("n1", "write", 2);
  Mark("phase", {{"phase", "final"}});
  Mark("settled");
  Call("n1", "read", 1);
  EXPECT_FALSE(Lost());
}

}  // namespace
}  // namespace cleave
