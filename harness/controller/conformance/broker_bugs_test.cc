// Judges the workloads of logs against a broker whose truth is known. A bug that has become visible
// to a client must be invalid under each promise that forbids it, and valid under the others.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/checker.h"
#include "checkers/promise.h"
#include "harness/base/json_at.h"
#include "harness/controller/conformance/broker_run_test.h"
#include "workloads/registry.h"

namespace cleave::simulated {
namespace {

template <class Shows>
bool AnyStruck(const Broker& broker, Shows shows) {
  return std::ranges::any_of(broker.transactions,
                             [&](const Transaction& txn) { return txn.struck && shows(txn); });
}
bool Happened(const Broker& broker) {
  return AnyStruck(broker, [](const Transaction&) { return true; });
}
bool WasOk(const Broker& broker) {
  return AnyStruck(broker, [](const Transaction& txn) { return txn.told == Outcome::kOk; });
}
bool WasReported(const Broker& broker) {
  return AnyStruck(broker, [](const Transaction& txn) { return txn.reported; });
}
bool WasDelivered(const Broker& broker) {
  return AnyStruck(broker, [](const Transaction& txn) {
    return std::ranges::any_of(txn.sent, &Record::delivered);
  });
}

bool PolledEachOther(const Broker& broker) {
  std::set<std::pair<const Transaction*, const Transaction*>> polled;
  for (const Transaction& txn : broker.transactions) {
    for (const Record* record : txn.polled) {
      if (txn.told != Outcome::kOk || record->sender == &txn) continue;
      if (polled.contains({record->sender, &txn})) return true;
      polled.emplace(&txn, record->sender);
    }
  }
  return false;
}

bool CommittedForGroup(const Transaction& txn) {
  return txn.consumes && txn.state == State::kCommitted;
}

bool ConsumedTwice(const Broker& broker) {
  std::set<const Record*> consumed;
  for (const Transaction& txn : broker.transactions) {
    if (!txn.consumes || txn.told != Outcome::kOk) continue;
    for (const Record* record : txn.polled) {
      if (!consumed.insert(record).second) return true;
    }
  }
  return false;
}

/// A commit whose poll the history lacks can hide one gap. So can a transaction that has no record
/// by which to tell its outcome.
bool LeftGaps(const Broker& broker) {
  std::set<const Record*> consumed;
  int hidden = 0;
  for (const Transaction& txn : broker.transactions) {
    const bool doubtful = txn.told == Outcome::kInfo && txn.sent.empty() && !txn.plans_abort;
    hidden += doubtful || (CommittedForGroup(txn) && !txn.reported);
    if (CommittedForGroup(txn) && txn.reported)
      consumed.insert(txn.polled.begin(), txn.polled.end());
  }
  for (const auto& [name, log] : broker.logs) {
    int gaps = 0;
    bool in_gap = false;
    for (const Record& record : log.records) {
      if (record.state != State::kCommitted) continue;
      gaps += in_gap && consumed.contains(&record);
      in_gap = !consumed.contains(&record);
    }
    if (gaps > hidden) return true;
  }
  return false;
}

constexpr const char* kPromises[] = {kAtLeastOnce, "serializable", "linearizable", kExactlyOnce};
constexpr std::string_view kStuck = "did-not-recover";

struct BugRow {
  const char* name;
  Bug bug;
  std::string_view forbidden;  // an x for each of kPromises
  std::string_view anomaly;
  bool (*visible)(const Broker&);
  std::string_view needs = {};  // a function of the workload
};

void PrintTo(const BugRow& row, std::ostream* out) { *out << row.name; }

constexpr BugRow kBugRows[] = {
    {"CommitsAborted", Bug::kCommitsAborted, "xxxx", "G1a", WasDelivered, "txn"},
    {"CommitsUnansweredAbort", Bug::kCommitsUnansweredAbort, "xxxx", "G1a", WasDelivered, "txn"},
    {"Tears", Bug::kTears, "xxxx", "torn-transaction", WasDelivered, "txn"},
    {"TearsUnanswered", Bug::kTearsUnanswered, "xxxx", "torn-transaction", WasDelivered, "txn"},
    {"Loses", Bug::kLoses, "xxxx", "lost-write", WasOk},
    {"Invents", Bug::kInvents, "xxxx", "unwritten", WasOk},
    {"Foresees", Bug::kForesees, "xxxx", "future-read", WasOk},
    {"ReadsOwn", Bug::kReadsOwn, "xxxx", "precommitted-read", WasOk, "subscribe"},
    {"ReadsOpen", Bug::kReadsOpen, "xxxx", "G1c", PolledEachOther, "subscribe"},
    {"LiesToAborted", Bug::kLiesToAborted, "xxxx", "inconsistent-offsets", WasReported,
     "subscribe"},
    {"RetryAppends", Bug::kRetryAppends, ".xxx", "duplicate", WasDelivered},
    {"WrongOffset", Bug::kWrongOffset, "xxxx", "inconsistent-offsets", WasOk},
    {"SkipsFirst", Bug::kSkipsFirst, "xxxx", "poll-skip", WasOk},
    {"SkipsInside", Bug::kSkipsInside, "xxxx", "int-poll-skip", WasOk},
    {"GoesBack", Bug::kGoesBack, "xxxx", "nonmonotonic-poll", WasOk},
    {"SwapsPolled", Bug::kSwapsPolled, "xxxx", "int-nonmonotonic-poll", WasOk},
    {"OvertakesOthers", Bug::kOvertakesOthers, "..xx", "reordered-send", WasDelivered},
    {"OvertakesItself", Bug::kOvertakesItself, "xxxx", "nonmonotonic-send", WasDelivered},
    {"SwapsSent", Bug::kSwapsSent, "xxxx", "int-nonmonotonic-send", WasDelivered, "txn"},
    {"RebalanceSkips", Bug::kRebalanceSkips, "x..x", "never-consumed", LeftGaps, "subscribe"},
    {"AbortKeepsOffsets", Bug::kAbortKeepsOffsets, "x..x", "never-consumed", LeftGaps, "subscribe"},
    {"NoFence", Bug::kNoFence, "...x", "consumed-twice", ConsumedTwice, "subscribe"},
    {"ForgetsOffsets", Bug::kForgetsOffsets, "...x", "consumed-twice", ConsumedTwice, "subscribe"},
    {"PollsAgain", Bug::kPollsAgain, "...x", "consumed-twice", ConsumedTwice, "subscribe"},
    {"Hangs", Bug::kHangs, "xxxx", kStuck, Happened, "txn"},
    {"OffsetsStayPending", Bug::kOffsetsStayPending, "xxxx", kStuck, Happened, "subscribe"},
};

/// Users' workloads and Jepsen's also poll after a send, which some anomalies need.
Op WithSecondPoll(Op op) {
  if (op.f != "txn" || op.value[0][0] != "poll") return op;
  op.value.insert(op.value.end() - (op.value.back()[0] == "abort" ? 1 : 0), Json::array({"poll"}));
  return op;
}

/// Returns whether the bug has become visible. The seed also chooses the habits of the clients.
bool ExpectRightVerdicts(const BugRow& row, const WorkloadInfo& info, uint64_t seed) {
  Workload workload =
      info.make({.seed = seed, .concurrency = BrokerRun::kThreads, .nodes = 1, .key_count = 2});
  if (!row.needs.empty() && !std::ranges::contains(workload.functions, row.needs)) return false;
  if (seed % 3 == 0) workload.generator = gen::Map(WithSecondPoll, workload.generator);
  BrokerRun run(workload, row.bug, seed, seed % 2 == 0);
  const Backlog backlog = run.Play(60);
  const bool visible = row.visible(run.broker);
  SCOPED_TRACE(info.name + ", seed " + std::to_string(seed));
  if (row.anomaly == kStuck && visible) {  // The drain knows no promise.
    EXPECT_THAT(backlog.what, testing::ContainsRegex("the log k. from offset [0-9]+"));
    const bool group_worked = std::ranges::any_of(run.broker.transactions, [](const auto& txn) {
      return txn.consumes && txn.told == Outcome::kOk && !txn.polled.empty();
    });
    EXPECT_EQ(backlog.excuse.empty(), group_worked || !backlog.what.starts_with("the group"));
    return backlog.excuse.empty();
  }
  const History history = run.Recorded();
  for (size_t i = 0; i < std::size(kPromises); ++i) {
    CheckOptions options;
    options.consistency_models = {kPromises[i]};
    const CheckResult result = RunChecker(*FindChecker("log"), history, options);
    SCOPED_TRACE(kPromises[i] + (": " + result.reason));
    if (row.forbidden[i] != 'x') {
      EXPECT_EQ(result.verdict, Verdict::kValid);
      EXPECT_EQ(backlog.what, "");
    } else if (visible) {
      EXPECT_EQ(result.verdict, Verdict::kInvalid);
      EXPECT_TRUE(At(result.data, "anomalies").contains(row.anomaly));
    }
  }
  return visible;
}

bool OnEveryLogWorkload(const BugRow& row, uint64_t seed) {
  static const auto of_logs = [] {
    std::vector<WorkloadInfo> found;
    for (const WorkloadInfo& info : Workloads()) {
      if (info.make({}).interface == "log") found.push_back(info);
    }
    return found;
  }();
  bool visible = false;
  for (const WorkloadInfo& info : of_logs) visible |= ExpectRightVerdicts(row, info, seed);
  return visible;
}

uint64_t Seeds(uint64_t by_day) { return by_day * (std::getenv("CLEAVE_NIGHTLY") ? 30 : 1); }

TEST(SimulatedBroker, TheCorrectOneIsValidUnderEveryPromiseAndDrains) {
  for (uint64_t seed = 0; seed < Seeds(12); ++seed) {
    OnEveryLogWorkload({"None", Bug::kNone, "....", "", Happened}, seed);
  }
}

TEST(SimulatedBroker, RefusesWhatItDoesNotKnow) {
  for (const Op& op : {MakeOp("txn", ParseJson(R"([["seek"]])")), MakeOp("assign")}) {
    Workload workload = FindWorkload("log-txn")->make({});
    workload.generator = gen::Once(op);
    EXPECT_THROW(BrokerRun(workload, Bug::kNone, 1, false).Play(1), std::invalid_argument);
  }
}

class SimulatedBrokerBug : public testing::TestWithParam<BugRow> {};

TEST_P(SimulatedBrokerBug, IsInvalidExactlyWhereItIsForbidden) {
  bool visible = false;
  for (uint64_t seed = 0; seed < Seeds(2) || !visible; ++seed) {
    ASSERT_LT(seed, Seeds(100)) << "the bug never became visible";
    visible |= OnEveryLogWorkload(GetParam(), seed);
  }
}

INSTANTIATE_TEST_SUITE_P(Every, SimulatedBrokerBug, testing::ValuesIn(kBugRows),
                         testing::PrintToStringParamName());

}  // namespace
}  // namespace cleave::simulated
