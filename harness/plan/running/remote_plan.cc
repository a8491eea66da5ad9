// See remote_plan.h.
#include "harness/plan/running/remote_plan.h"

#include <algorithm>
#include <iostream>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/cluster/remote/kubernetes/pod_machines.h"
#include "harness/cluster/remote/look/fault_risk.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/plan/repeat_command.h"
#include "harness/plan/running/remote_look.h"
#include "harness/record/request/run_place.h"
#include "harness/run/faults/deletable_pod.h"
#include "nemesis/package.h"
#include "nemesis/points/point_fault.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

std::string AgentAction(const Machine& machine) {
  std::string text = Format("run its agent on {}", machine.Title());
  if (!machine.container.empty()) {
    text += " as root, with all privileges";
  } else if (machine.sudo.value_or(machine.agent.empty())) {
    text += machine.sudo ? " with sudo" : " with sudo if that is allowed";
  }
  return Format("{}, in a temporary folder in {}", text, machine.directory);
}

PodNeeds NeedsOfFaults(const FaultRows& faults) {
  PodNeeds needs;
  for (const FaultInfo* fault : faults) {
    needs.network = needs.network || fault->package == "network";
    needs.pause = needs.pause || fault->name == "pause";
    needs.kill = needs.kill || fault->Has(kKillsServers);
    needs.deletion = needs.deletion || fault->needs == kNeedsPods;
  }
  return needs;
}

/// "" if the cluster file names no process.
std::string SignalAction(const Machine& machine) {
  const Json& running = machine.running;
  const std::string seen = machine.process.empty() ? "" : ": " + machine.process;
  if (running.contains("pid_1")) return Format("stop all of {}{}", machine.Title(), seen);
  const std::string name = running.value("pid_file", running.value("unit", ""));
  return name.empty() ? "" : Format("signal what {} names on {}{}", name, machine.Title(), seen);
}

void AddUrlActions(const std::vector<Machine>& machines, std::vector<std::string>* actions) {
  if (machines[0].url.empty() || machines.size() == 1) return;
  const auto same = [&](const Machine& machine) { return machine.url == machines[0].url; };
  if (std::ranges::all_of(machines, same)) {
    return actions->push_back(Format(
        "reach all {} nodes through {}{}", machines.size(), machines[0].url,
        machines[0].direct_port == 0
            ? ""
            : Format(", and log in to each at its own address and port {} to learn which one leads",
                     machines[0].direct_port)));
  }
  for (const Machine& machine : machines) {
    if (machine.url.empty()) continue;
    actions->push_back(
        Format("reach {} through {}{}", machine.Title(), machine.url,
               machine.url_is_checked ? "" : " (UNCHECKED: by the order of the URLs)"));
  }
}

}  // namespace

Status KeepPossibleFaults(const FaultCheck& check, TestOptions* options) {
  const std::vector<std::string> named = FaultsByName(*options);
  std::map<std::string, std::vector<std::string>> left_out;  // by the reason
  std::vector<std::string> kept;
  for (const std::string& word : options->nemesis) {
    const FaultInfo* fault = ResolveFault(word);
    const std::string why = fault != nullptr ? check(*fault).error_or("") : "";
    if (!why.empty() && std::ranges::contains(named, word)) {
      return std::unexpected(Format("the fault {} is impossible on this cluster: {}", word, why));
    }
    (why.empty() ? kept : left_out[why]).push_back(word);
  }
  for (const auto& [why, faults] : left_out) {
    if (kept.empty())
      return std::unexpected(Format("none of the faults is possible on this cluster: {}", why));
    options->warnings.push_back(
        Format("{} {} left out: {}", Join(faults), faults.size() > 1 ? "are" : "is", why));
  }
  options->nemesis = kept;
  return {};
}

ClusterFile WithNeedsOfFaults(const ClusterFile& file, const FaultRows& faults) {
  return WithPodNeeds(file, NeedsOfFaults(faults));
}

const ClusterFile& ClusterFileAt(const std::filesystem::path& path) {
  static std::map<std::filesystem::path, ClusterFile> files;
  const std::filesystem::path key = absolute(path);
  if (!files.contains(key)) files[key] = ReadClusterFile(path);
  return files[key];
}

ClusterFile FirstMachines(const TestOptions& options) {
  ClusterFile file = MachinesOfStore(options);
  const int nodes = options.nodes;
  if (nodes > std::ssize(file.machines)) {
    throw UsageError(Format("this needs {} nodes, and {} names {}", nodes, options.cluster.string(),
                            file.machines.size()));
  }
  file.machines.resize(nodes);
  return file;
}

ClusterFile MachinesOfPlan(const Plan& plan) {
  return plan.machines ? *plan.machines : FirstMachines(plan.options);
}

std::vector<NodeRole> RolesOfRun(const TargetInfo& target, const TestOptions& options) {
  std::vector<NodeRole> roles = RolesOfNodes(target.roles, options.nodes);
  if (!OnMachines(options)) return roles;
  for (const Machine& member : MachinesOfStore(options).members) {
    if (roles.empty()) roles.assign(options.nodes, {"store"});
    roles.push_back({member.role, 1, false});
  }
  return roles;
}

ClusterFile WithMembers(ClusterFile file, const TestOptions& options) {
  for (Machine& member : std::exchange(file.members, {})) {
    member.name = Format("n{}", file.machines.size() + file.peers.size() + 1);
    const auto named = [&member](const std::string& word) {
      const RequestedFault requested(word);
      return requested.shape == member.role && FindFault(requested.fault)->package != "network";
    };
    member.spared = options.schedule.empty() && std::ranges::none_of(options.nemesis, named);
    (member.IsPeer() ? file.peers : file.machines).push_back(std::move(member));
  }
  return file;
}

Status CheckSparesRunningStore(const FaultInfo& fault) {
  if (fault.Has(kSparesRunningStore)) return {};
  const std::string running = "the store is running already, and ";
  if (fault.needs == "FUSE")
    return std::unexpected(running + "only a server that Cleave starts gets a faulty disk");
  if (StrikesAtPoints(fault))
    return std::unexpected(running + "Cleave sees only the calls of its own servers");
  if (fault.strikes == Strikes::kClocks)
    return std::unexpected(running + "Cleave never sets a machine's clock");
  return std::unexpected(running +
                         "Cleave risks only the data and options of a store that it has made");
}

void TakeClusterFile(TestOptions* options) {
  if (!OnMachines(*options)) return;
  const ClusterFile file = FirstMachines(*options);
  options->running = file.running();
  const std::string note =
      Format("these containers are left alone, because the store does not answer in them: {}",
             Join(file.left_out));
  if (!file.left_out.empty() && !std::ranges::contains(options->warnings, note)) {
    options->warnings.push_back(note);
  }
  options->cluster = absolute(options->cluster);
  if (options->capture) {
    throw UsageError("--capture is for local clusters: elsewhere it would record others' traffic");
  }
  if (!options->running && !options->connect.empty()) {
    throw UsageError(
        Format("--connect with --cluster needs \"running\" in {}", options->cluster.string()));
  }
  if (!options->running) return;
  const Status kept = KeepPossibleFaults(CheckSparesRunningStore, options);
  if (!kept) throw UsageError(kept.error());
}

std::vector<std::string> ClusterActions(const ClusterFile& file, const std::string& server,
                                        const std::vector<std::string>& words,
                                        const FaultRows& faults) {
  std::vector<std::string> actions;
  const bool pods = IsPod(file.machines[0]);
  // Without a server, `doctor` finds out which faults are possible, which takes all privileges.
  const PodNeeds needs =
      server.empty() ? PodNeeds{.pause = true, .kill = true} : NeedsOfFaults(faults);
  if (pods) actions = PodActions(file, needs);
  if (!pods) std::ranges::transform(file.machines, std::back_inserter(actions), AgentAction);
  if (!file.running() && !server.empty()) {
    actions.push_back(
        Format("start {} there, with its data in that folder{}", server,
               file.machines[0].private_network ? "" : " and its ports closed to other machines"));
  }
  AddUrlActions(file.machines, &actions);
  if (!file.open_question.empty()) actions.push_back(file.open_question);
  if (faults.empty()) return actions;
  actions.push_back(
      Format("{} {} with: {}", file.running() ? "hit the running" : "hit", server, Join(words)));
  const auto has_package = [&faults](const std::string& package) {
    return std::ranges::contains(faults, package, &FaultInfo::package);
  };
  if (file.running() && has_package("process")) {
    std::ranges::transform(file.machines, std::back_inserter(actions), SignalAction);
    std::erase(actions, "");
  }
  if (pods) std::ranges::copy(PodFaultActions(file, needs), std::back_inserter(actions));
  if (has_package("network")) {
    actions.emplace_back("disturb the traffic between these machines, that of other programs too");
  }
  return actions;
}

std::vector<std::string> ClusterActions(const Plan& plan) {
  const TestOptions& options = plan.options;
  if (!OnMachines(options)) return {};
  std::vector<std::string> words = options.nemesis;
  std::erase_if(words, [](const auto& word) { return WorksOnController(*ResolveFault(word)); });
  FaultRows faults = plan.faults;
  std::erase_if(faults, [](const FaultInfo* row) { return WorksOnController(*row); });
  std::vector<std::string> actions =
      ClusterActions(MachinesOfPlan(plan), plan.target->name, words, faults);
  const ClusterFile whole = WithMembers(MachinesOfPlan(plan), options);
  for (const Machine& member : whole.machines) {
    if (member.role.empty()) continue;
    actions.push_back(Format(
        "{}: Cleave takes it for a {}, and faults may hit {}",
        IsPod(member) ? Format("add such a container to {}", member.Title()) : AgentAction(member),
        member.role, member.spared ? "its links" : "it"));
  }
  for (const Machine& peer : whole.peers) {
    actions.push_back(
        Format("let partitions cut pods off from {}, by rules in the pods", peer.Title()));
  }
  return actions;
}

std::unique_ptr<RemoteCluster> ConnectFor(asio::io_context& io, const ClusterFile& file,
                                          const FaultRows& faults) {
  std::vector<std::string> needs;
  for (const FaultInfo* fault : faults) {
    for (const std::string& need : {fault->needs, fault->also_needs}) {
      if (need.empty() || file.running()) continue;
      if (!std::ranges::contains(needs, need)) needs.push_back(need);
    }
  }
  return std::make_unique<RemoteCluster>(io, WithNeedsOfFaults(file, faults), needs);
}

std::vector<std::string> MechanismsOnMachines(const FaultInfo& fault) {
  std::vector<std::string> names = {fault.package, fault.needs, Format("fault {}", fault.name)};
  if (fault.Has(kKillsServers)) names.emplace_back(kOfKills);
  if (fault.Has(kEndsServers)) names.emplace_back("restart");
  return names;
}

Status CheckPossibleOn(RemoteCluster& cluster, const FaultInfo& fault) {
  if (WorksOnController(fault)) return {};
  const Machine& first = cluster.machines().links.front()->machine();
  if (fault.needs == kNeedsPods && !IsPod(first)) return std::unexpected(kWhyNoPods);
  if (Status spares = CheckSparesRunningStore(fault); !spares && !first.running.is_null())
    return spares;
  for (const std::string& mechanism : MechanismsOnMachines(fault)) {
    if (const std::string why = cluster.WhyNot(mechanism); !why.empty())
      return std::unexpected(why);
  }
  return {};
}

void KeepFaultsOn(RemoteCluster& cluster, const FaultCheck& check, Plan* plan) {
  TestOptions& options = plan->options;
  const size_t known = options.warnings.size();
  if (const Status kept = KeepPossibleFaults(check, &options); !kept) {
    cluster.Close();
    throw std::runtime_error(kept.error());
  }
  ResolveFaults(plan);
  for (size_t i = known; i < options.warnings.size() && !plan->brief; ++i) {
    std::cerr << "cleave: note: " << options.warnings[i] << "\n";
  }
}

std::unique_ptr<RemoteCluster> ConnectCluster(asio::io_context& io, Plan* plan) {
  const TestOptions& options = plan->options;
  if (!OnMachines(options)) return nullptr;
  auto cluster = ConnectFor(io, WithMembers(MachinesOfPlan(*plan), options), plan->faults);
  KeepFaultsOn(
      *cluster, [&](const FaultInfo& fault) { return CheckPossibleOn(*cluster, fault); }, plan);
  return cluster;
}

}  // namespace cleave
