// Simulates the workloads and checks their operations.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "workloads/simulated_test.h"
#include "workloads/types/bank.h"

namespace cleave {
namespace {

using ::testing::ElementsAre;

std::string Text(const std::vector<SimulatedEvent>& events) {
  std::string text;
  for (const SimulatedEvent& e : events) {
    text += std::to_string(e.process) + e.op.f + DumpJson(e.op.key) + DumpJson(e.op.value) + "\n";
  }
  return text;
}

/// Everything that is written to a key, by key.
std::map<std::string, std::vector<int64_t>> Written(const std::vector<SimulatedEvent>& events) {
  std::map<std::string, std::vector<int64_t>> written;
  for (const SimulatedEvent& e : events) {
    const std::string key = DumpJson(e.op.key);
    if (e.op.f == "write" && !e.op.value.is_null()) written[key].push_back(e.op.value);
    if (e.op.f == "cas") written[key].push_back(e.op.value[1].get<int64_t>());
    if (e.op.f == "add" || e.op.f == "enqueue") written[key].push_back(e.op.value.get<int64_t>());
    if (e.op.f == "insert") {
      for (const Json& id : e.op.value) {
        if (!id.is_null()) written[""].push_back(id.get<int64_t>());
      }
    }
    if (e.op.f != "txn") continue;
    for (const Json& m : e.op.value) {
      if (m[0] != "r" && m.size() == 3) written[m[1]].push_back(m[2].get<int64_t>());
    }
  }
  return written;
}

std::string TestName(const ::testing::TestParamInfo<const char*>& info) {
  std::string name = info.param;
  std::replace(name.begin(), name.end(), '-', '_');
  return name;
}

class EveryWorkload : public ::testing::TestWithParam<const char*> {};
INSTANTIATE_TEST_SUITE_P(Registry, EveryWorkload,
                         ::testing::Values("register", "set", "append", "wr", "bank", "long-fork",
                                           "g2", "read-only-anomaly", "counter", "queue", "lock",
                                           "lock-fenced", "rows", "rows-ddl", "log", "sql",
                                           "log-txn", "log-group", "folder", "register-create",
                                           "register-cas"),
                         TestName);

// jobs and those of order.cc run whole in harness/tests/described. Those of mvcc.cc have
// mvcc_test.cc.
TEST(Workloads, AllAreTested) { EXPECT_EQ(Workloads().size(), 30u); }

TEST_P(EveryWorkload, DoesTheSameFromTheSameSeed) {
  EXPECT_EQ(Text(Invocations(Make(GetParam(), 5), 2000)),
            Text(Invocations(Make(GetParam(), 5), 2000)));
  const std::string name = GetParam();
  // Their operations depend only on their numbers.
  if (name.starts_with("rows") || name.starts_with("register-")) return;
  EXPECT_NE(Text(Invocations(Make(GetParam(), 5), 2000)),
            Text(Invocations(Make(GetParam(), 6), 2000)));
}

TEST_P(EveryWorkload, NeverWritesAValueTwiceToAKey) {
  if (GetParam() == std::string("counter")) GTEST_SKIP() << "its values are amounts";
  for (const auto& [key, values] : Written(Invocations(Make(GetParam()), 20'000))) {
    EXPECT_EQ(std::set<int64_t>(values.begin(), values.end()).size(), values.size()) << key;
  }
}

TEST_P(EveryWorkload, AsksOnlyForTheFunctionsItNames) {
  const Workload workload = Make(GetParam());
  std::set<std::string> asked;
  for (const SimulatedEvent& e : Invocations(workload, 2000)) {
    asked.insert(e.op.f == "cas" && e.op.value[0].is_null() ? "create" : e.op.f);
  }
  // A client gets a create as a cas, so it must offer both.
  if (GetParam() == std::string("register-create")) {
    EXPECT_TRUE(asked.insert("cas").second);
  }
  for (const SimulatedEvent& e : FinalInvocations(workload, Perfect())) asked.insert(e.op.f);
  EXPECT_EQ(asked, std::set<std::string>(workload.functions.begin(), workload.functions.end()));
}

TEST_P(EveryWorkload, HasNoEnd) {
  EXPECT_EQ(Invocations(Make(GetParam(), 1, 2, 10), 30'000).size(), 30'000u);
}

TEST_P(EveryWorkload, EndsEvenWhenFinalReadsNeverSucceed) {
  const Workload workload = Make(GetParam());
  Invocations(workload, 1000);
  EXPECT_LT(FinalInvocations(workload, Crashing(kSecond)).size(), 100'000u);
}

class SmallReads : public ::testing::TestWithParam<const char*> {};
INSTANTIATE_TEST_SUITE_P(Registry, SmallReads,
                         ::testing::Values("register", "append", "wr", "bank", "counter"),
                         TestName);

TEST_P(SmallReads, EveryThreadMakesTheFinalReads) {
  const Workload workload = Make(GetParam());
  Invocations(workload, 1000);
  std::map<int32_t, int> reads;
  for (const auto& e :
       SimulateInvocations(gen::Clients(workload.final_generator), Simulated(10, 100'000))) {
    ++reads[e.thread];
  }
  EXPECT_EQ(reads.size(), 10u);
  for (const auto& [thread, count] : reads) EXPECT_NEAR(count, reads[0], 1) << thread;
}

TEST(Workloads, AnUnknownNameIsNone) { EXPECT_EQ(FindWorkload("ledger"), nullptr); }

TEST(LogGroup, OnlyAProcessThatHasSubscribedConsumes) {
  std::map<int32_t, bool> subscribed;
  int departures = 0;
  for (const auto& e : Invocations(Make("log-group"), 3000)) {
    EXPECT_TRUE(e.op.f != "txn" || subscribed[e.process]);
    if (e.op.f != "subscribe") continue;
    subscribed[e.process] = !e.op.value.empty();
    departures += e.op.value.empty();
  }
  EXPECT_GT(departures, 0);
}

TEST(LogTxn, ASettingSaysHowManyTransactionsAbort) {
  const auto aborts = [](const char* percent) {
    WorkloadOptions options;
    options.flags["abort_percent"] = percent;
    int count = 0;
    for (const auto& e : Invocations(FindWorkload("log-txn")->make(options), 1000)) {
      count += e.op.f == "txn" && e.op.value.back()[0] == "abort";
    }
    return count;
  };
  EXPECT_EQ(aborts("0"), 0);
  EXPECT_NEAR(aborts("50"), 350, 60);
  for (const char* bad : {"", "100", "-1", "5%"}) EXPECT_THROW(aborts(bad), std::runtime_error);
}

TEST(Register, KeysRetireAfterTheirOperations) {
  std::map<std::string, int> operations;
  for (const auto& e : Invocations(Make("register", 1, 2, 50), 5000)) ++operations[e.op.key];
  EXPECT_GE(operations.size(), 100u);
  for (const auto& [key, count] : operations) EXPECT_LE(count, 50) << key;
}

TEST(Register, TheRequestedNumberOfKeysIsInUse) {
  for (int64_t keys : {1, 2, 3, 4, 10}) {
    std::set<std::string> used;
    for (const auto& e : Invocations(Make("register", 1, keys, 1'000'000), 1000))
      used.insert(e.op.key);
    EXPECT_EQ(used.size(), size_t(keys));
  }
}

TEST(Register, AThirdOfTheCasSucceedWithoutConcurrency) {
  std::map<std::string, int64_t> state;
  int ok = 0, all = 0;
  for (const auto& e : Invocations(MakeWithout("create", "register"), 20'000)) {
    int64_t& value = state[e.op.key];
    if (e.op.f == "write") value = e.op.value.get<int64_t>();
    if (e.op.f != "cas") continue;
    ++all;
    if (e.op.value[0] != value) continue;
    ++ok;
    value = e.op.value[1].get<int64_t>();
  }
  EXPECT_GT(ok, all / 3);
  EXPECT_GT(all, 4000);
}

/// The workload on a target that does not offer a function.
TEST(Register, RunsWithoutCasOnAStoreThatHasNone) {
  const Workload workload = MakeWithout("cas", "register");
  EXPECT_THAT(workload.functions, ElementsAre("read", "write", "delete"));
  EXPECT_THAT(Functions(Invocations(workload, 2000)), ElementsAre("delete", "read", "write"));
}

TEST(Register, DeletesOnlyIfTheStoreCan) {
  const Workload workload = MakeWithout("delete", "register");
  EXPECT_THAT(Functions(Invocations(workload, 2000)), ElementsAre("cas", "read", "write"));
}

TEST(Register, CreatesNewAndDeletedKeysOnlyIfTheStoreCan) {
  const auto before_creates = [](const Workload& workload) {
    std::map<std::string, std::string> last;
    std::set<std::string> before;
    for (const auto& e : Invocations(workload, 5000)) {
      if (e.op.f == "cas" && e.op.value[0].is_null()) before.insert(last[e.op.key]);
      if (e.op.f != "read") last[e.op.key] = e.op.f;
    }
    return before;
  };
  EXPECT_THAT(before_creates(Make("register")), ElementsAre("", "cas", "delete"));
  EXPECT_THAT(before_creates(MakeWithout("create", "register")), ElementsAre());
}

TEST(Register, CannotRunWithoutReads) {
  EXPECT_THAT(MakeWithout("read", "register").functions,
              ElementsAre("read", "write", "cas", "delete", "create"));
}

TEST(Queue, WithoutADrainEveryClientDequeuesUntilNothingComesOut) {
  const Workload workload = MakeWithout("drain", "queue");
  EXPECT_THAT(workload.functions, ElementsAre("enqueue", "dequeue"));
  int left = 25;
  const auto answer = [&left](const SimulatedEvent&) {
    return SimulatedAnswer{--left >= 0 ? EventType::kOk : EventType::kFail, kMillisecond};
  };
  const auto events = FinalInvocations(workload, answer);
  EXPECT_THAT(Functions(events), ElementsAre("dequeue"));
  EXPECT_EQ(events.size(), 25u + 10u);
}

TEST(Register, FinalReadsReadTheLatestKeys) {
  const Workload workload = Make("register", 1, 1, 10);
  Invocations(workload, 100);
  std::set<std::string> read;
  for (const auto& e :
       SimulateInvocations(gen::Clients(workload.final_generator), Simulated(10, 1000))) {
    read.insert(e.op.key);
    EXPECT_EQ(e.op.f, "read");
  }
  EXPECT_TRUE(read.contains("k0"));
  EXPECT_TRUE(read.contains("k9"));
}

TEST(Set, ReadsBecomeRarer) {
  const auto events = Invocations(Make("set"), 100'000);
  const auto reads = [&](size_t from, size_t to) {
    return std::count_if(events.begin() + from, events.begin() + to,
                         [](const auto& e) { return e.op.f == "read"; });
  };
  EXPECT_GT(reads(0, 1000), 50);
  EXPECT_LT(reads(50'000, 100'000), 100);
}

std::vector<SimulatedEvent> FinalReadsOfASet(int nodes, const Answerer& answer) {
  WorkloadOptions made;
  made.nodes = nodes;
  made.concurrency = 10;
  SimulateOptions options = Simulated(10, 1000);
  options.answer = answer;
  const GeneratorPtr reads = FindWorkload("set")->make(made).final_generator;
  return SimulateInvocations(gen::Clients(reads), options);
}

TEST(Set, FinallyOneThreadPerNodeReadsOneAfterAnother) {
  const auto reads = FinalReadsOfASet(3, Perfect(2 * kSecond));
  ASSERT_EQ(reads.size(), 3u);
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(reads[i].thread, i);
    EXPECT_EQ(reads[i].time, i * 2 * kSecond);
  }
}

TEST(Set, AFinalReadOfManyElementsMayTakeLongerThanAnOperation) {
  for (const auto& e : FinalReadsOfASet(3, Perfect())) EXPECT_EQ(e.op.timeout, 30 * kSecond);
}

TEST(Set, ANodeThatDoesNotAnswerDoesNotBlockTheFinalReadsOfOthers) {
  std::set<int32_t> threads;
  const auto answer = [](const SimulatedEvent& e) {
    return e.thread == 0 ? SimulatedAnswer{EventType::kFail, 30 * kSecond} : SimulatedAnswer{};
  };
  for (const auto& e : FinalReadsOfASet(3, answer)) {
    threads.insert(e.thread);
    EXPECT_LT(e.time, 11 * kSecond);
  }
  EXPECT_THAT(threads, ElementsAre(0, 1, 2));
}

TEST(Set, FollowersThatRefuseDelayTheFinalReadOfTheLeaderOnlyBriefly) {
  const auto answer = [](const SimulatedEvent& e) {
    return e.thread == 2 ? SimulatedAnswer{} : SimulatedAnswer{EventType::kFail, kMillisecond};
  };
  const auto reads = FinalReadsOfASet(3, answer);
  EXPECT_EQ(reads.back().thread, 2);
  EXPECT_LT(reads.back().time, 2 * kSecond);
}

TEST(Set, WithMoreNodesThanClientsEveryClientReadsOnce) {
  EXPECT_EQ(FinalReadsOfASet(50, Perfect()).size(), 10u);
}

class MicroOperations : public ::testing::TestWithParam<const char*> {};
INSTANTIATE_TEST_SUITE_P(Registry, MicroOperations, ::testing::Values("append", "wr"), TestName);

TEST_P(MicroOperations, AreOneToFourReadsAndWrites) {
  const std::string write = GetParam() == std::string("wr") ? "w" : "append";
  std::set<size_t> lengths;
  for (const auto& e : Invocations(Make(GetParam()), 5000)) {
    lengths.insert(e.op.value.size());
    for (const Json& m : e.op.value) {
      ASSERT_EQ(m.size(), 3u);
      EXPECT_TRUE(m[0] == write ? m[2].is_number_integer() : m[0] == "r" && m[2].is_null());
    }
  }
  EXPECT_THAT(lengths, ElementsAre(1, 2, 3, 4));
}

TEST_P(MicroOperations, FollowTheRequestedLengthAndKeySkew) {
  std::map<std::string, int> uses;
  std::set<size_t> lengths;
  WorkloadOptions options;
  options.max_txn_length = 8;
  options.key_skew = 0;
  options.ops_per_key = 1'000'000;
  for (const auto& e : Invocations(FindWorkload(GetParam())->make(options), 10'000)) {
    lengths.insert(e.op.value.size());
    for (const Json& m : e.op.value) ++uses[m[1]];
  }
  EXPECT_THAT(lengths, ElementsAre(1, 2, 3, 4, 5, 6, 7, 8));
  ASSERT_EQ(uses.size(), 8u);
  for (const auto& [key, count] : uses) EXPECT_NEAR(count, 45'000 / 8, 600) << key;
}

TEST_P(MicroOperations, KeysRetireAfterTheirWrites) {
  const auto written = Written(Invocations(Make(GetParam(), 1, 4, 10), 10'000));
  EXPECT_GT(written.size(), 500u);
  for (const auto& [key, values] : written) EXPECT_LE(values.size(), 10u) << key;
}

TEST_P(MicroOperations, FinalReadsReadEveryLiveKey) {
  const Workload workload = Make(GetParam(), 1, 4, 10);
  const auto written = Written(Invocations(workload, 10'000));
  std::set<std::string> read;
  for (const auto& e :
       SimulateInvocations(gen::Clients(workload.final_generator), Simulated(10, 10'000))) {
    for (const Json& m : e.op.value) read.insert(m[1].get<std::string>());
  }
  for (const auto& [key, values] : written) {
    EXPECT_TRUE(values.size() == 10 || read.contains(key)) << key;
  }
}

TEST(Bank, TransfersMoveMoneyBetweenTwoExistingAccounts) {
  std::set<int64_t> seen;
  for (const auto& e : Invocations(Make("bank"), 5000)) {
    if (e.op.f != "transfer") continue;
    const auto from = e.op.value["from"].get<int64_t>(), to = e.op.value["to"].get<int64_t>();
    EXPECT_NE(from, to);
    EXPECT_GT(e.op.value["amount"].get<int64_t>(), 0);
    seen.insert({from, to});
  }
  EXPECT_EQ(seen.size(), static_cast<size_t>(kBankAccounts));
  EXPECT_EQ(*seen.begin(), 0);
  EXPECT_EQ(*seen.rbegin(), kBankAccounts - 1);
}

TEST(LongFork, EachKeyOfAGroupIsWrittenOnceAndTheOthersReadTheWholeGroup) {
  std::map<std::string, int> writes;
  std::map<std::set<std::string>, int> reads;
  for (const auto& e : Invocations(Make("long-fork", 1, 3, 10), 10'000)) {
    std::set<std::string> keys;
    for (const Json& m : e.op.value) keys.insert(m[1]);
    if (e.op.value[0][0] == "r") {
      ++reads[keys];
      EXPECT_EQ(keys.size(), 3u);
    } else {
      ++writes[e.op.value[0][1]];
      EXPECT_EQ(e.op.value.size(), 1u);
    }
  }
  EXPECT_EQ(writes.size(), 3000u);
  for (const auto& [key, count] : writes) EXPECT_EQ(count, 1) << key;
  EXPECT_EQ(reads.size(), 1000u);
  for (const auto& [keys, count] : reads) EXPECT_EQ(count, 7);
}

TEST(LongFork, AGroupIsReadInEveryOrder) {
  std::set<Json> orders;
  for (const auto& e : Invocations(Make("long-fork", 1, 2, 100), 100)) {
    if (e.op.value.size() == 2) orders.insert(e.op.value);
  }
  EXPECT_EQ(orders.size(), 2u);
}

/// "r0 a1" for a transaction that reads the first list of its group and appends to the second.
std::string ShapeOf(const Json& transaction, int64_t first) {
  std::string shape;
  for (const Json& m : transaction) {
    const int64_t list = std::stoll(m[1].get<std::string>().substr(1)) - first;
    shape +=
        (shape.empty() ? "" : " ") + m[0].get<std::string>().substr(0, 1) + std::to_string(list);
  }
  return shape;
}

TEST(ReadOnlyAnomaly, AGroupIsPivotsAWriteToWhatTheyReadAndReadersOfAll) {
  WorkloadOptions options;
  options.max_txn_length = 3;
  options.key_count = 6;  // two sets of three lists
  const auto events = Invocations(FindWorkload("read-only-anomaly")->make(options), 20);
  for (size_t group = 0; group < 4; ++group) {
    std::vector<std::string> shapes;
    for (size_t i = 5 * group; i < 5 * group + 5; ++i)
      shapes.push_back(ShapeOf(events[i].op.value, group % 2 == 0 ? 0 : 3));
    const auto reader = testing::AnyOf("r0 r1 r2", "r0 r2 r1");
    EXPECT_THAT(shapes, ElementsAre("r0 a1", "r0 a2", "a0", reader, reader)) << group;
  }
}

TEST(ReadOnlyAnomaly, ListsAreReplacedAfterTheirGroups) {
  const auto written = Written(Invocations(Make("read-only-anomaly", 1, 8, 10), 10'000));
  EXPECT_GT(written.size(), 500u);
  for (const auto& [key, values] : written) EXPECT_LE(values.size(), 10u) << key;
}

TEST(ReadOnlyAnomaly, TransactionsOfOneOperationAreNotEnough) {
  WorkloadOptions options;
  options.max_txn_length = 1;
  const auto events = Invocations(FindWorkload("read-only-anomaly")->make(options), 3);
  EXPECT_EQ(ShapeOf(events[0].op.value, 0), "r0 a1");
  EXPECT_EQ(ShapeOf(events[2].op.value, 0), "r0 r1");
}

TEST(Queue, MoreGoesInThanComesOutAndOneDrainTakesTheRest) {
  const Workload workload = Make("queue");
  std::map<std::string, int> asked;
  for (const auto& e : Invocations(workload, 10'000)) ++asked[e.op.f];
  EXPECT_NEAR(asked["enqueue"], 6000, 300);
  EXPECT_NEAR(asked["dequeue"], 4000, 300);
  EXPECT_EQ(FinalInvocations(workload, Perfect()).size(), 1u);
}

TEST(Counter, AddsAndReadsAreAboutAsMany) {
  int adds = 0;
  for (const auto& e : Invocations(Make("counter"), 10'000)) {
    if (e.op.f != "add") continue;
    ++adds;
    EXPECT_GE(e.op.value.get<int64_t>(), 1);
    EXPECT_LE(e.op.value.get<int64_t>(), 5);
  }
  EXPECT_NEAR(adds, 5000, 300);
}

TEST(Lock, EachThreadAlternatesBetweenAcquireAndRelease) {
  std::map<int32_t, std::vector<SimulatedEvent>> by_thread;
  for (const auto& e : Invocations(Make("lock"), 2000)) by_thread[e.thread].push_back(e);
  EXPECT_EQ(by_thread.size(), 10u);
  std::set<std::string> keys;
  int64_t longest = 0;
  for (const auto& [thread, events] : by_thread) {
    for (size_t i = 0; i < events.size(); ++i) {
      EXPECT_EQ(events[i].op.f, i % 2 == 0 ? "acquire" : "release");
      EXPECT_EQ(events[i].op.key, events[0].op.key);
      if (i % 2 == 1) longest = std::max(longest, events[i].time - events[i - 1].time);
    }
    keys.insert(events[0].op.key);
  }
  EXPECT_THAT(keys, ElementsAre("k0", "k1", "k2"));
  EXPECT_GT(longest, 5 * kSecond);
  EXPECT_LT(longest, 7 * kSecond);
}

TEST(Lock, ALockThatWasNotAcquiredIsNotReleased) {
  SimulateOptions options = Simulated(10, 500);
  options.answer = [](const SimulatedEvent& e) {
    return SimulatedAnswer{e.thread % 2 == 0 ? EventType::kFail : EventType::kInfo, kSecond};
  };
  for (const auto& e : SimulateInvocations(gen::Clients(Make("lock").generator), options)) {
    EXPECT_EQ(e.op.f, "acquire");
  }
}

TEST(G2, EveryKeyHasTwoInsertsWithOneRowOfEachTable) {
  std::map<std::string, std::vector<Json>> inserts;
  for (const auto& e : Invocations(Make("g2"), 1000)) inserts[e.op.key].push_back(e.op.value);
  EXPECT_EQ(inserts.size(), 500u);
  std::set<int> first;
  for (const auto& [key, rows] : inserts) {
    ASSERT_EQ(rows.size(), 2u) << key;
    const int a = rows[0][0].is_null() ? 1 : 0;
    first.insert(a);
    EXPECT_TRUE(rows[0][1 - a].is_null() && rows[1][a].is_null()) << key;
    EXPECT_FALSE(rows[0][a].is_null() || rows[1][1 - a].is_null()) << key;
  }
  EXPECT_EQ(first.size(), 2u);
}

}  // namespace
}  // namespace cleave
