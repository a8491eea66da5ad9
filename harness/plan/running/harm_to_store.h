// Asks a running store what the run's faults would do to its data, and refuses those that would
// lose some. See "A way back" in docs/reference/cluster-files.md.
//
// Invariant: the look of KeepDataOfStore comes before every fault on a cluster. The look before the
// confirmation is possible only if the URLs name each server, and only spares the user a question.
#pragma once

#include <string>
#include <vector>

#include "harness/cluster/remote/remote_cluster.h"
#include "harness/plan/plan.h"

namespace cleave {

/// Whether the cluster file gives up the data in this folder of the machine. "" stands for all.
bool IsDisposable(const Machine& machine, const std::string& folder = "");

/// For the confirmation, if nobody can ask the store: what these faults may do to its data.
std::string DoubtAboutData(const std::vector<std::string>& faults, const std::string& why,
                           const std::string& risk, const std::string& remedy = "");

/// Before the confirmation. Sets `refused` and `actions`.
WayBack ForeseeHarm(const Plan& plan);

/// The same once the agents run, and the cluster has its nodes.
WayBack FindHarm(asio::io_context& io, RemoteCluster& cluster, const Plan& plan);

/// Leaves out the faults that FindHarm refuses, and prints what stays unknown. If one of them was
/// asked for by name, it closes the cluster and throws.
void KeepDataOfStore(asio::io_context& io, RemoteCluster& cluster, Plan* plan);

}  // namespace cleave
