// Whole runs of a small store with classic crash bugs, and of its repaired twin.
#include <gmock/gmock.h>

#include <fstream>

#include "harness/base/json.h"
#include "harness/cluster/machine_test.h"
#include "harness/tests/program_test.h"

namespace cleave {
namespace {

class CrashPointsEndToEnd : public testing::Test {
 protected:
  void SetUp() override {
    const std::string lacks = WhyNoNamespaces() + WhyNoFuse();
    if (!lacks.empty()) GTEST_SKIP() << lacks;
  }
  ProgramResult Ledger(const std::string& options) const {
    const std::string description = std::filesystem::path(__FILE__).parent_path() / "ledger.json";
    return RunCleave("test '" + description + "' --workload set --concurrency 2 --rate 50 " +
                     "--op-timeout 10s --quiet --store " + store_ + " " + options);
  }
  Json Stored(const std::string& file) const {
    std::ifstream in(store_ + "/" + file);
    return ParseJson(std::string(std::istreambuf_iterator<char>(in), {}));
  }

  const TemporaryDirectory directory_;
  const std::string store_ = directory_ / "store";
};

// Such a run ends as soon as the server has crashed at a start.
constexpr char kUntilItCrashes[] = " --nemesis-interval 300ms --time-limit 100s";

TEST_F(CrashPointsEndToEnd, AHeaderInTwoWritesIsFoundAndReplayed) {
  const ProgramResult run =
      Ledger(std::string("--set bug=two-writes --nemesis crash-point:kill") + kUntilItCrashes);
  EXPECT_EQ(run.exit_code, 1) << run.output;
  EXPECT_THAT(run.output, testing::HasSubstr("Before that, n1 was killed after `write head` and "
                                             "before `write head`"));
  EXPECT_THAT(run.output, testing::HasSubstr("INVALID: did not recover: n1 cannot start after it "
                                             "was killed after `write head` and before `write h"));
  EXPECT_THAT(RunShell("cat " + store_ + "/latest/report.html").output,
              testing::HasSubstr("\"headline\">n1 cannot start after it was killed after <code>"));
  // The strike alone, as the run has recorded it.
  Json strike;
  const Json recorded = Stored("latest/schedule.json");
  for (const Json& step : recorded["faults"]) {
    if (step.contains("value") && step["value"].contains("call")) strike = step["value"];
  }
  const std::string schedule = directory_.Write(
      "one.json", R"({"faults": [{"at": 0, "f": "start-crash-point", "value": )" +
                      DumpJson(strike) + R"(}, {"at": 0.1, "f": "stop-crash-point"}]})");
  const ProgramResult again =
      Ledger("--set bug=two-writes --ops 150 --recovery-time 0 --schedule " + schedule);
  EXPECT_THAT(again.output, testing::HasSubstr("the header is torn"));
}

TEST_F(CrashPointsEndToEnd, ARenameBeforeItsSyncIsFound) {
  const ProgramResult run =
      Ledger(std::string("--set bug=rename-before-sync --nemesis crash-point:power-loss") +
             kUntilItCrashes + " --recovery-time 0");
  EXPECT_EQ(run.exit_code, 1) << run.output;
  EXPECT_THAT(run.output, testing::HasSubstr("Before that, n1 lost power after `"));
}

TEST_F(CrashPointsEndToEnd, AScheduleCutsThePowerAfterACallWhichOnlyTheTwinSurvives) {
  const std::string schedule = directory_.Write("power.json", R"({"faults": [
    {"after": {"call": "fsync", "file": "head", "count": 2}, "f": "start-power-loss",
     "value": {"unsynced": "lost"}},
    {"after": {"ms": 100}, "f": "stop-power-loss"}]})");
  const std::string options = " --ops 150 --schedule " + schedule;
  const ProgramResult broken = Ledger("--set bug=rename-before-sync --recovery-time 1s" + options);
  EXPECT_EQ(broken.exit_code, 1) << broken.output;
  EXPECT_EQ(Stored("latest/schedule.json")["faults"][0]["after"]["node"], "n1");
  const ProgramResult twin = Ledger(options);
  EXPECT_EQ(twin.exit_code, 0) << twin.output;
  EXPECT_THAT(twin.output, testing::HasSubstr("n1 lost power after `sync head`"));
}

TEST_F(CrashPointsEndToEnd, TheTwinSurvivesEveryPointOfItsWork) {
  const ProgramResult run =
      Ledger("--nemesis crash-point --nemesis-interval 300ms --time-limit 90s");
  EXPECT_EQ(run.exit_code, 0) << run.output;
  EXPECT_GE(Stored("points/ledger.json")["struck"].size(), 12u);
}

}  // namespace
}  // namespace cleave
