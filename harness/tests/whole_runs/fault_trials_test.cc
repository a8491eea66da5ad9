// `cleave doctor --faults` tries every fault, and the table names only faults that exist.
#include "harness/commands/doctor/fault_trials.h"

#include <gtest/gtest.h>

#include <regex>

#include "harness/cluster/machine_test.h"
#include "harness/tests/program_test.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

TEST(FaultTrials, TheTableNamesFaultsThatExist) {
  for (const std::string& fault : FaultsWithTrials()) EXPECT_NE(FindFault(fault), nullptr) << fault;
}

TEST(FaultTrials, EveryFaultTakesEffectAndHealsAndIsPrinted) {
  if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
  const ProgramResult result = RunCleave("doctor --faults");
  EXPECT_EQ(result.exit_code, 0) << result.output;
  for (const FaultInfo& fault : Faults()) {
    if (fault.name == "delete-pod" || fault.name == "storm") continue;
    const bool lacks = (fault.needs == "FUSE" && !WhyNoFuse().empty()) ||
                       (fault.name == "clock" && !WhyNoClocks().empty());
    const std::regex line((lacks ? "  MISSING  " : "  works    ") + fault.name + " ");
    EXPECT_TRUE(std::regex_search(result.output, line)) << fault.name << "\n" << result.output;
  }
}

TEST(FaultTrials, EveryFaultWorksWithoutRoot) {
  const std::string nobody =
      "env -u XDG_STATE_HOME setpriv --reuid 65534 --regid 65534 --clear-groups timeout 120 ";
  if (getuid() != 0) GTEST_SKIP() << "the other tests already run without root";
  if (!WhyNoNamespaces(nobody).empty()) GTEST_SKIP() << WhyNoNamespaces(nobody);
  const TemporaryDirectory copy;
  const ProgramResult result = RunShell(nobody + CopyForOtherUsers(copy) + " doctor --faults");
  EXPECT_EQ(result.exit_code, 0) << result.output;
}

}  // namespace
}  // namespace cleave
