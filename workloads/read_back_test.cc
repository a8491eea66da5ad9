// Workloads whose keys retire read all of them again.
#include "workloads/read_back.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "workloads/simulated_test.h"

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

}  // namespace
}  // namespace cleave
