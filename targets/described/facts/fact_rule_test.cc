// Tests the parser and the arithmetic of rules with tables.
#include "targets/described/facts/fact_rule.h"

#include <gmock/gmock.h>

namespace cleave {
namespace {

TEST(RuleComparisons, AreExact) {
  const Json values = ParseJson(R"({"a": 1, "b": 2, "zero": 0, "none": -1, "half": 0.5, "max": 3,
                                    "top": 18446744073709551615, "raft.last-index": 9, "t": "x"})");
  for (const char* rule :
       {"a <= b", "a<=1", "a < b", "b >= a", "b >= 2", "b > a", "a != b", "b != a", " a+1 == b\t",
        "b - a - 1 == 0", "b-1 == a", "zero - 1 < a", "none == -1", "half + half == a",
        "top - 1 < top", "top + 1 > top", "none < top", "max(a, 7, b) == 7", "max == 3",
        "min (b, max(a, zero)) + 1 == b", "raft.last-index == 9"}) {
    EXPECT_EQ(FactRule(rule).Holds(values), true) << rule;
  }
  for (const char* rule : {"b <= a", "a < 1", "b < a", "a >= b", "a > 1", "a > b", "a == b",
                           "b == a", "a != 1", "top == 18446744073709551614"}) {
    EXPECT_EQ(FactRule(rule).Holds(values), false) << rule;
  }
  for (const char* rule : {"a <= c", "a <= max(b, c)", "a != t", "b-a == 1"}) {
    EXPECT_EQ(FactRule(rule).Holds(values), std::nullopt) << rule;
  }
}

TEST(RuleComparisons, SayWhatTheyHaveExpected) {
  const std::vector<std::pair<std::string, std::string>> rows = {
      {"", "a name or a whole number at its end"},
      {"a", "== or != at its end"},
      {"a = b", "== or != before '= b'"},
      {"a ≤ b", "before '≤ b'"},
      {"a * 2 < b", "before '* 2 < b'"},
      {"a <=", "a name or a whole number at its end"},
      {"a < 0x10", "whole number before '0x10'"},
      {"$.a < b", "before '$.a < b'"},
      {"a <= b <= c", "the end of the rule before '<= c'"},
      {"a < b and b < c", "the end of the rule"},
      {"a < max(b)", "a comma"},
      {"a < max(b, c", "')' at its end"},
      {"a < abs(b)", "max or min"},
      {"1 < 2", "the name of a value"},
      {"a < " + std::string(400, 'b'), "at most 300"}};
  for (const auto& row : rows) {
    EXPECT_THAT([&] { return FactRule(row.first); },
                testing::ThrowsMessage<std::invalid_argument>(testing::HasSubstr(row.second)))
        << row.first;
  }
}

TEST(RuleComparisons, HaveWordsThatTellThemApart) {
  const std::vector<std::pair<std::string, std::string>> rows = {
      {"a<=b", "a at most b"},
      {"a  <  b - 1", "a below b minus 1"},
      {"a >= max(b, c + 1)", "a at least max b c plus 1"},
      {"a >= max(b, c) + 1", "a at least max b c end plus 1"}};
  for (const auto& [rule, words] : rows) EXPECT_EQ(FactRule(rule).words(), words);
}

}  // namespace
}  // namespace cleave
