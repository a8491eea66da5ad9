// A register's anomaly accuses the operation that is wrong.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/register/linearizable.h"
#include "harness/history/notation.h"

namespace cleave {
namespace {

/// "stale-read: A read returned 1".
std::string Accusation(const std::string& notation) {
  const Anomaly anomaly = CheckLinearizable(ParseNotation(notation), {}).anomalies.at(0);
  return anomaly.name + ": " + anomaly.explanation.substr(0, anomaly.explanation.find(','));
}

TEST(RegisterBlame, ACasThatShouldHaveFailedIsNotExcusedByWhatFollowsIt) {
  const std::string wrong = "p0: w1 ok | p0: w2 ok | p1: c1>3 ok";
  for (const char* after : {"", " | p2: r=3", " | p2: c3>4 ok", " | p2: c3>4 ok | p2: r=4",
                            " | p2: c9>5 saw=3", " | p2: r=3 | p2: r=2"}) {
    EXPECT_EQ(Accusation(wrong + after), "lost-update: A cas 1→3 succeeded") << after;
  }
}

TEST(RegisterBlame, ACasWithoutAnAnswerIsAccusedIfItsValueWasSeen) {
  EXPECT_EQ(Accusation("p0: w1 ok | p0: w2 ok | p1: c1>3 info | p2: r=3"),
            "lost-update: A cas 1→3 took effect");
}

TEST(RegisterBlame, AReadMayShowTheNewerValueBeforeItsWriteReturns) {
  EXPECT_EQ(Accusation("p0: w1 ok | p0: w2 | p2: r=2 | p1: c1>3 ok | p0: ok | p2: r=3"),
            "lost-update: A cas 1→3 succeeded");
}

TEST(RegisterBlame, ACasThatMayHaveBeenRightIsNotAccused) {
  EXPECT_EQ(Accusation("p0: w1 ok | p0: w2 | p1: c1>3 ok | p0: ok | p2: r=2 | p2: r=3"),
            "stale-read: A read returned 3");
  EXPECT_EQ(Accusation("p0: w1 | p1: w2 | p0: ok | p1: ok | p1: c1>3 ok | p2: r=2 | p2: r=3"),
            "stale-read: A read returned 2");
}

// The last one is often a final read, and accusing it would blame the healing.
TEST(RegisterBlame, OfSeveralStaleReadsTheFirstIsAccused) {
  for (const char* change : {"w2", "c1>2"}) {
    const History history =
        ParseNotation(std::string("p0: w1 ok | p0: ") + change + " ok | p1: r=1 | p2: r=1");
    EXPECT_EQ(CheckLinearizable(history, {}).anomalies.at(0).operations.back(), 2U) << change;
  }
}

TEST(RegisterBlame, AStaleReadBeforeAWrongCasComesFirst) {
  EXPECT_EQ(Accusation("p0: w1 ok | p0: w2 ok | p2: r=1 | p1: c1>3 ok"),
            "stale-read: A read returned 1");
}

}  // namespace
}  // namespace cleave
