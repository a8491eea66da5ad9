// Deletes and versioned registers, by example and against brute force.
#include <gtest/gtest.h>

#include "checkers/testing/tiny_run.h"
#include "checkers/testing/verdict_of.h"
#include "harness/history/reading/readings.h"

namespace cleave {
namespace {

TEST(RegisterDelete, MakesTheKeyAbsent) {
  const std::string deleted = "p0: w1 ok | p0: delete() ok | p0: ";
  EXPECT_EQ(VerdictOf("linearizable", deleted + "r=nil"), "valid");
  EXPECT_EQ(ResultOf("linearizable", deleted + "r=1").verdict, Verdict::kInvalid);
  // The weaker levels need to know which write was read, and null does not say that.
  EXPECT_EQ(VerdictOf("sequential-consistency", deleted + "r=1"), "unknown");
  EXPECT_EQ(VerdictOf("kv-append", "p0: append(a) ok | p0: delete() ok | p0: get()=\"\""), "valid");
}

TEST(RegisterDelete, AValueThatReturnsIsSaidToHaveComeBack) {
  const auto came_back = [](const std::string& notation) {
    const Anomaly anomaly = ResultOf("linearizable", notation).anomalies.at(0);
    EXPECT_EQ(anomaly.explanation.starts_with("A deleted value came back. A read returned 7"),
              anomaly.detail.contains("missed"));
    return anomaly.detail.contains("missed");
  };
  EXPECT_TRUE(came_back("p0: w7 ok | p1: delete() ok | p2: r=7"));
  EXPECT_FALSE(came_back("p0: delete() ok | p1: w7 ok | p2: r=nil"));
}

TEST(RegisterDelete, AnAnswerThatIsNoCountIsUnknown) {
  EXPECT_EQ(VerdictOf("linearizable", "p0: w5 ok | p0: delete()=5 | p0: r=nil"), "unknown");
  EXPECT_EQ(VerdictOf("linearizable", "p0: w5 ok | p0: delete(4) ok | p0: r=5"), "unknown");
}

TinyRun RandomRunWithDeletes(TestRandom* random) {
  TinyRun run = RandomTinyRun(random, 3);
  for (TinyCall& op : run) {
    const Json values[] = {nullptr, 1, 2, 0};
    op.f = std::array{"write", "delete", "read"}[random->Below(3)];
    if (op.f == "write") op.input = op.output = values[1 + random->Below(2)];
    if (op.f == "read") op.output = values[random->Below(3)];
    if (op.f == "delete") op.output = values[std::array{0, 0, 1, 3}[random->Below(4)]];
  }
  return run;
}

TEST(RegisterDelete, AgreesWithBruteForce) {
  const auto follows = [](const std::vector<const TinyCall*>& before, const TinyCall& next) {
    Json held;
    for (const TinyCall* op : before) held = op->f == "read" ? held : op->input;
    if (!next.ok() || next.f == "write") return true;
    if (next.f == "read") return next.output == held;
    return next.output.is_null() || next.output == (held.is_null() ? 0 : 1);
  };
  EXPECT_EQ(FirstDisagreement("linearizable", {}, RandomRunWithDeletes,
                              [&](const TinyRun& run) { return AnyTinyOrder(run, follows); }),
            "");
}

TinyRun RandomVersionedRun(TestRandom* random) {
  TinyRun run = RandomTinyRun(random, 3);
  uint32_t updates = 0;
  for (TinyCall& op : run) {
    op.f = std::array{"write", "write", "cas", "read"}[random->Below(4)];
    updates += op.f != "read" && !op.failed();
    const Json version = random->Below(3) == 0 ? Json() : Json(updates + random->Below(5) / 4);
    Json value = random->Below(2);
    if (op.f == "cas") {
      value = random->Below(2) == 0 ? Json::array({value}) : Json::array({random->Below(2), value});
    }
    op.output = Json::array({version, value});
    op.input = Json::array({random->Below(4) == 0 ? version : Json(), value});
  }
  return run;
}

TEST(VersionedRegister, AgreesWithBruteForce) {
  const auto follows = [](const std::vector<const TinyCall*>& before, const TinyCall& next) {
    Json held;
    size_t version = next.f == "read" ? 0 : 1;
    for (const TinyCall* op : before) {
      if (op->f == "read") continue;
      held = op->f == "cas" ? op->input[1].back() : op->input[1];
      ++version;
    }
    const Json& said = next.ok() ? next.output : next.input;
    if (!said[0].is_null() && said[0] != version) return false;
    if (next.f == "read") return said[1] == held;
    return next.f == "write" || said[1].size() == 1 || said[1][0] == held;
  };
  EXPECT_EQ(FirstDisagreement("versioned-register", {}, RandomVersionedRun,
                              [&](const TinyRun& run) { return AnyTinyOrder(run, follows); }),
            "");
}

TEST(VersionedRegister, AVersionInACompletionIsNoContradiction) {
  History history =
      ParseNotation("p0: write([null,4])=[1,4] | p1: write([null,5]) info | p0: read()=[1,4]");
  const OpenQuestions open = ApplyReading({}, &history);
  EXPECT_TRUE(open.updates.stored.empty() && open.updates.contradicting.empty());
}

}  // namespace
}  // namespace cleave
