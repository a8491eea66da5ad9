// Which operations a finding of the audit cites.

#include <gtest/gtest.h>

#include "harness/history/notation.h"
#include "harness/verdict/run_checks.h"

namespace cleave {
namespace {

using Cited = std::vector<uint32_t>;

Cited CitedForClues(const std::string& history, const std::string& clues) {
  TestRecord test;
  test.audit = ParseJson(R"({"findings": [{"name": "diverged", "clues": )" + clues + "}]}");
  const RecordedRun run = {"", ParseNotation(history), test, Json()};
  const auto result = JudgeAudit({run, test, Judges(), Judgement()});
  return result.value_or(CheckResult()).anomalies.at(0).operations;
}

TEST(AuditEvidence, HasOnlyWritesToTheObject) {
  const std::string writes = "p0: k0.w2 ok\np0: k1.w3 ok\n";
  EXPECT_EQ(CitedForClues(writes, R"(["row/2", "2", "Rome", "Bern"])"), Cited());
  EXPECT_EQ(CitedForClues(writes, R"(["key/k1", "k1", "2"])"), Cited{1});
  EXPECT_EQ(CitedForClues(writes, R"(["key/k9", "k9", "2"])"), Cited());
}

TEST(AuditEvidence, ARequestMustHaveTheWholeName) {
  const std::string requests = R"(p0: k1.request({"text":"DEL,s1:a"}) ok
                                  p0: k1.request({"text":"DEL,s1:a.5"}) ok
                                  p0: k2.request({"text":"DEL,s2:a.7"}) ok)";
  EXPECT_EQ(CitedForClues(requests, R"(["s1:a", "a"])"), Cited{0});
  EXPECT_EQ(CitedForClues(requests, R"(["s1:a.5", "a.5"])"), Cited{1});
  EXPECT_EQ(CitedForClues(requests, R"(["s1:a.7", "a.7"])"), Cited());
}

TEST(AuditEvidence, AValueLeadsOnlyToItsSingleWrite) {
  const std::string adds = "p0: a2 ok\np0: a7 ok\np0: a2 ok\n";
  EXPECT_EQ(CitedForClues(adds, R"(["set", "set", "7"])"), Cited{1});
  EXPECT_EQ(CitedForClues(adds, R"(["counter", "counter", "2"])"), Cited());
  EXPECT_EQ(CitedForClues(adds, R"(["row/7", "7", "Rome"])"), Cited());
}

}  // namespace
}  // namespace cleave
