// The form "kubernetes" of a cluster file, and what the user is told about it.
//
// A pod is a Machine whose `running` has the member "pod": {"name", "namespace", "context",
// "container", "image", "needs"}. agent_container.h adds to it.
#pragma once

#include <string>
#include <vector>

#include "harness/cluster/remote/cluster_file.h"

namespace cleave {

inline bool IsPod(const Machine& machine) { return machine.running.contains("pod"); }

/// Asks kubectl for the pods, and changes nothing. Throws like ReadClusterFile.
ClusterFile ClusterOfPods(const Json& file);
/// The part of that which follows kubectl's answer. `kubectl` gets no more words.
ClusterFile ClusterOfPodList(const Json& file, const std::vector<std::string>& kubectl,
                             const std::string& context, const Json& list);

/// What the faults of a run need. An agent gets no privileges beyond that.
struct PodNeeds {
  bool network = false, pause = false, kill = false, deletion = false;
};
/// Does nothing to machines that are no pods.
ClusterFile WithPodNeeds(ClusterFile file, const PodNeeds& needs);

/// For the question: where Cleave works, what it adds to the pods, and what stays there.
std::vector<std::string> PodActions(const ClusterFile& file, const PodNeeds& needs);
std::vector<std::string> PodFaultActions(const ClusterFile& file, const PodNeeds& needs);

/// Among "coordinators", and as a role.
inline constexpr char kApiServer[] = "api-server";
/// A peer with the addresses at which pods reach it. Throws if kubectl may not read them.
Machine ApiServerOf(const ClusterFile& file);

/// Throws UsageError for a pod whose container and image are not those of most others, such as that
/// of a backup with the store's label.
void RefuseStrayPods(const ClusterFile& file);

}  // namespace cleave
