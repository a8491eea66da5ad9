// What --cluster FILE changes in a plan: its nodes, the consent, and which faults are possible.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/base/status.h"
#include "harness/cluster/remote/remote_cluster.h"
#include "harness/plan/plan.h"
#include "nemesis/registry.h"

namespace cleave {

/// Reads each file once, because it may be a pipe.
const ClusterFile& ClusterFileAt(const std::filesystem::path& path);

/// Whether the fault can strike a store that Cleave has not started.
Status CheckSparesRunningStore(const FaultInfo& fault);

using FaultCheck = std::function<Status(const FaultInfo&)>;

/// Leaves out the faults of packages that fail the check, with a warning. Fails if the run is
/// impossible.
Status KeepPossibleFaults(const FaultCheck& check, TestOptions* options);

/// Tells pods what these faults need.
ClusterFile WithNeedsOfFaults(const ClusterFile& file, const FaultRows& faults);

/// A step of MakePlan, which changes no machine. Throws UsageError if options and file do not fit.
void TakeClusterFile(TestOptions* options);

/// The first `options.nodes` machines of MachinesOfStore.
ClusterFile FirstMachines(const TestOptions& options);
/// The same, with what LookAtMachines has seen of them.
ClusterFile MachinesOfPlan(const Plan& plan);

/// The role of each node, followed by those of the cluster file's coordinators and proxies. Empty
/// if there are no roles and no such members.
std::vector<NodeRole> RolesOfRun(const TargetInfo& target, const TestOptions& options);

/// Moves the members behind the machines, or among the peers.
ClusterFile WithMembers(ClusterFile file, const TestOptions& options);

/// For RequireConsent. The first is empty without --cluster.
std::vector<std::string> ClusterActions(const Plan& plan);
std::vector<std::string> ClusterActions(const ClusterFile& file, const std::string& server,
                                        const std::vector<std::string>& words,
                                        const FaultRows& faults);

/// Connects, with the disks and clocks that these faults need where they are possible.
std::unique_ptr<RemoteCluster> ConnectFor(asio::io_context& io, const ClusterFile& file,
                                          const FaultRows& faults);

/// The names under which a machine may lack the fault, or a FaultRisk may concern it.
std::vector<std::string> MechanismsOnMachines(const FaultInfo& fault);

/// Whether all machines can inject the fault.
Status CheckPossibleOn(RemoteCluster& cluster, const FaultInfo& fault);

/// KeepPossibleFaults, which prints its notes. If the run is impossible, it closes the cluster and
/// throws.
void KeepFaultsOn(RemoteCluster& cluster, const FaultCheck& check, Plan* plan);

/// Connects, and leaves out the faults of packages that are impossible there, with a note. Throws
/// if a fault that was asked for by name is impossible. nullptr without --cluster.
std::unique_ptr<RemoteCluster> ConnectCluster(asio::io_context& io, Plan* plan);

}  // namespace cleave
