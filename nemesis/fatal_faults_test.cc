// Which faults explain that a server ends.
#include "nemesis/fatal_faults.h"

#include <gtest/gtest.h>

#include <set>

#include "nemesis/registry.h"

namespace cleave {
namespace {

TEST(FatalFaults, OnlyFaultsOfDisksAndMemoryExplainAnExit) {
  std::set<std::string> active, healed, elsewhere;
  for (const FaultInfo& fault : Faults()) {
    FatalFaults fatal;
    fatal.Starts(fault, "", ParseJson(R"({"nodes": ["n1"]})"));
    active.insert(fatal.On("n1"));
    elsewhere.insert(fatal.On("n2"));
    fatal.Heals(fault.name, "");
    healed.insert(fatal.On("n1"));
  }
  using Names = std::set<std::string>;
  EXPECT_EQ(active, (Names{"", "command", "damage", "disk-errors", "disk-full", "disk-lies",
                           "oom-kill", "replace"}));
  EXPECT_EQ(healed, (Names{"", "damage", "disk-lies"}));
  EXPECT_EQ(elsewhere, (Names{"", "command", "disk-lies"}));
}

TEST(FaultRows, NoFaultOfDataDisksClocksOrOptionsMayStrikeARunningStore) {
  std::set<std::string> refused;
  for (const FaultInfo& fault : Faults()) {
    if (!fault.Has(kSparesRunningStore)) refused.insert(fault.name);
  }
  for (const char* name : {"clock", "damage", "disk-errors", "disk-full", "disk-lies", "disk-slow",
                           "power-loss", "replace", "upgrade"}) {
    EXPECT_EQ(refused.erase(name), 1u) << name;
  }
  for (const char* name : {"partition", "kill", "client-cut"}) EXPECT_FALSE(refused.contains(name));
  EXPECT_FALSE((FaultInfo{"new", "process", "", {}, nullptr}.Has(kSparesRunningStore)));
}

}  // namespace
}  // namespace cleave
