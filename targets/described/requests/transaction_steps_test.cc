// Tests how the steps of a transaction become a request, and how their results come back.
#include "targets/described/requests/transaction_steps.h"

#include <gtest/gtest.h>

#include "harness/base/random.h"

namespace cleave {
namespace {

TransactionSteps StepsOfFile(const std::string& type, const std::string& text) {
  return {JsonReader(ParseJson(text)), type};
}

TEST(TransactionSteps, TakeTheFormOfTheirTemplates) {
  const Json steps = ParseJson(R"([["r", "k1", null], ["w", "k2", 7]])");
  EXPECT_EQ(StepsOfFile("wr", "{}").Fill(steps), steps);
  const auto own = StepsOfFile("wr", R"({"steps": {"r": {"get": "{key:digits}"},
                                                   "w": {"put": "{key}", "to": "{value:text}"}}})");
  EXPECT_EQ(DumpJson(own.Fill(steps)), R"([{"get":1},{"put":"k2","to":"7"}])");
  for (const char* wrong : {R"({"steps": {"r": "{key}", "w": "{key}"}})",
                            R"({"steps": {"r": "{key} {port}", "w": "{key} {value}"}})",
                            R"({"steps": {"r": "{key}", "append": "{key} {value}"}})"}) {
    EXPECT_THROW(StepsOfFile("wr", wrong), UsageError) << wrong;
  }
}

TEST(TransactionSteps, EachReadGetsItsOwnResult) {
  const TransactionSteps form = StepsOfFile("append", R"({"result": "$.list"})");
  for (Random random(1); random.Chance(0.995);) {
    const bool only_reads = random.Chance(0.5);
    Json sent = Json::array(), expected = sent, results = sent;
    for (int64_t n = random.Between(1, 5); n > 0; --n) {
      const bool reads = random.Chance(0.5);
      const Json list = random.Chance(0.2) ? Json() : Json::array({n, n + 1});
      sent.push_back(Json::array({reads ? "r" : "append", "k", reads ? Json() : Json(n)}));
      expected.push_back(sent.back());
      if (reads) expected.back()[2] = list;
      if (reads) results.push_back({{"list", list}});
      if (!reads && !only_reads) results.push_back("done");
    }
    EXPECT_EQ(form.Answered(sent, results), std::optional<Json>(std::in_place, expected));
    for (int i = 0; i < 6; ++i) results.push_back({{"list", nullptr}});
    EXPECT_FALSE(form.Answered(sent, results).has_value());
  }
}

TEST(TransactionSteps, AnErrorIsNoEmptyList) {
  const Json read = ParseJson(R"([["r", "k", null]])");
  for (const char* results : {R"([{"error": "busy"}])", R"([{"list": "busy"}])", "[]", R"("x")"}) {
    EXPECT_FALSE(
        StepsOfFile("append", R"({"result": "$.list"})").Answered(read, ParseJson(results)));
  }
}

}  // namespace
}  // namespace cleave
