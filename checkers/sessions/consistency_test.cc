// Tests the consistency levels: one claim per test, and brute force on random small histories.
#include "checkers/sessions/consistency.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "checkers/testing/asked_histories.h"
#include "checkers/testing/random_history.h"
#include "checkers/words.h"
#include "harness/history/notation.h"

namespace cleave {
namespace {

using Level = ConsistencyLevel;
using ::testing::HasSubstr;

std::string Held(std::string_view notation) {
  const auto names = StrongestConsistency(ParseNotation(notation), {}, Budget(CheckOptions()));
  if (!names) return "";
  return names->empty() ? "none" : Listed(*names, ", ");
}

TEST(Consistency, AStaleReadOfAnotherSessionIsSequential) {
  EXPECT_EQ(Held("p0: w1 ok | p0: w2 ok | p1: r=1"), "sequential");
}

TEST(Consistency, AStoreBufferIsCausalAndNotSequential) {
  EXPECT_EQ(Held("p0: x.w1 ok | p1: y.w1 ok | p0: y.r=nil | p1: x.r=nil"), "causal");
}

TEST(Consistency, AnEffectWithoutItsCauseIsPramAndNotCausal) {
  EXPECT_EQ(Held("p0: x.w1 ok | p1: x.r=1 | p1: y.w1 ok | p2: y.r=1 | p2: x.r=nil"),
            "pram, writes-follow-reads");
}

/// The levels that hold in a run that ended with these reads.
std::string HeldAtTheEnd(const std::string& notation, const std::string& reads) {
  return Held(notation + R"( | nemesis: info phase {"phase":"final"} | )" + reads);
}

TEST(Consistency, AWriteThatNoFinalReadShowsIsLostWhateverIsPromised) {
  EXPECT_EQ(HeldAtTheEnd("p0: w1 ok", "p1: r=nil"), "none");
  EXPECT_EQ(HeldAtTheEnd("p0: w1 ok", "p1: r=nil | p2: r=1"), "sequential");  // p1 was only late
  EXPECT_EQ(HeldAtTheEnd("p0: w1 ok", "p1@n1: r=1 | p2@n1: r=nil"), "none");  // n1 has dropped it
  EXPECT_EQ(HeldAtTheEnd("p0: w1 info", "p1: r=nil"), "sequential");
  EXPECT_EQ(HeldAtTheEnd("p0: w1 ok | p0: w2 ok", "p1: r=1"), "none");
  EXPECT_EQ(HeldAtTheEnd("p0: w1 ok | p1: w2 ok", "p2: r=1"), "sequential");  // in any order
  EXPECT_EQ(HeldAtTheEnd("p0: w1 ok | p1: c1>2 ok", "p2: r=1"), "none");
  // The reads after the wait for agreement replace the earlier ones.
  const std::string settled = " | nemesis: info settled {} | ";
  EXPECT_EQ(HeldAtTheEnd("p0: w1 ok | p0: w2 ok", "p1: r=1" + settled + "p2: r=2"), "sequential");
  EXPECT_EQ(HeldAtTheEnd("p0: w1 ok | p0: w2 ok", "p1: r=2" + settled + "p2: r=1"), "none");
  const CheckResult result = CheckConsistency(
      Level::kSequential,
      ParseNotation(R"(p0: w1 ok | nemesis: info phase {"phase":"final"} | p1: r=nil)"), {});
  ASSERT_EQ(result.anomalies.size(), 1u);
  EXPECT_EQ(result.anomalies[0].name, "lost-write");
  EXPECT_THAT(result.reason, HasSubstr("The store lost process 0's write 1, which it had"));
}

TEST(Consistency, ForgettingOnesOwnWriteBreaksReadYourWrites) {
  EXPECT_EQ(Held("p0: w1 ok | p0: r=nil"), "monotonic-writes, writes-follow-reads");
  const CheckResult result =
      CheckConsistency(Level::kReadYourWrites, ParseNotation("p0: w1 ok | p0: r=nil"), {});
  EXPECT_EQ(result.verdict, Verdict::kInvalid);
  EXPECT_THAT(
      result.anomalies.at(0).explanation,
      HasSubstr("T1 wrote 1 to the register before T2, in the same process, read the register "
                "as null: so 1 came before null, the initial value, which is impossible"));
}

TEST(Consistency, GoingBackInTimeBreaksMonotonicReads) {
  EXPECT_EQ(
      CheckConsistency(Level::kMonotonicReads, ParseNotation("p0: w1 ok | p1: r=1 | p1: r=nil"), {})
          .verdict,
      Verdict::kInvalid);
}

TEST(Consistency, WritesSeenInTheWrongOrderBreakMonotonicWrites) {
  const History history = ParseNotation("p0: w1 ok | p0: w2 ok | p1: r=2 | p1: r=1");
  EXPECT_EQ(CheckConsistency(Level::kMonotonicWrites, history, {}).verdict, Verdict::kInvalid);
  EXPECT_EQ(CheckConsistency(Level::kMonotonicReads, history, {}).verdict, Verdict::kValid);
}

TEST(Consistency, AReplySeenBeforeItsQuestionBreaksWritesFollowReads) {
  const History history = ParseNotation("p0: w1 ok | p1: r=1 | p1: w2 ok | p2: r=2 | p2: r=1");
  EXPECT_EQ(CheckConsistency(Level::kWritesFollowReads, history, {}).verdict, Verdict::kInvalid);
  EXPECT_EQ(CheckConsistency(Level::kMonotonicWrites, history, {}).verdict, Verdict::kValid);
}

TEST(Consistency, RepeatedValuesAreUnknown) {
  const CheckResult result =
      CheckConsistency(Level::kCausal, ParseNotation("p0: w1 ok | p1: w1 ok"), {});
  EXPECT_EQ(result.verdict, Verdict::kUnknown);
  EXPECT_THAT(result.reason, HasSubstr("written twice"));
}

TEST(Consistency, AValueFromNowhereBreaksEveryLevel) { EXPECT_EQ(Held("p0: r=7"), "none"); }

TEST(Consistency, ACrashedWriteMayHaveHappenedOrNot) {
  EXPECT_EQ(Held("p0: w1 info | p1: r=1 | p1: r=1"), "sequential");
  EXPECT_EQ(Held("p0: w1 info | p1: r=nil"), "sequential");
}

// The write of 1 timed out, and the store applied it after its process had written 2.
TEST(Consistency, AWriteOfUnknownOutcomeMayTakeEffectAfterLaterWritesOfItsProcess) {
  EXPECT_EQ(Held("p0: w1 info | p0: w2 ok | p1: r=2 | p1: r=1"), "sequential");
  EXPECT_EQ(Held("p0: w1 ok | p0: w2 ok | p1: r=2 | p1: r=1"),
            "read-your-writes, writes-follow-reads");
}

TEST(Consistency, ACrashedCasThatWasSeenReadItsExpectedValue) {
  EXPECT_EQ(Held("p0: w1 info | p1: c1>2 info | p2: r=2 | p2: r=1"), "pram");
  EXPECT_EQ(Held("p0: c1>2 info | p1: r=2"), "none");  // nobody wrote 1
  EXPECT_EQ(Held("p0: c1>2 info | p1: r=nil"), "sequential");
}

TEST(Consistency, AFailedCasThatSawTheValueIsARead) {
  EXPECT_EQ(Held("p0: w1 ok | p0: c5>6 saw=nil"), "monotonic-writes, writes-follow-reads");
  EXPECT_EQ(Held("p0: w1 ok | p0: c5>6 mismatch"), "sequential");
}

TEST(Consistency, AReadOfUnknownOutcomeDoesNotEndItsSession) {
  EXPECT_EQ(Held("p0: w1 ok | p0: r info | p0: r=nil"), "monotonic-writes, writes-follow-reads");
}

TEST(Consistency, TheInitialValueIsTheOneThatWasAskedFor) {
  CheckOptions options;
  options.initial = "0";
  const auto verdict = [&](std::string_view notation) {
    return CheckConsistency(Level::kCausal, ParseNotation(notation), options).verdict;
  };
  EXPECT_EQ(verdict("p0: r=0 | p0: w1 ok"), Verdict::kValid);
  EXPECT_EQ(verdict("p0: w1 ok | p0: r=0"), Verdict::kInvalid);
  EXPECT_EQ(verdict("p0: r=nil"), Verdict::kInvalid);
  EXPECT_EQ(verdict("p0: w0 ok"), Verdict::kUnknown);
}

TEST(Consistency, TheEvidenceNamesTheOperationsOfACycle) {
  const CheckResult result =
      CheckConsistency(Level::kSequential,
                       ParseNotation("p0: x.w1 ok | p1: y.w1 ok | p0: y.r=nil | p1: x.r=nil"), {});
  ASSERT_EQ(result.anomalies.size(), 1u);
  EXPECT_EQ(result.anomalies[0].operations.size(), 4u);
  EXPECT_THAT(result.anomalies[0].explanation, HasSubstr("4 operations took effect, but none"));
  EXPECT_THAT(result.anomalies[0].explanation,
              HasSubstr("is process 1's read \"x\" = null (event 6)"));
}

/// An operation as the definitions of the levels see it.
struct SmallOp {
  uint32_t session;
  KeyId key;
  bool crashed, reads = false, writes = false;
  ValueId read = kNoValue, written = kNoValue;
};
using SmallOps = std::vector<SmallOp>;

SmallOps SmallOpsOf(const History& history) {
  SmallOps ops;
  std::map<int32_t, uint32_t> session;  // by process: how many writes of unknown outcome it had
  for (const Operation& op : history.operations()) {
    SmallOp small{static_cast<uint32_t>(op.process) + 10 * session[op.process], op.key,
                  op.outcome == Outcome::kInfo};
    small.reads = op.function != kWrite || op.outcome == Outcome::kFail;
    small.read = op.output;
    if (op.function != kRead && op.outcome != Outcome::kFail) {
      const auto cas = history.values().Elements(op.function == kCas ? op.input : kNull);
      small.writes = true;
      small.written = cas.empty() ? op.input : cas[1];
      if (!cas.empty()) small.read = cas[0];
    }
    session[op.process] += small.crashed;
    ops.push_back(small);
  }
  return ops;
}

/// Whether there is an order of all operations that keeps the order of each session, and in which
/// reads see the last write: all reads, or only those of one session. Tries all orders.
class EveryOrder {
 public:
  EveryOrder(const SmallOps& ops, std::optional<uint32_t> view) : ops_(ops), view_(view) {}

  bool Exists() { return From(0, {kNull, kNull}); }

 private:
  bool From(uint32_t done, std::array<ValueId, 2> current) {
    if (done + 1 == uint32_t{1} << ops_.size()) return true;
    if (!failed_.insert({done, current}).second) return false;
    std::set<uint32_t> waiting;  // sessions whose next operation was tried
    for (size_t i = 0; i < ops_.size(); ++i) {
      const SmallOp& op = ops_[i];
      if ((done >> i & 1) != 0 || !waiting.insert(op.session).second) continue;
      const bool counts = op.reads && (!view_ || view_ == op.session);
      if (counts && current[op.key] != op.read) continue;
      auto then = current;
      if (op.writes) then[op.key] = op.written;
      if (From(done | uint32_t{1} << i, then)) return true;
    }
    return false;
  }

  const SmallOps& ops_;
  const std::optional<uint32_t> view_;
  std::set<std::pair<uint32_t, std::array<ValueId, 2>>> failed_;
};

bool OracleSequential(const SmallOps& ops) { return EveryOrder(ops, std::nullopt).Exists(); }

bool OraclePram(const SmallOps& ops) {
  return std::all_of(ops.begin(), ops.end(),
                     [&](const SmallOp& op) { return EveryOrder(ops, op.session).Exists(); });
}

/// Whether some order of all writes keeps causality (sessions and reads from, transitively), and
/// each read sees the last write of its key, in that order, among those that cause it.
bool OracleCausal(const SmallOps& ops) {
  const size_t n = ops.size();
  std::vector<std::vector<bool>> causes(n, std::vector<bool>(n, false));
  for (size_t i = 0; i < n; ++i) {
    for (size_t j = 0; j < n; ++j) {
      const bool read = ops[j].reads && ops[i].writes && ops[i].key == ops[j].key &&
                        ops[i].written == ops[j].read;
      causes[i][j] = read || (i < j && ops[i].session == ops[j].session);
    }
  }
  for (size_t k = 0; k < n; ++k) {
    for (size_t i = 0; i < n; ++i) {
      for (size_t j = 0; j < n; ++j) {
        if (causes[i][k] && causes[k][j]) causes[i][j] = true;
      }
    }
  }
  std::vector<size_t> order;
  for (size_t i = 0; i < n; ++i) {
    if (causes[i][i]) return false;
    if (ops[i].writes) order.push_back(i);
  }
  do {
    bool good = true;
    for (size_t a = 0; a < order.size(); ++a) {
      for (size_t b = 0; b < a; ++b) good &= !causes[order[a]][order[b]];
    }
    for (size_t r = 0; r < n && good; ++r) {
      if (!ops[r].reads) continue;
      ValueId last = kNull;
      for (const size_t w : order) {
        if (causes[w][r] && ops[w].key == ops[r].key) last = ops[w].written;
      }
      good = last == ops[r].read;
    }
    if (good) return true;
  } while (std::next_permutation(order.begin(), order.end()));
  return false;
}

/// Whether `versions`, oldest first, is an order of a key's versions in which a session may see
/// them.
bool MaySee(const SmallOps& ops, const std::vector<ValueId>& versions, KeyId key, uint32_t session,
            Level guarantee) {
  const auto age = [&](ValueId value) {
    return std::find(versions.begin(), versions.end(), value) - versions.begin();
  };
  for (size_t j = 0; j < ops.size(); ++j) {
    for (size_t i = 0; i <= j; ++i) {
      const SmallOp &a = ops[i], &b = ops[j];
      if (a.key != key || b.key != key || a.session != b.session) continue;
      const bool own = a.session == session, later = i < j;
      const bool own_writes = own && guarantee == Level::kReadYourWrites;
      if (later && own_writes && a.writes && b.reads && age(b.read) < age(a.written)) return false;
      if (later && own && !own_writes && a.reads && b.reads && age(b.read) < age(a.read))
        return false;
      if (later && (own_writes || guarantee == Level::kMonotonicWrites) && a.writes && b.writes &&
          age(b.written) < age(a.written)) {
        return false;
      }
      if (guarantee == Level::kWritesFollowReads && a.reads && b.writes &&
          age(b.written) <= age(a.read)) {
        return false;
      }
    }
  }
  return true;
}

template <Level guarantee>
bool OracleGuarantee(const SmallOps& ops) {
  for (const SmallOp& view : ops) {
    std::vector<ValueId> versions{kNull};
    for (const SmallOp& op : ops) {
      if (op.writes && op.key == view.key) versions.push_back(op.written);
    }
    const bool written = !view.reads || std::count(versions.begin(), versions.end(), view.read) > 0;
    std::sort(versions.begin() + 1, versions.end());
    bool good = false;
    do {
      good = MaySee(ops, versions, view.key, view.session, guarantee);
    } while (!good && std::next_permutation(versions.begin() + 1, versions.end()));
    if (!good || !written) return false;
  }
  return true;
}

/// Each operation of unknown outcome happened or not. Tries both.
bool HoldsForSomeOutcome(const SmallOps& ops, bool (*oracle)(const SmallOps&)) {
  const auto crashed =
      std::find_if(ops.begin(), ops.end(), [](const SmallOp& op) { return op.crashed; });
  if (crashed == ops.end()) return oracle(ops);
  SmallOps happened = ops, not_happened = ops;
  happened[static_cast<size_t>(crashed - ops.begin())].crashed = false;
  not_happened.erase(not_happened.begin() + (crashed - ops.begin()));
  return HoldsForSomeOutcome(happened, oracle) || HoldsForSomeOutcome(not_happened, oracle);
}

/// Makes random sessions on two keys. A read or cas may see any version.
History RandomSessions(TestRandom* random) {
  std::string notation;
  const uint32_t processes = 1 + random->Below(3);
  std::vector<uint32_t> written(2, 0);
  for (uint32_t i = 0, n = 2 + random->Below(6); i < n; ++i) {
    const uint32_t key = random->Below(2);
    const uint32_t seen = random->Below(written[key] + 1);
    const std::string value = seen == 0 ? "nil" : std::to_string(seen);
    const std::string outcome = random->Below(5) == 0 ? " info\n" : " ok\n";
    notation += "p" + std::to_string(random->Below(processes)) + (key == 0 ? ": x." : ": y.");
    if (random->Below(2) == 0) {
      notation += "r=" + value + "\n";
    } else if (seen == 0 || random->Below(3) > 0) {
      notation += "w" + std::to_string(++written[key]) + outcome;
    } else if (random->Below(4) == 0) {
      notation += "c9>8 saw=" + value + "\n";
    } else {
      notation += "c" + value + ">" + std::to_string(++written[key]) + outcome;
    }
  }
  return ParseNotation(notation);
}

TEST(Consistency, LevelsAgreeWithBruteForce) {
  const uint64_t histories = AskedHistories() ? *AskedHistories() / 5 : 20'000;
  TestRandom random(3);
  const std::vector<std::pair<Level, bool (*)(const SmallOps&)>> levels = {
      {Level::kSequential, OracleSequential},
      {Level::kCausal, OracleCausal},
      {Level::kPram, OraclePram},
      {Level::kReadYourWrites, OracleGuarantee<Level::kReadYourWrites>},
      {Level::kMonotonicWrites, OracleGuarantee<Level::kMonotonicWrites>},
      {Level::kWritesFollowReads, OracleGuarantee<Level::kWritesFollowReads>},
      {Level::kMonotonicReads, OracleGuarantee<Level::kMonotonicReads>}};
  std::vector<uint64_t> valid(levels.size(), 0), invalid(levels.size(), 0);
  for (uint64_t i = 0; i < histories; ++i) {
    const History history = RandomSessions(&random);
    const SmallOps ops = SmallOpsOf(history);
    for (size_t l = 0; l < levels.size(); ++l) {
      const CheckResult result = CheckConsistency(levels[l].first, history, {});
      if (result.reason == "no operation says anything about the store") continue;
      const bool holds = HoldsForSomeOutcome(ops, levels[l].second);
      ++(holds ? valid : invalid)[l];
      ASSERT_EQ(VerdictName(result.verdict),
                std::string(VerdictName(holds ? Verdict::kValid : Verdict::kInvalid)))
          << i << " " << result.checker << ": " << result.reason;
      if (holds) continue;
      SmallOps cited;
      for (const uint32_t operation : result.anomalies.at(0).operations) {
        cited.push_back(ops[operation]);
        cited.back().crashed = false;  // it happened, as others show
      }
      ASSERT_FALSE(HoldsForSomeOutcome(cited, levels[l].second))
          << i << " is possible: " << result.reason;
    }
  }
  for (size_t l = 0; l < levels.size(); ++l) {
    EXPECT_GT(valid[l], histories / 20) << l;
    EXPECT_GT(invalid[l], histories / 100) << l;
  }
}

}  // namespace
}  // namespace cleave
