// The audit leaves out no more than its reason covers.
#include "harness/controller/phases/audit/left_out.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

Dumps TwoDumps(const std::string& first, const std::string& second) {
  return {{"n1", ParseDump(first)}, {"n2", ParseDump(second)}};
}

TEST(LeftOut, AnObjectIsTransientOnlyIfNoReplicaHasItsValue) {
  const std::string transient = R"({"name": "a", "transient": true})";
  for (const std::string& other : {transient, std::string()}) {
    LeftOut left_out({}, 10);
    left_out.TakeTransient(TwoDumps(transient, other));
    EXPECT_TRUE(left_out.ignored().Has("a"));
  }
  LeftOut left_out({}, 10);
  left_out.TakeTransient(TwoDumps(transient, R"({"name": "a", "value": 1})"));
  EXPECT_FALSE(left_out.ignored().Has("a"));
}

TEST(LeftOut, OnlyAPlaceThatKeepsChangingOnEveryNodeIsRestless) {
  const auto dump = [](int beat, int applied) {
    return R"({"name": "a", "value": {"beat": )" + std::to_string(beat) + R"(, "applied": )" +
           std::to_string(applied) + "}}";
  };
  LeftOut left_out({}, 10);
  for (int time = 0; time <= 10; ++time) {
    EXPECT_FALSE(left_out.has_restless());
    left_out.ChangesBetween(TwoDumps(dump(time, 99), dump(time, time)),
                            TwoDumps(dump(time + 1, 99), dump(time + 1, time + 1)), time);
  }
  EXPECT_TRUE(left_out.ignored().Has("a.beat"));
  EXPECT_FALSE(left_out.ignored().Has("a.applied"));
  AuditRecord record;
  left_out.Note({}, &record);
  EXPECT_EQ(record.json()["unchecked"][0]["subject"], "a.beat");
}

}  // namespace
}  // namespace cleave
