// See agent_container.h. The container names no target, so it outlives restarts of the store.
#include "harness/cluster/remote/kubernetes/agent_container.h"

#include <algorithm>
#include <iostream>

#include "harness/base/format.h"
#include "harness/base/status.h"
#include "harness/cluster/remote/kubernetes/kubectl.h"
#include "harness/cluster/remote/kubernetes/pod_machines.h"
#include "harness/cluster/remote/kubernetes/pod_object.h"
#include "harness/cluster/remote/kubernetes/pod_risks.h"

namespace cleave {
namespace {

constexpr std::chrono::seconds kPullTime{120};
constexpr int kNobody = 65534;

/// The name of a container of an earlier run that has not ended; "" if there is none.
std::string LastingAgentContainer(const Json& pod, const std::string& image,
                                  const std::string& rank) {
  std::string found;
  for (const Json& each : PodPart(pod, "spec/ephemeralContainers")) {
    const std::string name = PodText(each, "name");
    const bool fits = name.starts_with(NameOfRank(rank)) && PodText(each, "image") == image;
    if (fits && !StateOfEphemeral(pod, name).contains("terminated")) found = name;
  }
  return found;
}

std::vector<std::string> RanksToTry(const Json& site) {
  if (site.contains("rank")) return {PodText(site, "rank")};
  std::vector<std::string> ranks;
  if (PodPart(site, "needs/cgroup") == true) ranks.emplace_back(kPrivilegedRank);
  if (PodPart(site, "needs/network") == true) ranks.emplace_back(kNetworkRank);
  ranks.emplace_back(kPlainRank);
  return ranks;
}

/// `kubectl debug` would do the same, but takes a security context only in recent versions.
asio::awaitable<std::string> AddEphemeral(const Machine& machine, Json pod, const Json& container) {
  pod["spec"]["ephemeralContainers"].push_back(container);
  // The server checks the uid, and takes nothing but the list, to which one can only add.
  pod["metadata"].erase("resourceVersion");
  const std::string url =
      Format("/api/v1/namespaces/{}/pods/{}/ephemeralcontainers",
             PodText(machine.running, "pod/namespace"), PodText(machine.running, "pod/name"));
  return Kubectl(machine.engine, {"replace", "--raw", url, "--filename=-"}, DumpJson(pod));
}

std::string FreeEphemeralName(const Json& pod, const std::string& beginning) {
  const Json& others = PodPart(pod, "spec/ephemeralContainers");
  size_t number = 1;
  while (!NamedPart(others, beginning + std::to_string(number)).is_null()) ++number;
  return beginning + std::to_string(number);
}

/// Returns the name of a container with this rank, which may not run yet.
asio::awaitable<std::string> ClaimAgentContainer(const Machine& machine, Json pod,
                                                 std::string rank) {
  const Json site = machine.running.at("pod");
  const std::string lasting = LastingAgentContainer(pod, PodText(site, "image"), rank);
  if (!lasting.empty() && !StateOfEphemeral(pod, lasting).contains("running")) co_return lasting;
  if (!lasting.empty()) {
    auto expect = Kubectl(machine.engine, {"exec", PodText(site, "name"), "-c", lasting, "--",
                                           machine.agent, "expect"});
    try {
      co_await std::move(expect);
      co_return lasting;
    } catch (const KubectlError&) {  // NOLINT(bugprone-empty-catch): it has just ended
    }
  }
  const Json container =
      AgentContainer(pod, PodText(site, "image"), rank, PodText(site, "container"));
  co_await AddEphemeral(machine, pod, container);
  co_return PodText(container, "name");
}

/// Throws if the container will never run.
bool AgentContainerRuns(const Json& pod, const std::string& name, const std::string& image) {
  const Json& state = StateOfEphemeral(pod, name);
  const std::string reason = PodText(state, "waiting/reason");
  if (state.contains("terminated") || reason == "RunContainerError") {
    const Json& told = PodPart(state, reason.empty() ? "terminated" : "waiting");
    throw std::runtime_error(
        Format("the container {} does not run. Is {} the agent's image of this version? {} {}",
               name, image, PodText(told, "reason"), PodText(told, "message")));
  }
  if (reason.empty() || reason == "ContainerCreating" || reason == "PodInitializing") {
    return state.contains("running");
  }
  throw std::runtime_error(Format("the container {} cannot start: {}: {}", name, reason,
                                  PodText(state, "waiting/message")));
}

asio::awaitable<void> AwaitAgentContainer(const Machine& machine, std::string name) {
  const Json site = machine.running.at("pod");
  asio::steady_timer timer(co_await asio::this_coro::executor);
  for (const auto end = std::chrono::steady_clock::now() + kPullTime;;) {
    const Json pod = co_await GetPod(machine);
    if (IsBeingDeleted(pod) || PodText(pod, "metadata/uid") != PodText(site, "uid")) {
      throw std::runtime_error("it was deleted meanwhile");
    }
    if (AgentContainerRuns(pod, name, PodText(site, "image"))) co_return;
    if (std::chrono::steady_clock::now() > end) {
      throw std::runtime_error(
          Format("the kubelet has not started the container {} in time", name));
    }
    timer.expires_after(std::chrono::milliseconds(500));
    co_await timer.async_wait(asio::use_awaitable);
  }
}

asio::awaitable<void> EquipMachine(Machine& machine) {
  const Json pod = co_await GetPod(machine);
  const Json site = machine.running.at("pod");
  if (IsBeingDeleted(pod) || PodText(pod, "status/podIP").empty()) {
    throw std::runtime_error(Format("it {}", WhyContainerIsDown(pod, PodText(site, "container"))));
  }
  if (!site.contains("rank")) {  // Without the right to watch, no restart would be noticed.
    const std::string url = WatchOfPod(PodText(site, "namespace"), PodText(site, "name"));
    auto watch = Kubectl(machine.engine, {"get", "--raw", url + "&timeoutSeconds=1"});
    co_await std::move(watch);
  }
  const std::vector<std::string> ranks = RanksToTry(site);
  std::string name;
  for (const std::string& rank : ranks) {
    try {
      name = co_await ClaimAgentContainer(machine, pod, rank);
      machine.running["pod"]["rank"] = rank;
      break;
    } catch (const KubectlError& refusal) {
      if (rank == ranks.back()) throw;
      machine.running["pod"]["refused"][rank] = refusal.what();
    }
  }
  machine.running["pod"]["uid"] = PodText(pod, "metadata/uid");
  co_await AwaitAgentContainer(machine, name);
  machine.address = PodText(pod, "status/podIP");
  machine.exec = machine.engine;
  machine.exec.insert(machine.exec.end(), {"exec", "-i", PodText(site, "name"), "-c", name, "--"});
}

/// Fails if the cluster has refused a container of this rank.
Status CheckRankIsAdmitted(const Json& site, const std::string& rank, const std::string& what) {
  const std::string words = PodText(site, "refused/" + rank);
  if (words.empty()) return {};
  const size_t rule = words.find("violates PodSecurity");
  return std::unexpected(Format("it needs {}, which {}", what,
                                rule != std::string::npos ? PodSecurityRules(words.substr(rule))
                                                          : Format("is refused: {}", words)));
}

/// The store's container must listen on one of the store's ports, unless these are unknown. `own`
/// has the ports of that container, or is null.
Status CheckPodIsTheStore(const Json& running, const Json& listening, const Json& own) {
  Json wanted = Json::array();
  for (const Json& each : PodPart(running, "serves")) wanted.push_back(each.at("port"));
  if (running.contains("port")) wanted = Json::array({running.at("port")});
  const auto served =
      std::find_first_of(wanted.begin(), wanted.end(), listening.begin(), listening.end());
  const bool sidecar = own.is_array() && std::find_first_of(wanted.begin(), wanted.end(),
                                                            own.begin(), own.end()) == wanted.end();
  if (served != wanted.end() && sidecar) {
    return std::unexpected("another container than " + PodText(running, "pod/container") +
                           " serves the port " + DumpJson(*served) +
                           R"(. Name the store's "container", or its "port" in "running")");
  }
  if (wanted.empty() || served != wanted.end()) return {};
  return std::unexpected(
      "it does not serve the store's port " + DumpJson(wanted[0]) +
      R"( on its address. Narrow the "selector", or give the store's "port" in "running")");
}

void SetPodLimits(AgentLink& link, const Json& pod, const Json& listening, const Json& own) {
  const Machine& machine = link.machine();
  const Json& site = machine.running.at("pod");
  const std::string container = PodText(site, "container");
  const auto disposable = machine.running.value("disposable", std::vector<std::string>());
  const std::string no_network =
      CheckRankIsAdmitted(site, kNetworkRank, "NET_ADMIN and NET_RAW").error_or("");
  link.Lacks("network", no_network);
  link.Lacks("packet sockets", no_network);
  std::string no_cgroup =
      CheckRankIsAdmitted(site, kPrivilegedRank, "a privileged container").error_or("");
  if (no_cgroup.empty() && !site.contains("cgroup")) {
    no_cgroup = "its container's cgroup is out of reach; this needs cgroup v2 and Linux 5.14";
  }
  link.Lacks("fault pause", no_cgroup);
  link.Lacks(kOfKills, no_cgroup.empty() ? CheckKillIsSafe(pod, container, disposable).error_or("")
                                         : no_cgroup);
  link.Lacks("fault cpu", "Cleave does not change the limits of a pod");
  link.Lacks("fault shutdown", "only the kubelet sends SIGTERM to a container: use delete-pod");
  if (!machine.address.empty() && machine.url.contains(machine.address)) {
    link.Lacks(kOfDeletions, "--connect names its address, which would change");
  }
  link.Lacks(kOfDeletions, CheckDeletionIsSafe(pod, container, disposable).error_or(""));
  link.Lacks("process", CheckPodIsTheStore(machine.running, listening, own).error_or(""));
}

/// Returns what ReportFilesOfStore says. The agent's own container cannot see the store's
/// processes, because a container that sees them ends with them.
asio::awaitable<Json> LookAtFiles(const Machine& machine, Json pod,
                                  std::vector<std::string> disposable) {
  const Json site = machine.running.at("pod");
  const std::string store = PodText(site, "container"), image = PodText(site, "image");
  const bool privileged = PodText(site, "rank") == kPrivilegedRank;
  Json look = AgentContainer(pod, image, privileged ? kPrivilegedRank : kPlainRank, store);
  const std::string name = FreeEphemeralName(pod, "cleave-files-");
  look["name"] = name;
  look["targetContainerName"] = store;
  look["command"] = Json::array({"cleave-agent", "files", RunningContainerId(pod, store)});
  for (const std::string& path : PathsOfVolumes(pod, store)) look["command"].push_back(path);
  for (const std::string& path : disposable) look["command"].push_back(path);
  co_await AddEphemeral(machine, pod, look);
  asio::steady_timer timer(co_await asio::this_coro::executor);
  for (const auto end = std::chrono::steady_clock::now() + kPullTime;;) {
    timer.expires_after(std::chrono::milliseconds(500));
    co_await timer.async_wait(asio::use_awaitable);
    pod = co_await GetPod(machine);
    const Json& state = StateOfEphemeral(pod, name);
    const Json report = TryParseJson(PodText(state, "terminated/message"));
    if (report.contains("files") || report.contains("hidden")) co_return report;
    AgentContainerRuns(pod, name, image);  // It throws after an end without a report.
    if (std::chrono::steady_clock::now() > end) {
      throw std::runtime_error(Format("the container {} has not ended in time", name));
    }
  }
}

/// Refuses the faults that would erase the store's files.
asio::awaitable<void> SetLimitsOfFiles(AgentLink& link, Json pod) {
  const Machine& machine = link.machine();
  const auto disposable = machine.running.value("disposable", std::vector<std::string>());
  std::vector<std::string> faults;
  if (PodPart(machine.running, "pod/needs/kill") == true) faults.emplace_back(kOfKills);
  if (PodPart(machine.running, "pod/needs/deletion") == true) faults.emplace_back(kOfDeletions);
  std::erase_if(faults,
                [&](const auto& fault) { return link.opened().at("lacks").contains(fault); });
  if (faults.empty() || std::ranges::contains(disposable, "/")) co_return;
  FaultRisk risk = {
      .faults = "",
      .harm = SafetyAnswer::No(),
      .question = {.whether = Format("the files of {} are on its volumes", machine.Title()),
                   .why = "",
                   .risk = "a kill or a deletion erases all other files",
                   .remedy = kRunAsStoreUser}};
  Json report;
  try {
    report = co_await LookAtFiles(machine, pod, disposable);
  } catch (const std::runtime_error& error) {
    risk = RiskOfFailedLook(risk, error.what());
  }
  if (report.contains("hidden")) risk.harm = SafetyAnswer::CannotTell(PodText(report, "hidden"));
  std::string open;
  for (const std::string& fault : faults) {
    if (report.contains("files")) {
      risk.harm = LosesFiles(pod, PodText(machine.running, "pod/container"), disposable,
                             report.at("files"), fault == kOfDeletions);
      risk.question.remedy = "let the store write something first";
    }
    link.Lacks(fault, risk.Refusal());
    if (open.empty()) open = risk.Words();
  }
  if (!open.empty()) std::cerr << "cleave: warning: Cleave will " << open << "\n";
}

}  // namespace

std::string PodSecurityRules(std::string refusal) {
  for (size_t open; (open = refusal.find(" (")) != std::string::npos;) {
    const size_t close = refusal.find(')', open);
    refusal.erase(open, close == std::string::npos ? close : close + 1 - open);
  }
  return refusal;
}

Json AgentContainer(const Json& pod, const std::string& image, const std::string& rank,
                    const std::string& store) {
  Json security = {{"runAsUser", 0}, {"runAsNonRoot", false}, {"privileged", true}};
  if (rank != kPrivilegedRank) {
    security["privileged"] = security["allowPrivilegeEscalation"] = false;
    security["seccompProfile"]["type"] = "RuntimeDefault";
    security["capabilities"]["drop"] = Json::array({"ALL"});
  }
  if (rank == kNetworkRank) security["capabilities"]["add"] = Json::array({"NET_ADMIN", "NET_RAW"});
  if (rank == kPlainRank) {
    // Some clusters admit only the users of the pod's namespace. OpenShift sets it on containers.
    const Json& own = PodPart(NamedPart(PodPart(pod, "spec/containers"), store), "securityContext");
    const Json& seen = NamedPart(PodPart(pod, "status/containerStatuses"), store);
    Json user = PodPart(own, "runAsUser"), group = PodPart(own, "runAsGroup");
    if (user.is_null()) user = PodPart(pod, "spec/securityContext/runAsUser");
    if (user.is_null()) user = PodPart(seen, "user/linux/uid");
    if (group.is_null()) group = PodPart(seen, "user/linux/gid");
    if (group.is_number() && group != 0) security["runAsGroup"] = group;
    security["runAsUser"] = user.is_number() && user != 0 ? user : Json(kNobody);
    security["runAsNonRoot"] = true;
  }
  return {{"name", FreeEphemeralName(pod, NameOfRank(rank))},
          {"image", image},
          {"command", Json::array({"cleave-agent", "stay"})},
          {"securityContext", security}};
}

asio::awaitable<Json> GetPod(const Machine& machine) {
  const std::string url =
      Format("/api/v1/namespaces/{}/pods/{}", PodText(machine.running, "pod/namespace"),
             PodText(machine.running, "pod/name"));
  auto get = Kubectl(machine.engine, {"get", "--raw", url});
  const std::string text = co_await std::move(get);
  co_return ParseJson(text);
}

asio::awaitable<void> EquipPod(AgentLink& link) {
  if (!IsPod(link.machine())) co_return;
  try {
    co_await EquipMachine(link.machine());
  } catch (const std::runtime_error& error) {
    throw std::runtime_error(Format("{}: {}", link.machine().Title(), error.what()));
  }
}

asio::awaitable<void> FindPodLimits(AgentLink& link) {
  Machine& machine = link.machine();
  const Json pod = co_await GetPod(machine);
  const std::string container = PodText(machine.running, "pod/container");
  const std::string id = RunningContainerId(pod, container);
  if (id.empty()) {
    throw std::runtime_error(Format("{}: the container {} does not run: it {}", machine.Title(),
                                    container, WhyContainerIsDown(pod, container)));
  }
  auto follow = link.Call("follow-container", id);
  const Json followed = co_await std::move(follow);
  if (followed.at("found") == true) machine.running["pod"]["cgroup"] = true;
  if (followed.at("thawed") == true) {
    std::cerr << "cleave: note: " << machine.Title() << " was left paused, and runs again\n";
  }
  if (PodPart(machine.running, "pod/needs/deletion") == true) {
    auto may = Kubectl(machine.engine,
                       {"auth", "can-i", "delete", "pods/" + PodText(machine.running, "pod/name")});
    try {
      co_await std::move(may);
    } catch (const KubectlError& error) {
      link.Lacks(
          kOfDeletions,
          Format("RBAC does not confirm that you have the verb delete on it: {}", error.what()));
    }
  }
  auto ask = link.Call("listening-ports", nullptr);
  const Json listening = co_await std::move(ask);
  machine.running["pod"]["ports"] = listening;
  auto ask_own = link.Call("own-ports", nullptr);
  const Json own = co_await std::move(ask_own);
  SetPodLimits(link, pod, listening, own);
  co_await SetLimitsOfFiles(link, pod);
}

}  // namespace cleave
