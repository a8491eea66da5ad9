// See store_limits.h.
#include "harness/cluster/remote/store_limits.h"

#include <algorithm>
#include <iostream>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/status.h"
#include "harness/cluster/remote/container_node.h"

namespace cleave {
namespace {

/// These replace a container that has ended with a new one. Each is known by a label.
constexpr std::pair<const char*, const char*> kReplacers[] = {
    {"com.docker.swarm.task.id", "Swarm"},
    {"io.kubernetes.pod.uid", "Kubernetes"},
    {"com.hashicorp.nomad.alloc_id", "Nomad"},
    {"com.amazonaws.ecs.task-arn", "ECS"}};

/// A folder of the host outlives the container, even if it is in memory there. Podman's overlay
/// over such a folder does not.
bool IsFolderOfHost(Json& container, const std::string& path) {
  Json nearest = Json::object();
  for (const Json& mount : container["Mounts"]) {
    const std::string place = mount.value("Destination", "?");
    if (LiesIn(path, place) && place > nearest.value("Destination", "")) nearest = mount;
  }
  return nearest["Type"] == "bind" &&
         !DumpJson(nearest["Options"]).contains("upperdir=");
}

/// What the agent has seen, corrected by what the engine knows.
Json WithMountsOfEngine(Json& container, const Json& seen) {
  Json fleeting = Json::array();
  for (const Json& mount : seen) {
    const std::string path = mount.value("path", "");
    if (container["HostConfig"]["Tmpfs"].contains(path) || !IsFolderOfHost(container, path)) {
      fleeting.push_back(mount);
    }
  }
  for (const auto& tmpfs : container["HostConfig"]["Tmpfs"].items()) {
    fleeting.push_back({{"path", tmpfs.key()}});
  }
  for (Json& mount : container["Mounts"]) {
    if (mount["Type"] == "tmpfs") fleeting.push_back({{"path", mount["Destination"]}});
  }
  return fleeting;
}

Status CheckDataLasts(const Json& running, const Json& fleeting, bool container) {
  const auto disposable = running.value("disposable", std::vector<std::string>());
  for (const Json& mount : fleeting) {
    const std::string path = mount.value("path", ""), data = mount.value("data", "");
    const auto holds = [&](std::string_view folder) { return LiesIn(path, folder); };
    if (std::ranges::any_of(disposable, holds)) continue;
    if (data.empty() && (!container || LiesInScratchFolder(path))) continue;
    return std::unexpected(
        Format("its end would erase {}, which is a tmpfs or otherwise temporary{}. Keep the data "
               "on a {}, or add \"disposable\": [\"{}\"] to \"running\"",
               path, data.empty() ? "" : Format(" and holds {}", data),
               container ? "volume" : "disk", path));
  }
  return {};
}

/// Only podman has CreateCommand. It hands out a new address at each start, and outside a Compose
/// project the peers may know no name of the container.
bool GetsAnotherAddress(Json& container, const std::string& address) {
  if (container["Config"]["Labels"].contains("com.docker.compose.project")) return false;
  const std::string made = DumpJson(container["Config"]["CreateCommand"]);
  const auto has = [&](const std::string& text) { return made.contains(text); };
  return (has("\"run\"") || has("\"create\"")) && !has(address) &&
         container["HostConfig"]["NetworkMode"] == "bridge";
}

}  // namespace

Status CheckRestartIsSafe(const Machine& machine, Json container, const Json& fleeting) {
  if (container.is_null()) return CheckDataLasts(machine.running, fleeting, false);
  if (container["HostConfig"]["AutoRemove"] == true) {
    return std::unexpected("it was made with --rm, so its end would delete it and its data");
  }
  for (const auto& [label, manager] : kReplacers) {
    if (!container["Config"]["Labels"].contains(label)) continue;
    return std::unexpected(
        Format("{} would replace it with a new container, which may lack its data", manager));
  }
  const Status lasts =
      CheckDataLasts(machine.running, WithMountsOfEngine(container, fleeting), true);
  if (!lasts || !GetsAnotherAddress(container, machine.address)) return lasts;
  return std::unexpected(
      "it would start again with another address: fix one with --ip or ipv4_address");
}

asio::awaitable<void> FindStoreLimits(AgentLink& link) {
  const Machine& machine = link.machine();
  if (machine.running.is_null()) co_return;
  auto call = link.Call("survey", !machine.container.empty());
  const Json survey = co_await std::move(call);
  Json container;
  if (survey.value("ends_container", false)) container = co_await InspectContainer(machine);
  if (StoreIsContainer(machine) && container["HostConfig"]["Cgroups"] == "disabled") {
    link.Lacks("fault pause", "a container without a cgroup cannot be paused");
  }
  link.Lacks(
      "restart",
      CheckRestartIsSafe(machine, container, survey.value("fleeting", Json::array())).error_or(""));
  // A shutdown is among these, because it ends in a kill if the store is slow.
  for (const char* faults : {"fault pause", "restart"}) {
    link.Lacks(faults, survey.value("watchdog", ""));
  }
  std::string stranger = survey.value("stranger", "");
  if (stranger.empty() && survey.value("sockets_hidden", false) && BorrowsNetwork(container)) {
    stranger = "it borrows its network, and Cleave cannot see whether the store's port is its own";
  }
  if (!stranger.empty()) {
    const std::string also = link.opened().at("lacks").value("restart", "");
    link.Lacks("process", stranger + (also.empty() ? "" : ". Besides, " + also));
  }
  for (const char* warning : {"warning", "watchdog_doubt"}) {
    if (!survey.contains(warning)) continue;
    std::cerr << "cleave: warning: " << machine.Title() << ": " << survey.value(warning, "")
              << "\n";
  }
}

}  // namespace cleave
