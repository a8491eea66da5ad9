// A write of unknown outcome excuses its own effect, and no other change.
#include "harness/controller/phases/audit/late_writes.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

/// Whether one such write on the key k excuses all changes from the one dump to the other.
bool ExcusesDumps(const std::string& f, const std::string& value, const std::string& before,
                  const std::string& after, const Json& key = "k") {
  Event event;
  event.f = f;
  event.key = key;
  event.value = ParseJson(value);
  LateWrites writes(f == "own");
  writes.Take(event);
  const DumpedObjects first = ParseDump(before).AllObjects(),
                      second = ParseDump(after).AllObjects();
  std::vector<CopyDifference> changes = CompareCopies({{"a", &first}, {"b", &second}}, {});
  EXPECT_FALSE(changes.empty());
  writes.Excuse(&changes);
  return changes.empty();
}

std::string DumpLineOf(const std::string& name, const std::string& value) {
  return R"({"name": ")" + name + R"(", "value": )" + value + "}\n";
}

bool ExcusesValues(const std::string& f, const std::string& value, const std::string& before,
                   const std::string& after) {
  return ExcusesDumps(f, value, DumpLineOf("k", before), DumpLineOf("k", after));
}

TEST(LateWrites, AnAddExcusesOnlyItsElement) {
  EXPECT_TRUE(ExcusesValues("add", "5", "[1,2]", "[1,2,5]"));
  EXPECT_TRUE(ExcusesValues("add", "5", R"(["1"])", R"(["1","5"])"));
  EXPECT_TRUE(ExcusesValues("add", "5", R"("1,2")", R"("1,2,5")"));
  EXPECT_FALSE(ExcusesValues("add", "5", "[1,2]", "[-1]"));
  EXPECT_FALSE(ExcusesValues("add", "5", "[1,2]", "[1,5]"));
  EXPECT_FALSE(ExcusesValues("add", "5", "[1,2]", "[1,2,5,6]"));
}

TEST(LateWrites, AnAmountExcusesNoOtherSum) {
  EXPECT_TRUE(ExcusesValues("add", "3", "49", "52"));
  EXPECT_FALSE(ExcusesValues("add", "3", "49", "0"));
  EXPECT_FALSE(ExcusesValues("add", "3", "49", "3"));
  EXPECT_FALSE(ExcusesValues("add", "3", "49", "53"));
  const std::string transfer = R"({"from": 0, "to": 1, "amount": 4})";
  EXPECT_TRUE(ExcusesValues("transfer", transfer, "[10,10]", "[6,14]"));
  EXPECT_FALSE(ExcusesValues("transfer", transfer, "[10,10]", "[6,10]"));
}

TEST(LateWrites, AWriteExcusesItsValueAndTheRevisionBesideIt) {
  const std::string before = R"({"value": "7", "revision": 20})";
  EXPECT_TRUE(ExcusesValues("write", "9", before, R"({"value": "9", "revision": 31})"));
  EXPECT_FALSE(ExcusesValues("write", "9", before, R"({"value": "6", "revision": 18})"));
  EXPECT_FALSE(ExcusesDumps("write", "9", DumpLineOf("k", "7"), ""));
  EXPECT_FALSE(ExcusesDumps("write", "9", DumpLineOf("j", "7"), DumpLineOf("j", "9")));
}

TEST(LateWrites, ADequeueExcusesOneElement) {
  EXPECT_TRUE(ExcusesValues("dequeue", "null", "[1,2,3]", "[2,3]"));
  EXPECT_FALSE(ExcusesValues("dequeue", "null", "[1,2,3]", "[3]"));
  const std::string rows = DumpLineOf("q/1", "1") + DumpLineOf("q/2", "2");
  EXPECT_TRUE(ExcusesDumps("dequeue", "null", rows, DumpLineOf("q/2", "2"), nullptr));
  EXPECT_FALSE(ExcusesDumps("dequeue", "null", rows, "", nullptr));
}

TEST(LateWrites, AUsersFunctionMayWriteAnythingToItsKey) {
  EXPECT_TRUE(ExcusesValues("own", "2", "21", "42"));
  EXPECT_FALSE(ExcusesDumps("own", "2", DumpLineOf("j", "21"), DumpLineOf("j", "42")));
}

}  // namespace
}  // namespace cleave
