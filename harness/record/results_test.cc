// What results.json gives back, also if it is old or damaged.
#include "harness/record/results.h"

#include <gmock/gmock.h>

#include "harness/history/notation.h"

namespace cleave {
namespace {

std::string KindOfStored(const Json& anomaly) {
  Json results;
  results["checkers"][0]["anomalies"][0] = anomaly;
  return JudgementFromJson(results).results.at(0).anomalies.at(0).kind;
}

TEST(ReadResults, ACheckComesBackAsItWasWritten) {
  const History history = ParseNotation("p0: w1 ok | p0: w2 ok | p1: r=1");
  std::vector<CheckResult> checks(3);
  checks[0] = {"linearizable", Verdict::kInvalid, "1 key", {}, 4, {{"keys", 1}}};
  checks[0].anomalies = {{"stale-read", "It was stale.", {1, 2}, kNoKey, {{"count", 4}}}};
  checks[1] = {"terms", Verdict::kUnknown, "out of time", {}, 0, nullptr};
  checks[2].checker = "audit";
  checks[2].applies = false;
  Json results = {{"verdict", "invalid"}};
  for (const CheckResult& check : checks) results["checkers"].push_back(ToJson(check, history));

  const Judgement read = JudgementFromJson(results, history);
  EXPECT_EQ(read.verdict, Verdict::kInvalid);
  for (size_t i = 0; i < checks.size(); ++i)
    EXPECT_EQ(ToJson(read.results.at(i), history), results["checkers"][i]);
  EXPECT_THAT(read.results[0].anomalies.at(0).operations, testing::ElementsAre(1, 2));
}

TEST(ReadResults, AFileWithoutAVerdictIsNoPass) {
  for (const char* text : {"null", "7", "{}", R"({"verdict": "fine"})", R"({"verdict": true})"}) {
    const Judgement read = JudgementFromJson(ParseJson(text));
    EXPECT_FALSE(read.judged) << text;
    EXPECT_EQ(read.verdict, Verdict::kUnknown) << text;
  }
}

TEST(ReadResults, AnOlderAnomalyGetsItsKind) {
  const std::pair<const char*, const char*> kinds[] = {
      {"stale-read", "stale read"},   {"stale", "stale read"},       {"lost", "lost write"},
      {"lost-update", "lost update"}, {"double-cas", "lost update"}, {"two-holders", "two holders"},
      {"duplicated", "duplicate"},    {"G2-item", "G2-item"}};
  for (const auto& [name, kind] : kinds) EXPECT_EQ(KindOfStored({{"name", name}}), kind);
  EXPECT_EQ(KindOfStored({{"name", "stale"}, {"detail", {{"row", "order 5"}}}}), "stale row");
  for (const std::string kind : {"write skew", "read-only anomaly"}) {
    Json cycle = {{"name", "G2-item"}, {"explanation", "T1 …. This is a " + kind + ": …"}};
    EXPECT_EQ(KindOfStored(cycle), kind);
    cycle["kind"] = "G2-item";
    EXPECT_EQ(KindOfStored(cycle), "G2-item");
  }
}

TEST(ReadResults, AnOlderReasonIsWhole) {
  const Json results = ParseJson(R"({"checkers": [{"checker": "failovers", "reason": "1 change",
      "data": {"reason-continued": "; some reads succeeded"}}]})");
  EXPECT_EQ(JudgementFromJson(results).results.at(0).reason, "1 change; some reads succeeded");
}

}  // namespace
}  // namespace cleave
