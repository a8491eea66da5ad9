// Plays the final reads of registers, a set and a counter on three nodes, in simulated time.
#include "workloads/agreement.h"

#include <gtest/gtest.h>

#include "harness/history/event.h"
#include "harness/run/convergence_stages.h"
#include "workloads/simulated_test.h"

namespace cleave {
namespace {

class AgreementTest : public testing::TestWithParam<std::string> {
 protected:
  enum Reply { kRight, kBehind, kRefused };
  static constexpr int64_t kPatience = 20 * kSecond;

  /// Writes 1, and plays the first two stages. Returns whether the nodes have agreed in time.
  bool Agree(std::function<Reply(int node)> reply, int threads = 6, bool required = true) {
    reply_ = std::move(reply);
    threads_ = threads;
    const WorkloadOptions options = {.concurrency = threads, .nodes = 3};
    workload_ = FindWorkload(GetParam())->make(options);
    AimAtConvergence(options, "eventual", kPatience, &workload_);
    const Op write = MakeOp(GetParam() == "register" ? "write" : "add", 1);
    Tell(0, write, EventType::kOk, 1);
    Event done;
    done.type = EventType::kOk;
    table_ = EndTable(DataFormOf(workload_), LaterWrites::kThatSawIt);
    table_.Take(write, done, 0);
    reads().Prepare({required, required, required}, table_);
    Play(workload_.final_generator);
    const GeneratorPtr overdue = reads().Overdue();
    if (overdue) Play(overdue);
    return overdue == nullptr;
  }

  void Play(const GeneratorPtr& stage) {
    ASSERT_NE(stage, nullptr);
    replies_.clear();
    SimulateOptions options = Simulated(threads_, 10'000);
    options.answer = [this](const SimulatedEvent& call) {
      now_ = call.time;
      const int node = reads().NodeOf(call.thread);
      if (call.op.f != "read") written_.push_back(call.op.value.get<int64_t>());
      const Reply reply = reply_(node);
      ++replies_[{node, reply}];
      const EventType type = reply == kRefused ? EventType::kFail : EventType::kOk;
      Tell(call.process, call.op, type, ValueOf(reply));
      return SimulatedAnswer{type, kMillisecond};
    };
    EXPECT_LT(SimulateInvocations(gen::Clients(stage), options).size(), 1000U);
  }

  Json ValueOf(Reply reply) const {
    if (GetParam() == "register") return reply == kRight ? Json(1) : Json();
    std::vector<int64_t> adds = written_;
    if (reply == kRight) adds.push_back(1);
    int64_t sum = 0;
    for (const int64_t add : adds) sum += add;
    return GetParam() == "set" ? Json(adds) : Json(sum);
  }

  void Tell(int32_t process, const Op& op, EventType type, const Json& result) const {
    Event event;
    event.type = EventType::kInvoke;
    event.process = process;
    event.f = op.f;
    event.value = op.value;
    workload_.on_event(event);
    event.type = type;
    event.value = result;
    workload_.on_event(event);
  }

  ConvergenceReads& reads() const { return *workload_.convergence; }
  int Replies(int node, Reply reply) { return replies_[{node, reply}]; }

  Workload workload_;
  EndTable table_{DataForm::kNone, LaterWrites::kThatSawIt};
  std::function<Reply(int)> reply_;
  int threads_ = 0;
  int64_t now_ = 0;
  std::map<std::pair<int, Reply>, int> replies_;  // of the last stage
  std::vector<int64_t> written_;                  // after the final reads
};

TEST_P(AgreementTest, EveryNodeIsReadWithAnyNumberOfClients) {
  for (const int threads : {1, 2, 3, 4, 20}) {
    EXPECT_TRUE(Agree([](int) { return kRight; }, threads));
    for (int node = 0; node < 3; ++node) EXPECT_EQ(Replies(node, kRight), 8) << threads;
    EXPECT_LT(now_, 2 * kSecond);
    EXPECT_EQ(reads().NodeOf(0), -1);
    EXPECT_EQ(reads().AfterNextWrite(), nullptr);
  }
}

TEST_P(AgreementTest, ReadsOfARandomReplicaDoNotHideOneThatIsBehind) {
  Random random(1);
  for (int run = 0; run < 30; ++run) {
    EXPECT_FALSE(Agree([&](int) { return random.Below(3) == 0 ? kBehind : kRight; }));
    EXPECT_GT(Replies(0, kBehind) + Replies(1, kBehind) + Replies(2, kBehind), 0);
    EXPECT_GT(Replies(0, kRight) + Replies(1, kRight) + Replies(2, kRight), 0);
  }
}

TEST_P(AgreementTest, ASlowOrFlakyNodeGetsItsTime) {
  for (const Reply early : {kBehind, kRefused}) {
    EXPECT_TRUE(Agree([&](int node) { return node == 2 && now_ < 9 * kSecond ? early : kRight; }));
    EXPECT_GE(Replies(2, kRight), 8);
  }
  Random random(1);
  EXPECT_TRUE(Agree([&](int) { return random.Chance(0.5) ? kRefused : kRight; }));
}

TEST_P(AgreementTest, OnlyAFollowerMayRefuseForEver) {
  for (const bool required : {true, false}) {
    EXPECT_NE(Agree([](int node) { return node == 2 ? kRefused : kRight; }, 2, required), required);
    EXPECT_EQ(reads().ShareOf(0).keys_missing, 0);
    EXPECT_EQ(reads().ShareOf(2).keys_missing, required ? 1 : 0);
    EXPECT_FALSE(reads().ShareOf(2).answered);
  }
}

TEST_P(AgreementTest, AnotherWriteTellsAStallFromALoss) {
  for (const bool stalls : {true, false}) {
    written_.clear();
    EXPECT_FALSE(Agree([&](int) { return stalls && !written_.empty() ? kRight : kBehind; }));
    Play(reads().AfterNextWrite());
    EXPECT_EQ(reads().CaughtUp().size(), stalls ? 1U : 0U);
  }
}

INSTANTIATE_TEST_SUITE_P(Types, AgreementTest, testing::Values("register", "set", "counter"));

}  // namespace
}  // namespace cleave
