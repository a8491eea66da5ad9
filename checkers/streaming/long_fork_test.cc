// Tests of the checker long-fork. Each test states one fact, and the last one compares random
// histories with brute force.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "checkers/streaming/small_checkers.h"
#include "checkers/testing/asked_histories.h"
#include "checkers/testing/one_pass_run.h"
#include "checkers/testing/verdict_of.h"

namespace cleave {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

TEST(LongFork, ReadsThatGrowAreValid) {
  EXPECT_EQ(VerdictOf("long-fork", R"(p0: txn([["w","x",1]]) ok | p1: txn([["w","y",1]]) ok
                                      p2: txn([["r","x",1],["r","y",null]]) ok
                                      p3: txn([["r","y",1],["r","x",1]]) ok)"),
            "valid");
}

TEST(LongFork, TwoReadsThatSeeTheWritesInOppositeOrderAreAFork) {
  const CheckResult result =
      ResultOf("long-fork", R"(p0: txn([["w","x",1]]) ok | p1: txn([["w","y",1]]) ok
                               p2: txn([["r","x",1],["r","y",null]]) ok
                               p3: txn([["r","x",null],["r","y",1]]) ok)");
  EXPECT_EQ(result.anomalies.at(0).name, "long-fork");
  EXPECT_THAT(result.anomalies[0].operations, ElementsAre(0, 1, 2, 3));
}

TEST(LongFork, ReadsOfDifferentGroupsAreNotCompared) {
  EXPECT_EQ(VerdictOf("long-fork", R"(p2: read([["r","x",1],["r","y",null]]) ok
                                      p3: read([["r","x",null],["r","z",1]]) ok)"),
            "unknown");
}

TEST(LongFork, AKeyWrittenTwiceIsUnknown) {
  EXPECT_THAT(ResultOf("long-fork", R"(p0: txn([["w","x",1]]) ok | p1: txn([["w","x",2]]) ok
                                       p2: txn([["r","x",1],["r","y",null]]) ok
                                       p3: txn([["r","x",null],["r","y",1]]) ok)")
                  .reason,
              HasSubstr("written more than once"));
}

TEST(LongFork, AFailedWriteDoesNotCountAsASecondWrite) {
  EXPECT_EQ(VerdictOf("long-fork", R"(p0: txn([["w","x",1]]) fail | p1: txn([["w","x",2]]) ok
                                      p2: txn([["r","x",2],["r","y",null]]) ok
                                      p3: txn([["r","x",null],["r","y",1]]) ok)"),
            "long-fork");
}

TEST(LongFork, AReadOfAnotherGroupSizeIsUnknown) {
  CheckOptions options;
  options.group_size = 3;
  EXPECT_EQ(VerdictOf("long-fork", R"(p2: read([["r","x",1],["r","y",null]]) ok
                                      p3: read([["r","x",1],["r","y",1]]) ok)",
                      options),
            "unknown");
}

/// Whether there are two reads of the same keys that each see a write that the other lacks.
bool HasFork(const History& history) {
  const ValueTable& values = history.values();
  std::vector<std::map<ValueId, ValueId>> reads;
  for (const Operation& op : history.operations()) {
    if (op.outcome != Outcome::kOk) continue;
    std::map<ValueId, ValueId> read;
    for (const ValueId mop : values.Elements(op.output)) {
      const auto parts = values.Elements(mop);
      if (values.AsText(parts[0]) == "r") read[parts[1]] = parts[2];
    }
    reads.push_back(read);
  }
  for (const auto& a : reads) {
    for (const auto& b : reads) {
      bool same = a.size() == b.size(), a_more = false, b_more = false;
      for (const auto& [key, value] : a) {
        const auto it = b.find(key);
        if (it == b.end()) {
          same = false;
        } else {
          a_more |= value != kNull && it->second == kNull;
          b_more |= value == kNull && it->second != kNull;
        }
      }
      if (same && a_more && b_more) return true;
    }
  }
  return false;
}

TEST(LongFork, AgreesWithAllPairsOfReads) {
  uint64_t forks = 0;
  const uint64_t histories = AskedHistories().value_or(30'000);
  for (uint64_t h = 0; h < histories; ++h) {
    TestRandom random(h);
    const bool spoil = h % 2 == 1;
    uint32_t written = 0, next_key = 0;  // a bit for each key
    OnePassRun run{&random, 9};
    const auto mop = [](ValueTable* values, const char* f, uint32_t key, ValueId value) {
      const ValueId parts[] = {values->String(f), values->Int(key), value};
      return values->List(parts);
    };
    run.next = [&](RawEvent* event, ValueTable* values) {
      event->function = kTxn;
      std::vector<ValueId> mops;
      if (next_key < 4 && random.Below(2) == 0) {
        mops.push_back(mop(values, "w", next_key++, values->Int(1)));
      } else {
        const uint32_t begin = random.Below(2), end = 3 + random.Below(2);
        for (uint32_t k = begin; k < end; ++k) mops.push_back(mop(values, "r", k, kNull));
      }
      event->value = values->List(mops);
    };
    run.happen = [&](RawEvent* event, ValueTable* values) {
      const auto asked = values->Elements(event->value);
      std::vector<ValueId> mops(asked.begin(), asked.end());
      for (ValueId& m : mops) {
        const std::vector<ValueId> parts(values->Elements(m).begin(), values->Elements(m).end());
        const auto key = static_cast<uint32_t>(values->AsInt(parts[1]));
        if (values->AsText(parts[0]) == "w") {
          written |= 1u << key;
        } else {
          const bool flip = spoil && random.Below(5) == 0;
          const bool seen = ((written >> key & 1) != 0) != flip;
          m = mop(values, "r", key, seen ? values->Int(1) : kNull);
        }
      }
      event->value = values->List(mops);
    };
    const History history = run.Make();
    const bool fork = HasFork(history);
    const CheckResult result = CheckLongFork(history, {});
    ASSERT_EQ(result.verdict == Verdict::kInvalid, fork) << "seed " << h << ": " << result.reason;
    ASSERT_TRUE(spoil || !fork);
    forks += fork;
  }
  EXPECT_GT(forks, histories / 50);
}

}  // namespace
}  // namespace cleave
