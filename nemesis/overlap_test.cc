// The healing of one fault never undoes another, whichever two overlap.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/base/temporary_directory_test.h"
#include "nemesis/choice.h"
#include "nemesis/fault_test_fixture.h"

namespace cleave {
namespace {

/// A fault's name and its parameters. All strike n1.
using Overlapping = std::pair<std::string, std::string>;

std::vector<Overlapping> FaultsOnOneNode() {
  std::vector<Overlapping> faults;
  for (const FaultInfo& row : Faults()) {
    // These need a real machine, or the clients of a test.
    if (row.package == "points" || row.package == "clients" || row.name == "command") continue;
    if (row.name == "storm" || row.name == "delete-pod") continue;
    if (row.name == "disk-full") continue;  // It heals as disk-errors does, but after a wait.
    const bool links = row.strikes == Strikes::kLinks || row.strikes == Strikes::kPackets;
    std::string parameters =
        links ? R"({"groups": [["n1"], ["n2", "n3"]]})" : R"({"nodes": ["n1"]})";
    if (row.name == "damage") parameters = R"({"nodes": ["n1"], "kind": "flip", "file": "log"})";
    faults.emplace_back(row.name, parameters);
  }
  faults.emplace_back("disk-errors", R"({"nodes": ["n1"], "restart": true})");
  return faults;
}

class OverlapOnOneNode {
 public:
  OverlapOnOneNode() {
    node_.data = directory_ / "data";
    node_.logs = directory_.path();
    directory_.Write("data/log", "0123456789");
    node_.processor.looks = 1;
    // The server has no child, so that it is what oom-kill kills.
    harm_.target.refuses = [this](const Node&) {
      node_.processes.resize(1);
      return false;
    };
  }
  bool Start(const Overlapping& fault) {
    return harm_.Do("start-" + fault.first, fault.second).error.empty();
  }
  bool Heal(const Overlapping& fault) {
    return harm_.Evidence("stop-" + fault.first)["healed"] == true;
  }
  int starts() const { return node_.starts; }

  /// All that is wrong with the cluster now.
  std::set<std::string> Harms() {
    const RecordingNetwork& network = harm_.cluster.network();
    std::set<std::string> harms;
    if (std::ranges::all_of(node_.processes, IsStopped)) harms.insert("silent");
    if (node_.processor_share < 1) harms.insert("processor");
    if (node_.clock.offset != 0 || node_.clock.drift != 0) harms.insert("clock");
    if (harm_.target.upgraded.contains("n1")) harms.insert("upgraded");
    if (!network.cut.empty()) harms.insert("cut");
    for (const int kind : node_.troubles) harms.insert("disk " + std::to_string(kind));
    for (int kind = 0; kind < Disturbance::kKinds; ++kind) {
      if (!network.disturbed[kind].empty()) harms.insert("links " + std::to_string(kind));
    }
    return harms;
  }

 private:
  TemporaryDirectory directory_;
  Harm harm_{3};
  RecordingNode& node_ = harm_.cluster.node(0);
};

void ExpectHealingSparesTheOther(const Overlapping& first, const Overlapping& second,
                                 bool first_ends_first) {
  SCOPED_TRACE(first.first + ", " + second.first + (first_ends_first ? ", in order" : ", nested"));
  const Overlapping &ends = first_ends_first ? first : second,
                    &stays = first_ends_first ? second : first;
  OverlapOnOneNode alone, both;
  ASSERT_TRUE(alone.Start(stays));
  ASSERT_TRUE(both.Start(first));
  if (!both.Start(second)) {
    EXPECT_EQ(first.first + " " + second.first, "replace damage");  // No file is left.
    return;
  }
  EXPECT_THAT(both.Harms(), testing::IsSupersetOf(alone.Harms()));
  const int starts = both.starts();
  EXPECT_TRUE(both.Heal(ends));
  EXPECT_THAT(both.Harms(), testing::IsSupersetOf(alone.Harms()));
  if (alone.Harms().contains("silent")) {
    EXPECT_EQ(both.starts(), starts);
  }
  EXPECT_TRUE(both.Heal(stays));
  EXPECT_THAT(both.Harms(), testing::IsEmpty());
}

TEST(OverlappingFaults, TheHealingOfOneNeverUndoesTheOther) {
  const std::vector<Overlapping> faults = FaultsOnOneNode();
  for (const Overlapping& first : faults) {
    for (const Overlapping& second : faults) {
      if (first.first == second.first) continue;
      for (const bool order : {true, false}) ExpectHealingSparesTheOther(first, second, order);
    }
  }
}

TEST(OverlappingFaults, ARestartThatAPauseHasPostponedFollowsIt) {
  Harm harm(3);
  for (const char* f : {"start-disk-full", "start-pause"}) harm.Do(f, R"({"nodes": ["n1"]})");
  EXPECT_EQ(DumpJson(harm.Evidence("stop-disk-full")["held-by-other-fault"]), R"(["n1"])");
  EXPECT_EQ(harm.cluster.node(0).starts, 0);
  harm.Do("stop-pause");
  EXPECT_EQ(harm.cluster.node(0).starts, 1);
}

}  // namespace
}  // namespace cleave
