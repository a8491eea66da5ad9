// Compares the values of a register with those of all orders of its operations.
#include "reports/drawing/register_values.h"

#include <gtest/gtest.h>

#include <numeric>
#include <set>

#include "harness/base/random.h"
#include "harness/history/notation.h"

namespace cleave {
namespace {

/// Tries every order of the operations that `done` lacks, and adds each value just after `now`.
void AddValuesOfAllOrders(const History& history, Position now, unsigned done, ValueId value,
                          std::set<ValueId>* values) {
  const auto ops = history.operations();
  Position first_end = kNever;
  for (size_t i = 0; i < ops.size(); ++i) {
    if ((done >> i & 1) == 0) first_end = std::min(first_end, ops[i].ret);
  }
  if (first_end > now) values->insert(value);
  for (size_t i = 0; i < ops.size(); ++i) {
    if ((done >> i & 1) != 0 || ops[i].call > std::min(now, first_end)) continue;
    const bool reads = ops[i].function == kRead;
    if (reads && value != kNoValue && value != ops[i].output) continue;
    AddValuesOfAllOrders(history, now, done | 1U << i, reads ? ops[i].output : ops[i].input,
                         values);
  }
}

/// Three processes read and write the values 1 to 3.
std::string RandomRegisterNotation(Random& random) {
  std::string text = "p9: w1 ok";
  std::string answers[3];
  for (int step = 0; step < 13; ++step) {
    const int64_t process = step < 10 ? random.Between(0, 2) : step - 10;
    const std::string name = " | p" + std::to_string(process) + ": ";
    const std::string value = std::to_string(random.Between(1, 3));
    if (!answers[process].empty()) {
      text += name + std::exchange(answers[process], "");
    } else if (step < 10 && random.Chance(0.5)) {
      text += name + "w" + value;
      answers[process] = "ok";
    } else if (step < 10) {
      text += name + "r=" + value;
    }
  }
  return text;
}

TEST(RegisterValues, AreThoseOfAllOrdersAndShownOnlyIfTheyRuleOutTheWrongRead) {
  Random random(1);
  int proofs = 0;
  for (int round = 0; round < 200; ++round) {
    const std::string notation = RandomRegisterNotation(random);
    const History history = ParseNotation(notation);
    std::vector<uint32_t> all(history.operations().size());
    std::iota(all.begin(), all.end(), 0);
    const auto values_after = [&](Position now) {
      std::set<ValueId> values;
      AddValuesOfAllOrders(history, now, 0, kNoValue, &values);
      return std::vector(values.begin(), values.end());
    };
    for (const uint32_t wrong : all) {
      const Position end = history.operations()[wrong].ret;
      const std::vector<RegisterValues> spans = ValuesOfRegister(history, all, wrong);
      ASSERT_EQ(!spans.empty(), values_after(end).empty() && !values_after(end - 1).empty())
          << notation;
      if (spans.empty()) continue;
      ++proofs;
      Position now = history.operations()[0].ret;
      for (const RegisterValues& span : spans) {
        ASSERT_EQ(span.from, now) << notation;
        for (; now < span.to; ++now) ASSERT_EQ(span.values, values_after(now)) << notation;
      }
      EXPECT_EQ(now, end) << notation;
    }
  }
  EXPECT_GT(proofs, 50);
}

TEST(RegisterValues, FollowACasAndAnOpenWriteButNoSet) {
  const History history = ParseNotation("p0: w1 ok | p0: c1>2 ok | p1: w3 info | p2: r=1");
  const std::vector<uint32_t> all = {0, 1, 2, 3};
  std::string seen;
  for (const RegisterValues& span : ValuesOfRegister(history, all, 3)) {
    for (const ValueId value : span.values) seen += history.values().ToText(value);
    seen += " ";
  }
  EXPECT_EQ(seen, "1 12 2 23 ");
  const History set = ParseNotation("p0: r=[1] | p1: r=[]");
  EXPECT_TRUE(ValuesOfRegister(set, std::span(all).first(2), 1).empty());
}

TEST(RegisterValues, MayBeNewerOnceAWriteOutsideOfTheProofWasCalled) {
  const History history = ParseNotation("p0: w1 ok | p0: w2 ok | p0: w3 ok | p2: r=1");
  const std::vector<RegisterValues> spans = ValuesOfRegister(history, std::array{0U, 1U, 3U}, 3);
  ASSERT_EQ(spans.size(), 3u);
  EXPECT_FALSE(spans[1].or_newer);
  EXPECT_TRUE(spans[2].or_newer);
}

}  // namespace
}  // namespace cleave
