// See mechanisms.h.
#include "harness/plan/mechanisms.h"

#include <map>
#include <set>

#include "harness/cluster/probe/probe.h"
#include "harness/run/faults/call_traps.h"
#include "harness/run/faults/deletable_pod.h"
#include "nemesis/points/log_stall_fault.h"
#include "nemesis/registry.h"

namespace cleave {

LocalClusterOptions ClusterFor(const std::vector<const FaultInfo*>& faults, int nodes,
                               const std::filesystem::path& run_directory) {
  std::set<std::string> needs;
  bool only_logs = true;
  for (const FaultInfo* row : faults) {
    if (row->needs == kCallsMechanism && row->Word() != kLogStalls) only_logs = false;
    needs.insert(row->needs);
    if (WhyMachineLacks(row->also_needs).empty()) needs.insert(row->also_needs);
  }
  return {.nodes = nodes,
          .run_directory = run_directory,
          .clocks = needs.contains("clocks of nodes"),
          .disks = needs.contains("FUSE"),
          .calls = needs.contains(kCallsMechanism),
          .only_log_calls = only_logs};
}

std::string WhyImpossible(const FaultInfo& fault) {
  std::string why = WhyMachineLacks(fault.needs);
  if (why.empty() && !fault.Has(kHasFallback)) why = WhyMachineLacks(fault.also_needs);
  return why;
}

std::string WhyMachineLacks(const std::string& mechanism) {
  static std::map<std::string, std::string> known = {{"", ""}, {kNeedsPods, kWhyNoPods}};
  if (const auto found = known.find(mechanism); found != known.end()) return found->second;
  const ProbeResult probe = Probe(mechanism);
  return known[mechanism] =
             probe.works ? "" : mechanism + ": " + probe.detail + "\n  to enable: " + probe.remedy;
}

}  // namespace cleave
