// Tests that the reads around a stale one tell what became of the write.
#include "harness/verdict/write_fate.h"

#include <gtest/gtest.h>

#include "checkers/register/linearizable.h"
#include "harness/history/notation.h"

namespace cleave {
namespace {

TEST(WriteFates, FollowFromTheOtherReads) {
  const std::string end = R"( | nemesis: info phase {"phase":"final"} | )";
  const std::string kill = "nemesis: invoke start-kill {} | nemesis: info start-kill {}";
  const std::pair<std::string, WriteFate::Kind> rows[] = {
      {"p1@b: r=nil" + end + "p0@a: r=nil", WriteFate::kNeverSeen},
      {"p1@b: r=nil | " + kill + end + "p0@a: r=nil", WriteFate::kNeverSeen},
      {kill + end + "p0@a: r=nil", WriteFate::kNotRead},
      {"p0@a: r=1 | p1@b: r=nil" + end + "p1@b: r=nil", WriteFate::kVanished},
      {"p1@b: r=nil" + end + "p0@a: r=1 | p1@b: r=nil", WriteFate::kLackedByNode},
      {"p1@b: r=nil | p0@a: w2 ok" + end + "p0@a: r=2 | p1@b: r=nil", WriteFate::kLackedByNode},
      {"p1@b: r=nil" + end + "p1@b: r=nil | p1@b: r=1", WriteFate::kCameBack},
      {"p1@b: r=nil | p0@a: w2 ok" + end + "p1@b: r=2", WriteFate::kUntold},
      {"p1@b: r=nil | p1@b: r=nil", WriteFate::kUntold}};
  for (const auto& [reads, kind] : rows) {
    const History history = ParseNotation("p0@a: w1 ok | " + reads);
    const auto fate = FateOfMissedWrite(history, CheckLinearizable(history, {}).anomalies.at(0),
                                        FaultSpans(history));
    EXPECT_TRUE(fate && fate->kind == kind && fate->write == 0) << reads;
  }
}

}  // namespace
}  // namespace cleave
