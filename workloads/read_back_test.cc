// Workloads whose keys retire read all of them again.
#include "workloads/read_back.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "workloads/built_in.h"
#include "workloads/simulated_test.h"
#include "workloads/types/written_once.h"

namespace cleave {
namespace {

std::set<int64_t> KeyNumbers(const std::vector<SimulatedEvent>& events, int node = -1) {
  std::set<int64_t> keys;
  const auto add = [&](const Json& key) {
    keys.insert(std::stoll(key.get<std::string>().substr(1)));
  };
  for (const SimulatedEvent& e : events) {
    if (node >= 0 && e.thread % 5 != node) continue;
    if (e.op.f != "txn") {
      add(e.op.key);
      continue;
    }
    for (const Json& micro : e.op.value) add(micro[1]);
  }
  return keys;
}

TEST(ReadBack, EveryKeyIsReadOnEveryNode) {
  for (const char* name : {"register", "append", "wr", "long-fork", "read-only-anomaly", "g2"}) {
    const Workload workload = Make(name, 1, 0, 4);
    const std::set<int64_t> used = KeyNumbers(Invocations(workload, 1000));
    ASSERT_GT(used.size(), 100u) << name;
    const auto reads = FinalInvocations(workload, Perfect());
    for (int node = 0; node < 5; ++node)
      EXPECT_TRUE(std::ranges::includes(KeyNumbers(reads, node), used)) << name;
    EXPECT_EQ(workload.coverage().read, workload.coverage().used) << name;
  }
}

TEST(ReadBack, MoreClientsMakeNoMoreReadsOfAKey) {
  const Workload workload = FindWorkload("register")->make({.concurrency = 300, .nodes = 3});
  SimulateOptions options;
  options.threads = 300;
  options.max_invocations = 1000;
  SimulateInvocations(gen::Clients(workload.generator), options);
  options.max_invocations = 100'000;
  const auto reads = SimulateInvocations(gen::Clients(workload.final_generator), options);
  EXPECT_EQ(std::ssize(reads), 3 * workload.coverage().used);
}

TEST(ReadBack, AVeryLongRunReadsASampleOfAllAges) {
  Workload workload;
  workload.generator = gen::Repeat(MakeOp("write", 1, "k999999"));
  const auto read = [](int64_t key, int64_t) {
    return MakeOp("read", nullptr, "k" + std::to_string(key));
  };
  AddReadBack({.concurrency = 1, .nodes = 1}, {.read = read}, &workload);
  Invocations(workload, 2);
  std::vector<int> tenths(10);
  for (const int64_t key : KeyNumbers(FinalInvocations(workload, Perfect())))
    ++tenths[key / 100'000];
  for (const int keys : tenths) EXPECT_NEAR(keys, 1000, 25);
  EXPECT_EQ(workload.coverage().read, kMostGroupsReadBack + 20);
}

TEST(ReadBack, AnUnreadableKeyHidesNoOtherAndIsTriedInTheNextRound) {
  const Workload workload = Make("register", 1, 1, 10);
  Invocations(workload, 500);
  FinalInvocations(workload, [](const SimulatedEvent& e) {
    return SimulatedAnswer{e.op.key == "k3" ? EventType::kFail : EventType::kOk, kMillisecond};
  });
  EXPECT_EQ(workload.coverage().read, 49);
  EXPECT_EQ(workload.coverage().unreadable, 1);
  EXPECT_THAT(KeyNumbers(FinalInvocations(workload, Perfect())), testing::ElementsAre(3));
  EXPECT_EQ(workload.coverage().unreadable, 0);
}

TEST(ReadBack, FollowersThatRefuseAreAskedOnlyBriefly) {
  const Workload workload = Make("register", 1, 1, 10);
  Invocations(workload, 500);
  const auto reads = FinalInvocations(workload, [](const SimulatedEvent& e) {
    return SimulatedAnswer{e.thread % 5 == 2 ? EventType::kOk : EventType::kFail, kMillisecond};
  });
  EXPECT_LT(reads.back().time, 2 * kSecond);
  EXPECT_EQ(workload.coverage().read, workload.coverage().used);
}

TEST(ReadBack, NoWorkloadWaitsForFollowersThatRefuseByDesign) {
  for (const char* name : {"register", "append", "set", "counter", "bank"}) {
    const Workload workload =
        FindWorkload(name)->make({.concurrency = 10, .only_leader_serves = true});
    Invocations(workload, 200);
    const auto reads = FinalInvocations(workload, [](const SimulatedEvent& e) {
      return SimulatedAnswer{e.thread % 5 == 2 ? EventType::kOk : EventType::kFail, kMillisecond};
    });
    EXPECT_LT(reads.back().time, kSecond / 2) << name;
    EXPECT_GT(std::ranges::count(reads, 2, &SimulatedEvent::thread), 0) << name;
  }
}

TEST(ReadBack, ANewLeaderReadsWhatTheOldOneHasLeft) {
  const Workload workload = FindWorkload("register")->make(
      {.concurrency = 10, .key_count = 1, .ops_per_key = 2, .only_leader_serves = true});
  Invocations(workload, 200);
  const auto reads = FinalInvocations(workload, [](const SimulatedEvent& e) {
    const int leader = e.time < 3 * kSecond / 2 ? 2 : 4;
    return SimulatedAnswer{e.thread % 5 == leader ? EventType::kOk : EventType::kFail,
                           50 * kMillisecond};
  });
  EXPECT_EQ(workload.coverage().read, workload.coverage().used);
  EXPECT_LT(reads.back().time, 6 * kSecond);
}

TEST(ReadBack, OldKeysAreRevisitedAboveAllAfterAFault) {
  for (const bool fault : {false, true}) {
    const Workload workload = FindWorkload("register")->make({.key_count = 1, .ops_per_key = 2});
    if (fault) workload.after_fault();
    int64_t newest = 0, revisits = 0;
    for (const auto& e : SimulateInvocations(gen::Clients(workload.generator), Simulated(5, 500))) {
      const int64_t key = *KeyNumbers({e}).begin();
      revisits += key < newest && e.op.f == "read";
      newest = std::max(newest, key);
    }
    EXPECT_EQ(revisits, fault ? 49 : 9);
  }
}

TEST(ReadBack, SomeKeysAreWrittenOnceAllThroughTheRunAndReadOnEveryNode) {
  const Workload workload =
      FindWorkload("register")->make({.concurrency = 10, .writes_once = true});
  const auto events = Invocations(workload, 5000);
  std::vector<SimulatedEvent> writes;
  size_t last = 0, reads = 0;
  for (size_t i = 0; i < events.size(); ++i) {
    if (!IsKeyWrittenOnce(events[i].op.key.get<std::string>())) continue;
    reads += events[i].op.f == "read";
    if (events[i].op.f == "read") continue;
    EXPECT_LT(i - std::exchange(last, i), 25u);
    writes.push_back(events[i]);
  }
  EXPECT_GT(last, 4975u);
  EXPECT_GT(reads, 20u);
  EXPECT_LT(writes.size(), 500u);  // The contended keys keep most operations.
  EXPECT_EQ(KeyNumbers(writes).size(), writes.size());

  writes.resize(writes.size() - 2);  // The simulation may end before their responses.
  const auto final_reads = FinalInvocations(workload, Perfect());
  for (int node = 0; node < 5; ++node)
    EXPECT_TRUE(std::ranges::includes(KeyNumbers(final_reads, node), KeyNumbers(writes)));
  EXPECT_EQ(workload.coverage().read, workload.coverage().used);
  for (const Op& op : workload.write_used_keys(1))
    EXPECT_LT(std::stoll(op.key.get<std::string>().substr(1)), 40);
}

TEST(ReadBack, NoKeyIsWrittenTwiceIfAWriteCannotReplaceIt) {
  for (const char* missing : {"cas", "delete"}) {
    const WorkloadOptions options = {
        .concurrency = 10, .missing = {missing}, .writes_once = true, .writes_replace = false};
    Workload workload = FindWorkload("register")->make(options);
    MakeConflicts(options, &workload);
    std::vector<SimulatedEvent> writes = Invocations(workload, 3000);
    std::erase_if(writes, [](const SimulatedEvent& event) { return event.op.f != "write"; });
    EXPECT_GT(writes.size(), 300u);
    EXPECT_EQ(KeyNumbers(writes).size(), writes.size());
  }
}

TEST(ReadBack, AfterAFaultSomeOldKeysAreDeleted) {
  for (const bool fault : {false, true}) {
    const Workload workload =
        FindWorkload("register")->make({.concurrency = 10, .writes_once = true});
    if (fault) workload.after_fault();
    auto deletes = Invocations(workload, 500);
    std::erase_if(deletes, [](const SimulatedEvent& event) {
      return event.op.f != "delete" || !IsKeyWrittenOnce(event.op.key.get<std::string>());
    });
    EXPECT_EQ(KeyNumbers(deletes).size() > 5, fault);
    EXPECT_LT(deletes.size(), fault ? 20u : 1u);
  }
}

TEST(ReadBack, AKeyThatIsWrittenOnceIsRecognisedByItsName) {
  const int64_t end = kFirstKeyWrittenOnce + kMostKeysWrittenOnce;
  for (const int64_t key : {kFirstKeyWrittenOnce, end - 1})
    EXPECT_TRUE(IsKeyWrittenOnce("k" + std::to_string(key)));
  for (const int64_t key : {int64_t{12}, kFirstKeyWrittenOnce - 1, end})
    EXPECT_FALSE(IsKeyWrittenOnce("k" + std::to_string(key)));
}

TEST(Conflicts, TheOnlyClientThatHasDeletedAKeyReadsItAndWritesItSecondsLater) {
  Workload workload = Make("register");
  MakeConflicts({.concurrency = 10}, &workload);
  workload.generator = gen::Delay(10 * kMillisecond, workload.generator);
  std::map<Json, std::vector<SimulatedEvent>> deletes;
  std::map<int32_t, Op> previous;
  int revived = 0;
  for (const SimulatedEvent& e : Invocations(workload, 2000)) {
    const Op before = std::exchange(previous[e.thread], e.op);
    std::vector<SimulatedEvent>& of_key = deletes[e.op.key];
    if (e.op.f == "delete") of_key.push_back(e);
    if (e.op.f != "write" || before.f != "read" || before.key != e.op.key) continue;
    revived += of_key.size() == 1 && of_key[0].thread == e.thread &&
               e.time > of_key[0].time + 2 * kSecond;
  }
  EXPECT_GT(revived, 5);
}

}  // namespace
}  // namespace cleave
