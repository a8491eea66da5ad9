// Plans a test of a store that is running already: see docs/connect.md.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/plan.h"
#include "harness/record/request/run_place.h"

namespace cleave {

class RunningStore;

/// Completes the options of a plan whose store is running, and chooses its scope. Throws UsageError
/// for what needs a server of Cleave's own, and for a target that cannot do without --connect.
void PlanRunningStore(Plan* plan);

/// The options for ConnectInfo::make.
TargetOptions RunningTargetOptions(const Plan& plan);

/// If one URL serves all nodes of a cluster, the store also gets a way to each node, to learn which
/// one leads.
std::unique_ptr<Target> MakeRunningTarget(const Plan& plan);

/// What the run does to a running store, for RequireConsent. Empty if Cleave starts the store.
/// In ConnectInfo::writes it fills {scope}, the URL's {prefix}, and {schema} with words for the
/// place of tables.
std::vector<std::string> ConnectActions(const Plan& plan);

/// Inspects the store, without writing. Returns further actions for RequireConsent. Throws if the
/// run would do harm, or if the store cannot be reached.
std::vector<std::string> LookAtStore(const Plan& plan);
/// The same for a question about many runs, each of which looks again. A refusal is an action.
std::vector<std::string> ForeseenInStore(const Plan& plan);

/// Without a host, a URL stands for the address of a machine, which only its agent may know.
bool CanLookBeforeRun(const TestOptions& options);

/// The store with a URL for each node's own server, even behind a load balancer. nullptr if the
/// target is no RunningStore.
std::shared_ptr<RunningStore> MakeStoreOfEachNode(const Plan& plan);

/// Whether its target file says so.
bool SpeaksS3(const TargetInfo& target);
/// About the most requests that a run sends to a user's bucket. Infinite if only the store's speed
/// limits them, and 0 for any other store.
double RequestsToBucket(const Plan& plan);

}  // namespace cleave
