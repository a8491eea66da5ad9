// A fault strikes a running cluster only if the cluster has a way back from it. This joins what the
// target knows of its store with the owner's settings: see "A way back" in
// docs/reference/cluster-files.md.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/plan.h"

namespace cleave {

/// Reads the settings, and changes nothing. It is empty unless the store is running already.
WayBack FindWayBack(const Plan& plan);

/// Sets Plan::way_back, and leaves out the faults and sequences that have none. Throws if one of
/// them was asked for by name.
void KeepWayBack(Plan* plan);

/// The kubelet also ends a container that is paused for longer than its liveness probe allows.
bool MayEndServers(const FaultInfo& fault, const ClusterFile& file);

/// The words of TargetInfo::avoid that keep sequences and searches to a minority.
std::vector<std::string> MajorityWords(const std::vector<std::string>& faults);

}  // namespace cleave
