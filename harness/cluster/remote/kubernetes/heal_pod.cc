// See heal_pod.h.
#include "harness/cluster/remote/kubernetes/heal_pod.h"

#include "harness/cluster/remote/kubernetes/agent_container.h"
#include "harness/cluster/remote/kubernetes/pod_object.h"

namespace cleave {

/// Each privileged agent thaws what those before it have left, so only the last one counts.
bool MayBeLeftPaused(const Json& pod) {
  bool may = false;
  for (const Json& each : PodPart(pod, "spec/ephemeralContainers")) {
    const std::string name = PodText(each, "name");
    const Json& state = StateOfEphemeral(pod, name);
    const bool started = state.contains("running") || state.contains("terminated");
    if (started && name.starts_with(NameOfRank(kPrivilegedRank))) {
      may = PodPart(state, "terminated/exitCode") != 0;
    }
  }
  return may;
}

asio::awaitable<void> HealPod(asio::io_context& io, Machine machine, Machines* visited,
                              std::vector<std::string>* done) {
  const Json pod = co_await GetPod(machine);
  const std::string id = RunningContainerId(pod, PodText(machine.running, "pod/container"));
  if (id.empty() || !MayBeLeftPaused(pod)) co_return;
  machine.running["pod"]["rank"] = kPrivilegedRank;
  ClusterFile alone;
  alone.machines.push_back(machine);
  const std::vector<std::string> no_mechanisms;
  co_await ConnectMachines(io, alone, no_mechanisms, visited);
  auto follow = visited->links[0]->Call("follow-container", id);
  const Json followed = co_await std::move(follow);
  if (followed.at("thawed") == true) done->emplace_back("continued the paused container");
}

}  // namespace cleave
