// See mechanisms.h.
#include "harness/controller/mechanisms.h"

#include <map>
#include <set>

#include "harness/cluster/probe.h"
#include "harness/history/requested_fault.h"
#include "nemesis/registry.h"

namespace cleave {

LocalClusterOptions ClusterFor(const std::vector<std::string>& faults, int nodes,
                               const std::filesystem::path& run_directory) {
  std::set<std::string> needs;
  for (const std::string& word : faults) needs.insert(FindFault(RequestedFault(word).fault)->needs);
  return {.nodes = nodes,
          .run_directory = run_directory,
          .clocks = needs.contains("clocks of nodes"),
          .disks = needs.contains("FUSE")};
}

std::string WhyImpossible(const FaultInfo& fault) {
  static std::map<std::string, std::string> known = {{"", ""}};
  if (const auto found = known.find(fault.needs); found != known.end()) return found->second;
  const ProbeResult probe = Probe(fault.needs);
  return known[fault.needs] =
             probe.works ? ""
                         : fault.needs + ": " + probe.detail + "\n  to enable: " + probe.remedy;
}

}  // namespace cleave
