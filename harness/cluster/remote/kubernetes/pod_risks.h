// Whether Kubernetes brings a pod back as it was. Most of that is in the pod's StatefulSet:
// https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/
#pragma once

#include "harness/cluster/remote/look/fault_risk.h"

namespace cleave {

/// FaultRisk::faults of the risks of deletions.
inline constexpr const char* kOfDeletions = "fault delete-pod";

/// What lets a container without privileges see the store's files.
inline constexpr const char* kRunAsStoreUser =
    "give the store's container a runAsUser other than 0, and a runAsGroup";

/// See LookAtSettings.
std::vector<FaultRisk> RisksOfPods(const ClusterFile& file);

/// For `kubectl get --raw`; "" if no StatefulSet owns the pod.
std::string UrlOfStatefulSet(const Json& pod);

/// Whether the pod would get no successor, or one of another revision. `set` is what kubectl has
/// printed, unless it has failed with `error`.
FaultRisk RiskOfSuccessor(const Json& pod, const std::string& set, const std::string& error);

}  // namespace cleave
