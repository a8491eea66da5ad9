// Brings the agent into a pod as an ephemeral container, and finds out what it can do there.
//
// It adds to "pod" of the machine: "uid"; "rank", which the container got; "refused", why it got no
// higher one; and "cgroup" if the agent can freeze and kill the store's container.
#pragma once

#include "harness/base/format.h"
#include "harness/cluster/remote/agent_link.h"

namespace cleave {

/// In the order of their privileges.
inline constexpr const char *kPrivilegedRank = "privileged", *kNetworkRank = "network",
                            *kPlainRank = "plain";

/// How the names of such containers begin.
inline std::string NameOfRank(const std::string& rank) { return Format("cleave-{}-", rank); }

/// The entry for the pod's "ephemeralContainers", with a name that is not taken. Without
/// privileges, it runs as the user of the container `store`.
Json AgentContainer(const Json& pod, const std::string& image, const std::string& rank,
                    const std::string& store = "");

/// Keeps the names of the rules, without the details that Pod Security gives in brackets.
std::string PodSecurityRules(std::string refusal);

/// Waits until a container for the agent runs in the pod, with the highest rank that the faults
/// need and the cluster admits. A pod's successor gets the same rank. Sets the machine's `exec` and
/// `address`. Does nothing for other machines.
asio::awaitable<void> EquipPod(AgentLink& link);

/// Tells the link which faults would fail on the pod or harm the store, and why.
asio::awaitable<void> FindPodLimits(AgentLink& link);

asio::awaitable<Json> GetPod(const Machine& machine);

}  // namespace cleave
