// Reads a Pod of the Kubernetes API. Every member may be missing, and the pod may be null.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/base/json.h"
#include "harness/base/safety_answer.h"
#include "harness/base/status.h"

namespace cleave {

/// The member at a path such as "status/podIP"; null or "" if there is none.
const Json& PodPart(const Json& json, std::string_view path);
std::string PodText(const Json& json, std::string_view path);
/// The element of a list of containers, statuses or volumes with this name; null if there is none.
const Json& NamedPart(const Json& list, const std::string& name);

bool IsBeingDeleted(const Json& pod);
/// The runtime's id of this container if it runs; otherwise "".
std::string RunningContainerId(const Json& pod, const std::string& container);
/// It has one of "waiting", "running" and "terminated", or is null.
const Json& StateOfEphemeral(const Json& pod, const std::string& name);
/// "waits for Kubernetes (CrashLoopBackOff: back-off 40s …)"; "" if it runs.
std::string WhyContainerIsDown(const Json& pod, const std::string& container);

/// The container that is the store: `named`, the only one, or kubectl's default. Throws UsageError.
std::string StoreContainer(const Json& pod, const std::string& named);

/// These fail if a kill of the container, or the pod's deletion, would lose data or would not heal.
/// `disposable`: the paths that the user gives up.
Status CheckKillIsSafe(const Json& pod, const std::string& container,
                       const std::vector<std::string>& disposable);
Status CheckDeletionIsSafe(const Json& pod, const std::string& container,
                           const std::vector<std::string>& disposable);

/// Where the container may write to a volume.
std::vector<std::string> PathsOfVolumes(const Json& pod, const std::string& container);
/// Whether a kill, or the pod's deletion, would erase the store's data. See FilesOfStore.
SafetyAnswer LosesFiles(const Json& pod, const std::string& container,
                        const std::vector<std::string>& disposable, const Json& files,
                        bool deletion);

}  // namespace cleave
