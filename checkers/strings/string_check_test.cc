// Compares the check of strings with brute force, and tries histories that defeat a blind search.
#include "checkers/strings/string_check.h"

#include <gmock/gmock.h>

#include "checkers/object/object.h"
#include "checkers/testing/asked_histories.h"
#include "checkers/testing/model_oracle.h"
#include "checkers/testing/string_load.h"
#include "checkers/testing/verdict_of.h"

namespace cleave {
namespace {

class StringOracle : public testing::Test {
 protected:
  ObjectHistory Use(const History& history, ValueId initial = kNull) {
    const ModelInfo& info = *FindModel("kv-append");
    model_ = info.make({&history, initial});
    return ExtractObject(history, ByKey(history), 0, info, *model_);
  }

  void Compare(const ObjectHistory& object, uint64_t patience = UINT64_MAX) {
    using Decision = SearchResult::Decision;
    const SearchBounds bounds{.budget = Budget(std::chrono::minutes(5)), .steps = patience};
    const bool holds = OracleOfModel(*model_, object.ops);
    ++(holds ? valid_ : invalid_);
    StringCheck check(*model_, object);
    const SearchResult found = check.Decide(bounds);
    ASSERT_EQ(found.decision, holds ? Decision::kLinearizable : Decision::kViolation);
    if (holds) {
      ASSERT_TRUE(IsLinearization(*model_, object.ops, found.order));
      return;
    }
    std::vector<ModelOp> cited;
    for (const uint32_t i : check.Explain(bounds).evidence) cited.push_back(object.ops[i]);
    ASSERT_FALSE(OracleOfModel(*model_, cited));
  }

  /// Tries all ways to call `left` more words, and to let operations return or time out.
  void Extend(const std::vector<ModelOp>& words, ObjectHistory* object, int left, Position now) {
    std::vector<ModelOp>& ops = object->ops;
    const auto open_get = [](const ModelOp& op) { return op.function == kGet && op.crashed(); };
    if (HasFatalFailure()) return;
    if (left == 0 && std::ranges::none_of(ops, open_get)) Compare(*object);
    for (size_t i = 0; left > 0 && i < words.size(); ++i) {
      ops.push_back(words[i]);
      ops.back().call = now;
      ops.back().ret = kNever;
      Extend(words, object, left - 1, now + 1);
      ops.pop_back();
    }
    // The order of adjacent returns means nothing, so only one is tried.
    for (size_t i = 0; i < ops.size() && ops[i].ret != now - 1; ++i) {
      if (!ops[i].crashed()) continue;
      ops[i].ret = now;
      Extend(words, object, left, now + 1);
      ops[i].ret = kNever;
    }
  }

  std::unique_ptr<Model> model_;
  uint64_t valid_ = 0, invalid_ = 0;
};

TEST_F(StringOracle, AgreesOnEveryTinyHistory) {
  const History history = ParseNotation(
      "p0: append(a) ok | p0: append(aa) ok | p0: put(a) ok | p0: delete() ok | "
      "p0: get()=\"\" | p0: get()=a | p0: get()=aa");
  ObjectHistory object = Use(history);
  const std::vector<ModelOp> words = std::exchange(object.ops, {});
  const int most = AskedHistories().value_or(10'000) >= 10'000 ? 4 : 3;
  for (int operations = 1; operations <= most; ++operations) Extend(words, &object, operations, 0);
  EXPECT_GT(valid_, 1000U);
  EXPECT_GT(invalid_, 1000U);
}

TEST_F(StringOracle, AgreesOnRandomHistories) {
  const std::vector<std::string> values[] = {
      {}, {"a"}, {"a", "b"}, {"", "a", "b"}, {"a", "aa", "ab", "b", "ba"}};
  const uint64_t count = Scaled(20'000);
  for (uint64_t seed = 0; seed < count; ++seed) {
    TestRandom random(~seed);
    const History history = MakeStringHistory({.operations = 4 + random.Below(7),
                                               .clients = 1 + random.Below(5),
                                               .put_percent = 10 * random.Below(4),
                                               .timeout_percent = 10 * random.Below(3),
                                               .values = values[seed % std::size(values)],
                                               .staleness = random.Below(4),
                                               .seed = seed});
    ObjectHistory object = Use(history, seed % 11 == 0 ? history.values().FindString("a") : kNull);
    for (ModelOp& op : object.ops) {
      const ModelOp& other = object.ops[random.Below(static_cast<uint32_t>(object.ops.size()))];
      if (op.function == kGet && random.Below(8) == 0) op.output = other.output;
    }
    ASSERT_NO_FATAL_FAILURE(Compare(object, seed % 2 == 0 ? 1 : UINT64_MAX)) << "seed " << seed;
  }
  EXPECT_GE(valid_, count / 10);
  EXPECT_GE(invalid_, count / 10);
}

TEST(StringChecker, DecidesFiftyClientsWithTimeouts) {
  for (const uint32_t puts : {0U, 10U}) {
    for (const size_t staleness : {0U, 200U}) {
      const History history =
          MakeStringHistory({.operations = 1000, .put_percent = puts, .staleness = staleness});
      EXPECT_EQ(CheckObject("kv-append", history, {}).verdict,
                staleness == 0 ? Verdict::kValid : Verdict::kInvalid);
    }
  }
}

TEST(StringChecker, AStaleGetCitesItsWritesAndOneThatItMisses) {
  const CheckResult result =
      ResultOf("kv-append",
               "p0: put(z) ok | p0: put(a) ok | p0: append(b) ok | p1: get()=ab | p2: put(c) ok | "
               "p1: get()=ab | p0: append(d) ok");
  ASSERT_EQ(result.anomalies.size(), 1U);
  EXPECT_THAT(result.anomalies[0].operations, testing::ElementsAre(1, 2, 4, 5));
  EXPECT_THAT(result.anomalies[0].explanation,
              testing::HasSubstr("That misses process 2's put of \"c\""));
}

}  // namespace
}  // namespace cleave
