// Compares the checkers linearizable, append and set with brute force, on every tiny history and on
// many random ones (CLEAVE_ORACLE_HISTORIES, 100,000 unless set). Brute force also judges the
// evidence of every invalid verdict: the cited operations must be impossible by themselves.
#include "checkers/testing/oracle.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <utility>

#include "checkers/register/linearizable.h"
#include "checkers/register/register_frontier.h"
#include "checkers/register/register_zones.h"
#include "checkers/set/set.h"
#include "checkers/testing/asked_histories.h"
#include "checkers/testing/random_history.h"
#include "checkers/transactions/lists/append.h"
#include "checkers/transactions/lists/append_replay.h"
#include "harness/history/notation.h"

namespace cleave {
namespace {

uint64_t HowMany() { return AskedHistories().value_or(100'000); }

std::string Text(const History& history) {
  std::string text;
  for (size_t i = 0; i < history.operations().size(); ++i) {
    const Operation& op = history.operations()[i];
    text += "[" + std::to_string(op.call) + "," +
            (op.ret == kNever ? std::string("∞") : std::to_string(op.ret)) + "] " +
            history.Describe(i) + "\n";
  }
  return text;
}

/// Compares the verdict with brute force, and checks that the cited operations are impossible by
/// themselves.
testing::AssertionResult Agrees(const History& history, int* invalid) {
  const bool expected = OracleLinearizable(history, kNull);
  const CheckResult result = CheckLinearizable(history, {});
  if (result.verdict != (expected ? Verdict::kValid : Verdict::kInvalid)) {
    return testing::AssertionFailure() << "the oracle says " << expected << ", the checker "
                                       << VerdictName(result.verdict) << ":\n"
                                       << result.reason << "\n"
                                       << Text(history);
  }
  *invalid += !expected;
  for (const Anomaly& anomaly : result.anomalies) {
    if (OracleLinearizable(history, anomaly.operations, kNull)) {
      std::string cited;
      for (const uint32_t i : anomaly.operations) cited += std::to_string(i) + " ";
      return testing::AssertionFailure()
             << "evidence " << cited << "is possible: " << anomaly.explanation << "\n"
             << Text(history);
    }
  }
  return testing::AssertionSuccess();
}

/// Judges every history that adds `left` more operations from the alphabet, in every interleaving.
void Enumerate(const std::vector<std::string>& alphabet, int left, const std::string& so_far,
               const std::vector<std::string>& open, uint64_t* count, int* invalid) {
  if (left == 0 && open.empty()) {
    ++*count;
    const History history = ParseNotation(so_far);
    const auto agrees = Agrees(history, invalid);
    ASSERT_TRUE(agrees) << so_far;
    return;
  }
  if (left > 0 && open.size() < 3) {
    for (const std::string& word : alphabet) {
      auto opened = open;
      opened.push_back(word);
      Enumerate(alphabet, left - 1, so_far + word + " ", opened, count, invalid);
      if (testing::Test::HasFatalFailure()) return;
    }
  }
  for (size_t i = 0; i < open.size(); ++i) {
    auto rest = open;
    rest.erase(rest.begin() + static_cast<std::ptrdiff_t>(i));
    for (const char* end : {"! ", "~ "}) {
      if (end[0] == '~' && open[i][0] == 'r') continue;
      Enumerate(alphabet, left, so_far + open[i] + end, rest, count, invalid);
      if (testing::Test::HasFatalFailure()) return;
    }
  }
}

TEST(Oracle, EveryTinyRegisterHistoryGetsTheSameVerdict) {
  uint64_t count = 0;
  int invalid = 0;
  for (int operations = 1; operations <= 3; ++operations) {
    Enumerate({"w1", "w2", "r?1", "r?2", "r?nil", "c1>2", "cnil>1"}, operations, "", {}, &count,
              &invalid);
    if (HasFatalFailure()) return;
  }
  // Histories of four operations use fewer words. All words meet in the histories of three.
  Enumerate({"w1", "r?1", "r?2", "r?nil", "c1>2"}, 4, "", {}, &count, &invalid);
  RecordProperty("histories", std::to_string(count));
  printf("%llu histories\n", static_cast<unsigned long long>(count));
  EXPECT_GT(invalid, 1000);
  EXPECT_GT(count - static_cast<uint64_t>(invalid), 1000u);
}

TEST(Oracle, RandomRegisterHistoriesGetTheSameVerdict) {
  const uint64_t count = HowMany();
  int invalid = 0;
  TestRandom random(2026);
  for (uint64_t i = 0; i < count; ++i) {
    RandomRegisterOptions options;
    options.operations = 3 + random.Below(9);
    options.concurrency = 1 + random.Below(6);
    options.values = 1 + random.Below(4);
    options.unique = random.Below(2) == 0;
    options.crash_percent = random.Below(3) * 20;
    options.fail_percent = random.Below(2) * 10;
    options.spoilt = random.Below(3);
    options.cas = random.Below(4) != 0;
    options.mismatches = random.Below(3) != 0;
    const History history = RandomRegisterHistory(&random, options);
    ASSERT_TRUE(Agrees(history, &invalid)) << "history number " << i;
  }
  RecordProperty("invalid", invalid);
  EXPECT_GT(invalid, static_cast<int>(count / 20));
  EXPECT_LT(invalid, static_cast<int>(count - count / 10));
}

TEST(Oracle, TheFrontierGivesTheSameVerdictWithAnyBeam) {
  const uint64_t count = HowMany();
  TestRandom random(99);
  std::vector<uint32_t> scratch;
  for (uint64_t i = 0; i < count; ++i) {
    RandomRegisterOptions options;
    options.operations = 4 + random.Below(9);
    options.concurrency = 2 + random.Below(5);
    options.values = 1 + random.Below(4);
    options.unique = random.Below(4) == 0;
    options.crash_percent = random.Below(4) * 15;
    options.spoilt = random.Below(3);
    options.mismatches = random.Below(3) != 0;
    const History history = RandomRegisterHistory(&random, options);
    const ByKey keys(history);
    const RegisterKey key = ExtractRegister(history, keys, 0, kNull, &scratch);
    FrontierBounds bounds{Budget(std::chrono::minutes(1))};
    if (random.Below(2) == 0) bounds.first_beam = 1 + random.Below(3);
    const bool expected = OracleLinearizable(history, kNull);
    const FrontierResult result = CheckFrontier(key.ops, key.values.size(), bounds);
    ASSERT_EQ(result.decision, expected ? FrontierResult::Decision::kLinearizable
                                        : FrontierResult::Decision::kViolation)
        << "history number " << i << "\n"
        << Text(history);
  }
}

/// Tries every order of the operations that are not `done`.
bool OracleOfRegisterOps(const std::vector<RegisterOp>& ops, uint32_t done, uint32_t value,
                         std::set<std::pair<uint32_t, uint32_t>>* failed) {
  Position horizon = kNever;
  for (uint32_t i = 0; i < ops.size(); ++i) {
    if ((done >> i & 1) == 0) horizon = std::min(horizon, ops[i].ret);
  }
  if (horizon == kNever) return true;
  if (!failed->emplace(done, value).second) return false;
  for (uint32_t i = 0; i < ops.size(); ++i) {
    const RegisterOp& op = ops[i];
    if ((done >> i & 1) != 0 || op.call > horizon) continue;
    if (op.demands() && (op.a == value) == (op.kind == RegisterOp::Kind::kDiffer)) continue;
    if (OracleOfRegisterOps(ops, done | 1U << i, op.changes() ? op.b : value, failed)) return true;
  }
  return false;
}

TEST(Oracle, FailedCasThatTheZonesPlaceAreLinearizable) {
  const uint64_t count = HowMany();
  TestRandom random(100);
  std::vector<uint32_t> scratch;
  uint64_t possible = 0, placed = 0, impossible = 0;
  for (uint64_t i = 0; i < 4 * count; ++i) {
    RandomRegisterOptions options;
    options.operations = 4 + random.Below(9);
    options.concurrency = 1 + random.Below(5);
    options.unique = true;
    options.crash_percent = random.Below(4) * 15;
    options.spoilt = random.Below(3);
    const History history = RandomRegisterHistory(&random, options);
    RegisterKey key = ExtractRegister(history, ByKey(history), 0, kNull, &scratch);
    for (RegisterOp& op : key.ops) {  // a read that says the opposite is hard to place
      const bool turns = op.kind == RegisterOp::Kind::kRead && random.Below(3) == 0;
      if (turns) op.kind = RegisterOp::Kind::kDiffer;
    }
    const ZoneResult zones = CheckZones(key, 1);
    if (!zones.ignored_mismatch || zones.count > 0) continue;
    std::set<std::pair<uint32_t, uint32_t>> failed;
    const bool holds = OracleOfRegisterOps(key.ops, 0, RegisterKey::kInitial, &failed);
    ASSERT_TRUE(holds || !zones.mismatches_fit) << "history number " << i << "\n" << Text(history);
    ++(holds ? possible : impossible);
    placed += zones.mismatches_fit;
  }
  EXPECT_GT(placed, possible * 3 / 4);
  EXPECT_GT(impossible, possible / 10);
}

/// Whether the fast replay alone puts all transactions in order. Otherwise the checker takes
/// longer, with the same verdict.
bool IsReplayed(const History& history) {
  const Budget budget(std::chrono::minutes(1));
  AppendHistory appends(history, budget);
  CheckResult result;
  ModelVerdict verdict({}, &result);
  CheckObservations(&appends, &verdict);
  const std::vector<bool> done = Replay(appends);
  return std::count(done.begin(), done.end(), false) == 0;
}

TEST(Oracle, RandomAppendHistoriesGetTheSameVerdict) {
  const uint64_t count = HowMany() / 2;
  uint64_t invalid = 0, own_later = 0;
  TestRandom random(7);
  for (uint64_t i = 0; i < count; ++i) {
    RandomAppendOptions options;
    options.transactions = 2 + random.Below(6);
    options.concurrency = 1 + random.Below(4);
    options.keys = 1 + random.Below(3);
    options.crash_percent = random.Below(3) * 15;
    options.fail_percent = random.Below(2) * 10;
    options.spoilt = random.Below(3);
    const History history = RandomAppendHistory(&random, options);
    const bool expected = OracleStrictSerializable(history);
    const CheckResult result = CheckAppend(history, {});
    invalid += !expected;
    if (expected) {
      ASSERT_TRUE(IsReplayed(history)) << "history number " << i << "\n" << Text(history);
    }
    const bool read = result.data["reads"] != 0;  // without a read the verdict is unknown
    ASSERT_EQ(result.verdict, !expected ? Verdict::kInvalid
                              : read    ? Verdict::kValid
                                        : Verdict::kUnknown)
        << "history number " << i << ": " << result.reason << "\n"
        << Text(history);
    for (const Anomaly& anomaly : result.anomalies) {
      own_later += anomaly.explanation.find("before it was made") != std::string::npos;
      ASSERT_FALSE(OracleStrictSerializable(history, anomaly.operations))
          << "history number " << i << ": the evidence is possible: " << anomaly.explanation << "\n"
          << Text(history);
    }
  }
  EXPECT_GT(own_later, 0u);
  EXPECT_GT(invalid, count / 20);
  EXPECT_LT(invalid, count - count / 10);
}

TEST(Oracle, RandomSetHistoriesGetTheSameVerdict) {
  const uint64_t count = HowMany() / 2;
  uint64_t invalid = 0;
  TestRandom random(11);
  for (uint64_t i = 0; i < count; ++i) {
    RandomSetOptions options;
    options.operations = 3 + random.Below(7);
    options.concurrency = 1 + random.Below(4);
    options.crash_percent = random.Below(3) * 15;
    options.fail_percent = random.Below(2) * 10;
    options.spoilt = random.Below(3);
    const History history = RandomSetHistory(&random, options);
    const bool expected = OracleSet(history);
    const CheckResult result = CheckSet(history, {});
    invalid += !expected;
    ASSERT_EQ(result.verdict == Verdict::kInvalid, !expected)
        << "history number " << i << ": " << result.reason << "\n"
        << Text(history);
    for (const Anomaly& anomaly : result.anomalies) {
      ASSERT_FALSE(OracleSet(history, anomaly.operations))
          << "history number " << i << ": the evidence is possible: " << anomaly.explanation << "\n"
          << Text(history);
    }
  }
  EXPECT_GT(invalid, count / 20);
  EXPECT_LT(invalid, count - count / 10);
}

}  // namespace
}  // namespace cleave
