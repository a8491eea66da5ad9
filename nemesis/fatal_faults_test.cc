// Which faults explain that a server ends.
#include "nemesis/fatal_faults.h"

#include <gtest/gtest.h>

#include <set>

#include "nemesis/registry.h"

namespace cleave {
namespace {

using Excused = std::map<std::string, ExitKind>;

void AddWorstExcused(const FatalFaults& fatal, const char* node, Excused* all) {
  for (const Excuse& excuse : fatal.On(node)) {
    (*all)[excuse.fault] = std::max((*all)[excuse.fault], excuse.worst);
  }
}

TEST(FatalFaults, AFaultExcusesOnlyTheExitsThatItCanHaveCaused) {
  using enum ExitKind;
  Excused active, healed, elsewhere;
  for (const FaultInfo& fault : Faults()) {
    FatalFaults fatal;
    fatal.Starts(fault, "", ParseJson(R"({"nodes": ["n1"]})"));
    AddWorstExcused(fatal, "n1", &active);
    AddWorstExcused(fatal, "n2", &elsewhere);
    fatal.Heals(fault.name, "");
    AddWorstExcused(fatal, "n1", &healed);
  }
  EXPECT_EQ(active, (Excused{{"command", kError},
                             {"damage", kMemoryError},
                             {"disk-errors", kAborted},
                             {"disk-full", kAborted},
                             {"disk-lies", kMemoryError},
                             {"error-point", kAborted},
                             {"oom-kill", kAborted},
                             {"replace", kAborted}}));
  EXPECT_EQ(healed, (Excused{{"damage", kMemoryError}, {"disk-lies", kMemoryError}}));
  EXPECT_EQ(elsewhere, (Excused{{"command", kStopped}, {"disk-lies", kMemoryError}}));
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
