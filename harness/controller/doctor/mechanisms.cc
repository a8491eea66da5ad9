// See mechanisms.h.
#include "harness/controller/doctor/mechanisms.h"

#include <map>
#include <set>

#include "harness/cluster/probe/probe.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/run/faults/call_traps.h"
#include "harness/run/faults/deletable_pod.h"
#include "nemesis/points/point_fault.h"
#include "nemesis/registry.h"
#include "nemesis/storm/storm.h"

namespace cleave {

std::vector<std::string> MechanismsOf(const std::string& word) {
  const RequestedFault requested(word);
  std::vector<std::string> needs = {FindFault(requested.fault)->needs};
  if (requested.fault == kCrashPoint && requested.shape != "kill") needs.emplace_back("FUSE");
  if (requested.fault == kStorm && requested.shape == kPowerStorm) needs.emplace_back("FUSE");
  return needs;
}

LocalClusterOptions ClusterFor(const std::vector<std::string>& faults, int nodes,
                               const std::filesystem::path& run_directory) {
  std::set<std::string> needs;
  for (const std::string& word : faults) {
    const std::vector<std::string> all = MechanismsOf(word);
    // Without a disk of its own, a crash point still kills.
    const bool disk = all.size() > 1 && WhyImpossible(*FindFault("power-loss")).empty();
    needs.insert(all.begin(), disk ? all.end() : all.begin() + 1);
  }
  return {.nodes = nodes,
          .run_directory = run_directory,
          .clocks = needs.contains("clocks of nodes"),
          .disks = needs.contains("FUSE"),
          .calls = needs.contains(kCallsMechanism)};
}

std::string WhyImpossible(const FaultInfo& fault) {
  static std::map<std::string, std::string> known = {{"", ""}, {kNeedsPods, kWhyNoPods}};
  if (const auto found = known.find(fault.needs); found != known.end()) return found->second;
  const ProbeResult probe = Probe(fault.needs);
  return known[fault.needs] =
             probe.works ? ""
                         : fault.needs + ": " + probe.detail + "\n  to enable: " + probe.remedy;
}

}  // namespace cleave
