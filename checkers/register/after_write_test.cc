// The checkers of object stores, on examples and against brute force.
#include "checkers/register/after_write.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <numeric>

#include "checkers/promise.h"
#include "checkers/register/linearizable.h"
#include "checkers/testing/oracle.h"
#include "checkers/testing/random_history.h"
#include "harness/history/notation.h"

namespace cleave {
namespace {

CheckResult ResultOfObjects(const char* checker, const History& history) {
  return RunChecker(*FindChecker(checker), history, {});
}

/// The name of the first anomaly, or else the verdict.
std::string OutcomeOfObjects(const char* checker, const std::string& notation) {
  const CheckResult result = ResultOfObjects(checker, ParseNotation(notation));
  return result.anomalies.empty() ? VerdictName(result.verdict) : result.anomalies[0].name;
}

/// The definition: each read, alone with all other operations, is linearizable.
bool EachReadFitsTheWrites(const History& history, const std::vector<uint32_t>& operations) {
  std::vector<uint32_t> writes, reads;
  for (const uint32_t i : operations)
    (history.operations()[i].function == kRead ? reads : writes).push_back(i);
  return std::ranges::all_of(reads, [&](uint32_t read) {
    std::vector<uint32_t> part = writes;
    part.insert(std::ranges::lower_bound(part, read), read);
    return OracleLinearizable(history, part, kNull);
  });
}

std::vector<uint32_t> AllOperationsOf(const History& history) {
  std::vector<uint32_t> all(history.operations().size());
  std::iota(all.begin(), all.end(), 0);
  return all;
}

TEST(ReadAfterWrite, AReadShowsEachEarlierWriteAndDelete) {
  const auto outcome = [](const char* text) { return OutcomeOfObjects("read-after-write", text); };
  EXPECT_EQ(outcome("p0: w1 ok | p0: w2 ok | p1: r=1"), "stale-read");
  EXPECT_EQ(outcome("p0: w1 ok | p1: r=nil"), "stale-read");
  EXPECT_EQ(outcome("p0: w1 ok | p0: delete() ok | p1: r=1"), "stale-read");
  EXPECT_EQ(outcome("p0: delete() ok | p0: w1 ok | p1: r=nil"), "stale-read");
  EXPECT_EQ(outcome("p0: w1 ok | p0: delete() info | p1: r=nil | p1: r=1"), "valid");
  EXPECT_EQ(outcome("p0: w1 ok | p0: w2 | p1: r=2 | p1: r=1 | p0: ok"), "valid");
  EXPECT_EQ(outcome("p0: w1 fail | p1: r=1"), "read-of-failed-write");
  EXPECT_EQ(outcome("p1: r=1 | p0: w1 ok"), "future-read");
  EXPECT_EQ(outcome("p0: w1 ok | p1: r=7"), "read-of-unwritten");
  EXPECT_EQ(outcome("p0: w1 ok | p0: w2 ok | p1: c1>3 saw=1"), "stale-read");
  EXPECT_EQ(outcome("p0: w1 ok"), "unknown");
}

TEST(ReadAfterWrite, AgreesWithBruteForceAndCitesAProof) {
  TestRandom random(1);
  int invalid = 0;
  constexpr int kHistories = 3000;
  for (int i = 0; i < kHistories; ++i) {
    const History history = RandomRegisterHistory(
        &random, {.unique = i % 2 == 0, .spoilt = 2, .cas = false, .mismatches = false});
    const CheckResult result = ResultOfObjects("read-after-write", history);
    const bool keeps = EachReadFitsTheWrites(history, AllOperationsOf(history));
    ASSERT_EQ(result.verdict != Verdict::kInvalid, keeps) << "history " << i;
    invalid += !keeps;
    for (const Anomaly& anomaly : result.anomalies) {
      std::vector<uint32_t> cited = anomaly.operations;
      std::ranges::sort(cited);
      ASSERT_FALSE(EachReadFitsTheWrites(history, cited)) << anomaly.explanation;
    }
  }
  EXPECT_GT(invalid, kHistories / 10);
  EXPECT_LT(invalid, kHistories * 9 / 10);
}

TEST(ReadAfterWrite, IsAPromiseOfRegistersAndFolders) {
  EXPECT_EQ(FollowPromise("linearizable", {kReadAfterWrite}).checker, "read-after-write");
  EXPECT_EQ(FollowPromise("listing", {kReadAfterWrite}).checker, "listing");
  EXPECT_EQ(FollowPromise("append", {kReadAfterWrite}).checker, "");
  EXPECT_TRUE(ForbidsStaleReads({kReadAfterWrite}));
}

TEST(Listing, ShowsEachEarlierChangeButNeedBeNoSnapshot) {
  const auto outcome = [](const char* text) { return OutcomeOfObjects("listing", text); };
  EXPECT_EQ(outcome("p0: a1 ok | p1: r=[]"), "unlisted");
  EXPECT_EQ(outcome("p0: a1 ok | p0: remove(1) ok | p1: r=[1]"), "still-listed");
  EXPECT_EQ(outcome(R"(p0: a1 ok | p1: r=[1,{"endless":"why"}])"), "endless-listing");
  EXPECT_EQ(outcome("p0: a1 ok | p1: r=[1,1]"), "duplicated");
  EXPECT_EQ(outcome("p0: a1 fail | p1: r=[1]"), "unexpected");
  EXPECT_EQ(outcome("p0: a.a1 ok | p1: b.r=[1]"), "unexpected");
  // The first page came before both adds, and the second one after them.
  const char* const paged = "p1: r | p0: a1 ok | p0: a2 ok | p1: =[2]";
  EXPECT_EQ(outcome(paged), "valid");
  EXPECT_EQ(OutcomeOfObjects("linearizable-set", paged), "reordered");
}

/// The same steps as the history of a folder, and as that of a register for each object.
struct FolderAndRegisters {
  static constexpr int kObjects = 2;
  std::string folder, registers[kObjects];

  explicit FolderAndRegisters(TestRandom* random) {
    struct Open {
      int process, object;  // -1 in a listing
    };
    std::vector<Open> open;
    for (int process = 0; process < 8 || !open.empty();) {
      if (process == 8 || (!open.empty() && random->Below(5) < 3)) {
        const auto at = open.begin() + random->Below(open.size());
        End(at->process, at->object, random);
        open.erase(at);
        continue;
      }
      const int object = static_cast<int>(random->Below(kObjects + 1)) - 1;
      const bool adds = random->Below(3) > 0;
      const std::string change = (adds ? "add(" : "remove(") + std::to_string(object) + ")";
      Step(process, object, object < 0 ? "r" : change, object < 0 ? "r" : adds ? "w1" : "wnil");
      open.push_back({process++, object});
    }
  }

  void Step(int process, int object, const std::string& of_folder, const std::string& of_register) {
    const std::string who = "p" + std::to_string(process) + ": ";
    if (!of_folder.empty()) folder += who + of_folder + "\n";
    for (int i = 0; i < kObjects && !of_register.empty(); ++i) {
      if (object < 0 || object == i) registers[i] += who + of_register + "\n";
    }
  }

  void End(int process, int object, TestRandom* random) {
    constexpr const char* kOutcomes[] = {"ok", "ok", "ok", "info", "fail"};
    const char* const outcome = kOutcomes[random->Below(std::size(kOutcomes))];
    if (object >= 0) return Step(process, object, outcome, outcome);
    std::string listed;
    for (int i = 0; i < kObjects; ++i) {
      const bool present = random->Below(2) == 0;
      Step(process, i, "", present ? "=1" : "=nil");
      if (present) listed += (listed.empty() ? "" : ",") + std::to_string(i);
    }
    Step(process, -1, "=[" + listed + "]", "");
  }
};

TEST(Listing, AgreesWithBruteForceOnARegisterForEachObject) {
  TestRandom random(2);
  int invalid = 0;
  constexpr int kHistories = 2000;
  for (int i = 0; i < kHistories; ++i) {
    const FolderAndRegisters drawn(&random);
    const bool keeps = std::ranges::all_of(drawn.registers, [](const std::string& notation) {
      const History history = ParseNotation(notation);
      return EachReadFitsTheWrites(history, AllOperationsOf(history));
    });
    const Verdict verdict = ResultOfObjects("listing", ParseNotation(drawn.folder)).verdict;
    ASSERT_EQ(verdict != Verdict::kInvalid, keeps) << drawn.folder;
    invalid += !keeps;
  }
  EXPECT_GT(invalid, kHistories / 10);
  EXPECT_LT(invalid, kHistories * 9 / 10);
}

TEST(Conditions, OnlyAWrongCasOrAnImpossibleReadBreaksThem) {
  const auto outcome = [](const char* text) { return OutcomeOfObjects("conditions", text); };
  EXPECT_EQ(outcome("p0: cnil>1 ok | p1: cnil>2 ok"), "double-cas");
  EXPECT_EQ(outcome("p0: cnil>1 ok | p1: r=nil | p1: cnil>2 mismatch"), "valid");
  EXPECT_EQ(outcome("p0: cnil>1 ok | p1: cnil>2 mismatch | p1: r=2"), "read-of-failed-write");
  EXPECT_EQ(outcome("p0: w1 ok | p0: delete() ok | p1: c1>2 ok"), "non-linearizable");
  EXPECT_EQ(outcome("p0: w1 ok | p1: c1>2 mismatch"), "non-linearizable");
}

TEST(Conditions, AreKeptOnlyIfOneCasSucceededAndOneMetAMismatch) {
  for (const char* text : {"p0: w1 ok | p1: r=1", "p0: w1 ok | p1: c1>2 ok | p1: c1>3 info",
                           "p0: w1 ok | p1: c1>2 info | p1: c5>3 mismatch"}) {
    EXPECT_EQ(OutcomeOfObjects("conditions", text), "unknown") << text;
  }
}

TEST(Conditions, AloneHoldOnEveryLinearizableHistoryAndFindWhatWritesProve) {
  TestRandom random(4);
  int invalid = 0;
  for (int i = 0; i < 2000; ++i) {
    const History history = RandomRegisterHistory(&random, {.unique = i % 2 == 0, .spoilt = 2});
    std::vector<uint32_t> writes = AllOperationsOf(history);
    const bool keeps_all = OracleLinearizable(history, writes, kNull);
    std::erase_if(writes, [&](uint32_t op) {
      return history.operations()[op].function == kRead || history.operations()[op].has_observed;
    });
    const bool keeps_writes = OracleLinearizable(history, writes, kNull);
    invalid += !keeps_writes;
    if (keeps_writes && !keeps_all) continue;
    for (const bool fresh : {false, true})
      ASSERT_EQ(JudgeConditionsAlone(history, {}, fresh).verdict != Verdict::kInvalid, keeps_all);
  }
  EXPECT_GT(invalid, 50);
}

TEST(Conditions, AgreeWithBruteForce) {
  TestRandom random(3);
  int invalid = 0;
  constexpr int kHistories = 3000;
  for (int i = 0; i < kHistories; ++i) {
    const History history = RandomRegisterHistory(&random, {.unique = i % 2 == 0, .spoilt = 2});
    const auto ops = history.operations();
    const auto is_lagging_read = [&](uint32_t read) {
      const auto explains = [&](const Operation& op) {
        if (op.function == kRead || op.outcome == Outcome::kFail) return false;
        const ValueId written =
            op.function == kCas ? history.values().Elements(op.input)[1] : op.input;
        return written == ops[read].output && op.call < ops[read].ret;
      };
      return (ops[read].function == kRead || ops[read].has_observed) &&
             (ops[read].output == kNull || std::ranges::any_of(ops, explains));
    };
    std::vector<uint32_t> judged = AllOperationsOf(history);
    std::erase_if(judged, is_lagging_read);
    const bool keeps = OracleLinearizable(history, judged, kNull);
    ASSERT_EQ(ResultOfObjects("conditions", history).verdict != Verdict::kInvalid, keeps) << i;
    invalid += !keeps;
  }
  EXPECT_GT(invalid, kHistories / 20);
}

}  // namespace
}  // namespace cleave
