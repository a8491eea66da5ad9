// Which check of a run on a bucket takes the blame, and what it takes to pass one.
#include "harness/verdict/s3_checks.h"

#include <gtest/gtest.h>

#include "harness/history/notation.h"

namespace cleave {
namespace {

/// "conditions:invalid etags:invalid", without the valid ones.
std::string S3ChecksThatFail(const std::string& notation, const char* upload = "put") {
  const History history = ParseNotation(notation);
  TestOptions test;
  test.target_flags["upload"] = upload;
  std::vector<CheckResult> results = {RunChecker(*FindChecker("conditions"), history, {})};
  AddS3Checks(history, test, {}, &results);
  std::string failed;
  for (const CheckResult& result : results) {
    if (result.verdict == Verdict::kValid) continue;
    failed += (failed.empty() ? "" : " ") + result.checker + ":" + VerdictName(result.verdict);
  }
  return failed;
}

std::string AfterDecidedRace(const std::string& more) {
  return "p0: k0.w1 ok | p0: k0.r=1 | p0: k0.c1>2 | p1: k0.c1>3 mismatch | p0: ok | " + more;
}

TEST(S3Checks, AConditionNeedsARaceThatTheStoreHasDecided) {
  const std::string begin = "p0: k0.w1 ok | p0: k0.r=1 | ";
  EXPECT_EQ(S3ChecksThatFail(AfterDecidedRace("p0: k0.r=2")), "");
  // A rival that is throttled or meets a conflict has raced too.
  EXPECT_EQ(
      S3ChecksThatFail(begin + "p0: k0.c1>2 | p1: k0.c1>3 info | p0: ok | p0: k0.c1>4 mismatch"),
      "");
  for (const char* rest :
       {"p0: k0.c1>2 ok | p1: k0.c1>3 mismatch", "p0: k0.c1>2 | p1: k0.c1>3 saw=2 | p0: ok",
        "p0: k0.c1>2 | p1: k0.c1>3 info | p0: ok | p0: k0.c7>4 mismatch",
        "p0: k0.c1>2 | p1: k0.c1>3 mismatch | p0: info"}) {
    EXPECT_EQ(S3ChecksThatFail(begin + rest), "conditions:unknown") << rest;
  }
}

TEST(S3Checks, UploadsInPartsNeedTheirOwnRace) {
  std::string throttled = "p0: k3.w1 ok";
  for (int n = 2; n < 20; ++n) throttled += " | p0: k3.c1>" + std::to_string(n) + " fail abort";
  EXPECT_EQ(S3ChecksThatFail(AfterDecidedRace(throttled), "mixed"), "conditions:unknown");
  EXPECT_EQ(S3ChecksThatFail(AfterDecidedRace("p0: k7.w1 fail no-uploads | " + throttled), "mixed"),
            "");
}

TEST(S3Checks, ABreachIsPutToItsOwnCheck) {
  const std::pair<const char*, const char*> breaches[] = {
      {"p0: k0.r=1", "read-after-write:invalid"},
      {"p0: k0.r=damaged", "read-after-write:invalid"},
      {"p0: k0.r fail abort", "read-after-write:unknown"},
      {"p0: k0.r=3", "conditions:invalid"},
      {"p0: k0.r fail shared-etag", "etags:invalid"},
      // A wrong read does not hide a wrong condition.
      {"p0: k0.r=damaged | p0: k0.c2>4 mismatch", "conditions:invalid read-after-write:invalid"},
      // Only a read can show that a create has replaced a plain write, unless reads lag.
      {"p0: k1.cnil>5 | p1: k1.w6 ok | p0: ok | p0: k1.r=5", "conditions:invalid"},
      {"p0: k1.cnil>5 | p1: k1.w6 ok | p0: ok | p0: k1.r=5 | p0: k0.r=1",
       "read-after-write:invalid"}};
  for (const auto& [more, failed] : breaches)
    EXPECT_EQ(S3ChecksThatFail(AfterDecidedRace(more)), failed) << more;
}

}  // namespace
}  // namespace cleave
