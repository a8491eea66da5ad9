// `cleave doctor --faults` tries every fault, and the table names only faults that exist.
#include "harness/controller/fault_trials.h"

#include <gtest/gtest.h>

#include <regex>

#include "harness/cli/program_test.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

TEST(FaultTrials, TheTableNamesFaultsThatExist) {
  for (const std::string& fault : FaultsWithTrials()) EXPECT_NE(FindFault(fault), nullptr) << fault;
}

TEST(FaultTrials, EveryFaultTakesEffectAndHealsAndIsPrinted) {
  const ProgramResult doctor = RunCleave("doctor");
  if (doctor.exit_code != 0) GTEST_SKIP() << "no local cluster here:\n" << doctor.output;
  const ProgramResult result = RunCleave("doctor --faults");
  EXPECT_EQ(result.exit_code, 0) << result.output;
  for (const FaultInfo& fault : Faults()) {
    const std::regex line("  (works  |MISSING)  " + fault.name + " ");
    EXPECT_TRUE(std::regex_search(result.output, line)) << fault.name << "\n" << result.output;
  }
}

TEST(FaultTrials, EveryFaultWorksWithoutRoot) {
  const std::string nobody = "setpriv --reuid 65534 --regid 65534 --clear-groups timeout 120 ";
  const ProgramResult doctor = RunShell(nobody + kProgram + " doctor");
  if (doctor.exit_code != 0) GTEST_SKIP() << "nobody has no local cluster here:\n" << doctor.output;
  const ProgramResult result = RunShell(nobody + kProgram + " doctor --faults");
  EXPECT_EQ(result.exit_code, 0) << result.output;
}

}  // namespace
}  // namespace cleave
