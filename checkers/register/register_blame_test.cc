// A register's anomaly accuses the operation that is wrong.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <utility>

#include "checkers/register/linearizable.h"
#include "checkers/testing/random_history.h"
#include "harness/history/notation.h"
#include "harness/history/verdict_words.h"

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
}

TEST(RegisterBlame, BothAreNamedIfTheWritesMayHaveComeInEitherOrder) {
  const auto first = [](const std::string& rest) {
    const History history = ParseNotation("p0: w1 | p1: w2 | p0: ok | p1: ok | " + rest);
    return CheckLinearizable(history, {}).anomalies.at(0);
  };
  const Anomaly reads = first("p2@n1: r=2 | p3@n2: r=1");
  EXPECT_EQ(WhatHappened(reads.explanation),
            "One of two operations saw a stale value: a read on n1 that returned 2, or a read on "
            "n2 that returned 1.");
  EXPECT_EQ(reads.detail["accused"], Json({4, 6}));
  EXPECT_THAT(first("p1: c1>3 ok | p2: r=2 | p2: r=3").explanation,
              testing::HasSubstr("a cas 1→3 that succeeded, or a read that returned 2."));
}

TEST(RegisterBlame, ACasBesideAWriteIsNamedWithTheReadOfItsValue) {
  EXPECT_EQ(Accusation("p0: w1 ok | p0: w2 | p1: c1>3 ok | p0: ok | p2: r=3"),
            "stale-read: One of two operations saw a stale value: a cas 1→3 that succeeded");
}

TEST(RegisterBlame, ALaterProofWithOneCulpritReplacesTwoSuspects) {
  const std::string doubt = "p0: w1 ok | p0: w2 | p1: c1>3 ok | p0: ok | p2: r=3 | ";
  const Anomaly clear =
      CheckLinearizable(ParseNotation(doubt + "p0: w4 ok | p2: r=3"), {}).anomalies.at(0);
  EXPECT_THAT(WhatHappened(clear.explanation),
              testing::MatchesRegex("A read returned 3, .* a write of 4 had been acknowledged."));
  EXPECT_EQ(clear.detail["accused"], Json::array({10}));
  EXPECT_THAT(Accusation(doubt + "p0: w4 | p2: r=3 | p0: ok"), testing::HasSubstr("One of two"));
}

TEST(RegisterBlame, NoUpdateIsCalledLostIfAStaleReadExplainsIt) {
  const auto name = [](const std::string& rest) {
    const History history = ParseNotation("p0: w1 | p1: w2 | p0: ok | p1: ok | " + rest);
    return CheckLinearizable(history, {}).anomalies.at(0).name;
  };
  EXPECT_EQ(name("p2: r=1 | p3: c2>3 ok"), "stale-read");
  EXPECT_EQ(name("p3: c2>3 ok | p2: r=1"), "stale-read");
  EXPECT_EQ(name("p2: c1>4 ok | p3: c2>3 ok"), "lost-update");
}

/// The notation of a history whose writes and cas are atomic, but whose reads may be one behind.
std::string WithLaggingReads(TestRandom* random) {
  struct Client {
    std::string call, from, to, outcome;
  } clients[4];
  std::string text, before = "nil", now = "nil";
  for (int step = 0; step < 60; ++step) {
    const uint32_t number = random->Below(4);
    Client& client = clients[number];
    const std::string process = "p" + std::to_string(number) + ": ";
    if (client.call.empty()) {
      client.from = now;
      client.to = std::to_string(step);
      const std::string calls[] = {"r", "w" + client.to, "c" + now + ">" + client.to};
      client.call = calls[random->Below(3)];
      text += process + client.call + "\n";
    } else if (!client.outcome.empty()) {
      text += process + client.outcome + "\n";
      client = {};
    } else if (client.call == "r") {
      client.outcome = "=" + (random->Below(2) == 0 ? before : now);
    } else if (client.call[0] == 'c' && client.from != now) {
      client.outcome = "saw=" + now;
    } else {
      before = std::exchange(now, client.to);
      client.outcome = "ok";
    }
  }
  return text;
}

TEST(RegisterBlame, AStoreWhoseReadsLagHasOnlyStaleReads) {
  size_t anomalies = 0;
  for (uint64_t seed = 0; seed < 1000; ++seed) {
    TestRandom random(seed);
    const CheckResult result = CheckLinearizable(ParseNotation(WithLaggingReads(&random)), {});
    for (const Anomaly& anomaly : result.anomalies) {
      EXPECT_EQ(anomaly.name, "stale-read") << "seed " << seed << ": " << anomaly.explanation;
    }
    anomalies += result.anomalies.size();
  }
  EXPECT_GT(anomalies, 200U);
}

// Two writes and a read of each, in every order of their eight events.
TEST(RegisterBlame, EveryReadThatMayBeTheStaleOneIsBlamed) {
  const auto history_of = [](const std::vector<int>& order) {
    const std::string calls[] = {"w1", "w2", "r?1", "r?2"};
    std::string text;
    bool open[4] = {};
    for (const int op : order) {
      text += calls[op] + (open[op] ? "! " : " ");
      open[op] = true;
    }
    return ParseNotation(text);
  };
  size_t both = 0, one = 0;
  std::vector<int> order = {0, 0, 1, 1, 2, 2, 3, 3};
  do {
    const History history = history_of(order);
    const CheckResult result = CheckLinearizable(history, {});
    if (result.anomalies.empty() || result.anomalies[0].name != "stale-read") continue;
    const Json& accused = result.anomalies[0].detail.at("accused");
    ++(accused.size() == 2 ? both : one);
    const auto call = [&](int op) { return std::ranges::find(order, op) - order.begin(); };
    const auto ret = [&](int op) {
      return order.rend() - std::find(order.rbegin(), order.rend(), op) - 1;
    };
    for (const int read : {2, 3}) {
      // The other value was there before the read began, and may have been written after its own.
      const int other_write = 3 - read, other_read = 5 - read, own_write = read - 2;
      const bool late = std::min(ret(other_write), ret(other_read)) < call(read);
      const bool may_be_older = std::min(ret(other_write), ret(other_read)) > call(own_write);
      EXPECT_EQ(std::count(accused.begin(), accused.end(), call(read)) > 0, late && may_be_older)
          << Json(order) << " " << read;
    }
  } while (std::ranges::next_permutation(order).found);
  EXPECT_GT(both, 0U);
  EXPECT_GT(one, 0U);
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

TEST(RegisterBlame, ACasThatAStaleReadAloneExplainsIsNoLostUpdate) {
  for (const std::string rest : {"", " | p0: w4 ok | p2: r=1"}) {
    const History history =
        ParseNotation("p0: w1 | p1: w2 | p0: ok | p1: ok | p2: r=1 | p3: c2>3 ok" + rest);
    EXPECT_EQ(CheckLinearizable(history, {}).anomalies.at(0).name, "stale-read");
  }
}

}  // namespace
}  // namespace cleave
