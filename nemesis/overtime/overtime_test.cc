// Plays overtime against a store in virtual time.
#include "nemesis/overtime/overtime.h"

#include <gmock/gmock.h>

#include "harness/history/faults/requested_fault.h"
#include "nemesis/registry.h"
#include "nemesis/rehearsal.h"

namespace cleave {
namespace {

class OvertimeTest : public testing::Test {
 protected:
  OvertimeTest() {
    stage_.rest = kSecond / 4;
    stage_.patience = 10 * kSecond;
    stage_.shapes = [](const std::string&) {
      return std::vector<Json>{Json{{"shape", "one"}}, Json{{"shape", "leader"}}};
    };
    stage_.busy = [](const std::string&) { return std::nullopt; };
    stage_.heal = [this] { return active_; };
    stage_.all_running = [] { return true; };
  }

  void Tell(int32_t process, EventType type, const std::string& f, const Json& value = {}) {
    Event event;
    event.time = ++now_;
    event.process = process;
    event.type = type;
    event.f = f;
    event.value = value;
    overtime_->Take(event);
  }
  /// One operation of a client, which takes a tenth of a second.
  void Call() {
    Tell(0, EventType::kInvoke, "read");
    now_ += kSecond / 10;
    Tell(0, now_ >= serves_from_ ? EventType::kOk : EventType::kFail, "read");
  }
  void Do(const std::string& f, bool effective) {
    const FaultOperation operation = FaultOperation::Parse(f).value();
    active_.clear();
    if (operation.starts) active_.push_back(MakeOp(FaultOperation{false, operation.fault}.name()));
    Tell(kNemesis, EventType::kInfo, f, {{"evidence", {{"effective", effective}}}});
  }
  /// Two seconds of a run, in whose second half the fault is active.
  void MainPhase(const std::string& fault, bool effective) {
    overtime_.emplace(stage_);
    for (int i = 0; i < 20; ++i) {
      if (i == 10) Do("start-" + fault, effective);
      Call();
    }
  }
  /// The operations of the nemesis in overtime. Faults take effect from this attempt on.
  std::vector<std::string> Play(int effective_attempt) {
    std::vector<std::string> ops;
    const GeneratorPtr faults = overtime_->Begin(now_);
    for (int attempt = 0; faults != nullptr; Call()) {
      const Step step = faults->Next({now_, {kNemesis}, {kNemesis}}, faults);
      if (step.kind == Step::Kind::kDone) break;
      if (step.kind != Step::Kind::kOp) continue;
      const bool starts = step.op.f.starts_with("start-");
      EXPECT_TRUE(!starts || now_ >= serves_from_) << "a fault came while the store was down";
      attempt += starts;
      ops.push_back(step.op.f + (starts ? " " + DumpJson(step.op.value) : ""));
      Do(step.op.f, attempt >= effective_attempt);
    }
    return ops;
  }

  OvertimeStage stage_;
  std::optional<Overtime> overtime_;
  std::vector<Op> active_;
  int64_t now_ = 0, serves_from_ = 0;
};

TEST_F(OvertimeTest, ARunWhoseFaultsTookEffectEndsOnTime) {
  stage_.named = {"kill"};
  MainPhase("kill", true);
  EXPECT_EQ(overtime_->Begin(now_), nullptr);
}

TEST_F(OvertimeTest, AWeakFaultComesAgainStrongerAndInAnotherShape) {
  stage_.named = {"loss"};
  MainPhase("loss", false);
  EXPECT_THAT(Play(2), testing::ElementsAre(
                           "stop-loss", R"(start-loss {"percent":50,"shape":"one"})", "stop-loss",
                           R"(start-loss {"percent":50,"shape":"leader"})", "stop-loss"));
  EXPECT_THAT(overtime_->Words(), testing::EndsWith("because loss had not taken effect"));
}

TEST_F(OvertimeTest, AFaultWaitsUntilTheStoreServesAgain) {
  stage_.named = {"kill", "pause"};
  MainPhase("kill", true);
  serves_from_ = now_ + 3 * kSecond;
  EXPECT_THAT(Play(0),
              testing::ElementsAre("stop-kill", R"(start-pause {"shape":"one"})", "stop-pause"));
}

TEST_F(OvertimeTest, OneFaultOfAPackageIsEnough) {
  stage_.package = {"loss", "pause", "kill"};
  MainPhase("loss", false);
  EXPECT_EQ(Play(1).size(), 3U);
}

TEST_F(OvertimeTest, ItGivesUpOnAFaultWithoutEffect) {
  stage_.named = {"loss"};
  MainPhase("loss", false);
  EXPECT_EQ(Play(100).size(), 1U + 2 * 4);
}

TEST_F(OvertimeTest, ItGivesUpOnAStoreThatStaysDown) {
  stage_.named = {"kill", "pause"};
  MainPhase("kill", true);
  serves_from_ = INT64_MAX;
  EXPECT_THAT(Play(0), testing::ElementsAre("stop-kill"));
  EXPECT_LT(now_, 13 * kSecond);
}

TEST_F(OvertimeTest, ClientsThatAFaultHasStarvedGetMoreTime) {
  stage_.named = {"kill"};
  serves_from_ = 5 * kSecond;
  MainPhase("kill", true);
  EXPECT_THAT(Play(0), testing::ElementsAre("stop-kill"));
  EXPECT_GT(now_, 6 * kSecond);
}

TEST(StrongParameters, EveryFaultAcceptsItsOwn) {
  for (const FaultInfo& fault : Faults()) {
    const Json strong = StrongParameters(fault);
    if (strong.empty()) continue;
    EXPECT_EQ(Rehearse(fault, strong, 3), std::nullopt) << fault.name;
  }
}

}  // namespace
}  // namespace cleave
