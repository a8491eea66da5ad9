// See machines.h.
#include "harness/cluster/remote/machines.h"

#include <algorithm>
#include <map>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/cluster/remote/kubernetes/agent_container.h"
#include "harness/cluster/remote/node_addresses.h"

namespace cleave {
namespace {

struct LinkWork {
  explicit LinkWork(const asio::any_io_executor& executor)
      : done(executor, asio::steady_timer::time_point::max()) {}
  asio::steady_timer done;
  size_t running = 0;
  std::vector<std::string> failures;
};

void AddOnce(const std::string& text, std::vector<std::string>* texts) {
  if (!text.empty() && !std::ranges::contains(*texts, text)) texts->push_back(text);
}

std::vector<Machine*> MachinesOfLinks(const Machines& machines) {
  std::vector<Machine*> all;
  for (const auto& link : machines.links) all.push_back(&link->machine());
  return all;
}

Json NodesOfSession(const Machines& machines) {
  Json nodes;
  for (const Machine* machine : MachinesOfLinks(machines)) {
    nodes.push_back({{"name", machine->name},
                     {"address", machine->address},
                     {"addresses", machine->addresses},
                     {"forwards", machine->forwards}});
  }
  return nodes;
}

/// The other agents hear of a move at once. All hear of it again when the new agent is open,
/// because another node may have moved meanwhile.
void FollowRestarts(AgentLink* link, Machines* machines) {
  link->OnEvent("greeted", [link, machines](const Json& greeting) {
    TakeNewAddresses(greeting, &link->machine(), MachinesOfLinks(*machines));
    link->session()["nodes"] = NodesOfSession(*machines);
    SendPaths(*machines);
  });
  link->OnEvent("reconnected", [machines](const Json&) { SendPaths(*machines); });
}

asio::awaitable<void> GreetMachine(AgentLink& link, Machines* machines) {
  const Json greeting = co_await link.Connect();
  Machine& machine = link.machine();
  TakeAddresses(greeting, &machine);
  FollowRestarts(&link, machines);
  const std::string ssh = greeting.value("ssh", "");
  AddOnce(ssh.substr(0, ssh.find(' ')), &machines->ssh_clients);
  Json& facts = machines->facts[machine.name];
  facts = {{"via", machine.label}, {"address", machine.address}};
  facts.update(greeting.at("facts"));
}

void RequireOwnAddresses(const Machines& machines) {
  std::map<std::string, std::string> owners;
  for (const auto& link : machines.links) {
    const Machine& machine = link->machine();
    if (owners.emplace(machine.address, machine.Title()).second) continue;
    throw std::runtime_error(Format(
        "{} and {} have the same address {}{}", owners[machine.address], machine.Title(),
        machine.address,
        machine.container.empty()
            ? ": give each its own \"address\""
            : ", as with network_mode: name only the store's \"services\", or give each node "
              "its own \"address\""));
  }
}

void FindController(const ClusterFile& file, Machines* machines) {
  AddOnce(file.controller, &machines->controller);
  for (const auto& link : machines->links) {
    const Machine& machine = link->machine();
    const std::string source = SourceTowards(machine.address);
    AddOnce(source, &machines->controller);
    // The clients of a running store may have another way in.
    if (!source.empty() || file.running()) continue;
    throw std::runtime_error(
        Format("the clients run here and have no route to {}, the address of {}", machine.address,
               machine.Title()));
  }
}

Json SessionOf(const Machines& machines, const AgentLink& link,
               const std::vector<std::string>& mechanisms) {
  // Controllers in containers may have the same name and pid.
  static const auto kBegan = std::chrono::system_clock::now().time_since_epoch().count();
  char host[256] = {};
  gethostname(host, sizeof host - 1);
  Json session = {
      {"run", Format("pid {} on {}, id {}", getpid(), std::string(host).substr(0, 40), kBegan)},
      {"controller", machines.controller},
      {"ssh_clients", machines.ssh_clients},
      {"running", link.machine().running},
      {"directory", link.machine().directory},
      {"mechanisms", mechanisms}};
  session["nodes"] = NodesOfSession(machines);
  for (size_t i = 0; i < machines.links.size(); ++i) {
    if (machines.links[i].get() == &link) session["node"] = i;
  }
  // The next agent must find the folder, also if the container has another address by then.
  const Machine& machine = link.machine();
  if (machine.running.contains("pid_1")) session["folder"] = "cleave-" + machine.container;
  return session;
}

asio::awaitable<void> CloseMachine(AgentLink& link, std::vector<std::string>* warnings) {
  const std::string left = co_await link.Close();
  if (left.empty()) co_return;
  warnings->push_back(Format(
      "{}. If it lives, it cleans up within 30 s. Otherwise run `cleave heal --cluster FILE`",
      left));
}

}  // namespace

asio::awaitable<void> ForEachLink(Machines& machines,
                                  std::function<asio::awaitable<void>(AgentLink&)> work) {
  const auto executor = co_await asio::this_coro::executor;
  const auto all = std::make_shared<LinkWork>(executor);
  for (const auto& link : machines.links) {
    ++all->running;
    asio::co_spawn(executor, work(*link), [all](const std::exception_ptr& error) {
      try {
        if (error) std::rethrow_exception(error);
      } catch (const std::exception& failure) {
        AddOnce(failure.what(), &all->failures);
      }
      if (--all->running == 0) all->done.cancel();
    });
  }
  while (all->running > 0) co_await all->done.async_wait(kAwaitTuple);
  std::ranges::sort(all->failures);
  if (!all->failures.empty()) throw std::runtime_error(Join(all->failures, "\n  "));
}

asio::awaitable<void> ConnectMachines(asio::io_context& io, const ClusterFile& file,
                                      std::vector<std::string> mechanisms, Machines* machines) {
  machines->peers = file.peers;
  for (const Machine& machine : file.machines) {
    machines->links.push_back(std::make_unique<AgentLink>(io, machine));
    machines->facts[machine.name] = nullptr;  // fixes the order
  }
  // An agent waits only some seconds for `open`, and a pod may need minutes to pull its image.
  std::function<asio::awaitable<void>(AgentLink&)> step = EquipPod;
  co_await ForEachLink(*machines, step);
  step = [machines](AgentLink& link) { return GreetMachine(link, machines); };
  co_await ForEachLink(*machines, step);
  RequireOwnAddresses(*machines);
  FindController(file, machines);
  std::vector<std::string> ways_in = machines->controller;
  ways_in.append_range(machines->ssh_clients);
  SpareSharedAddresses(MachinesOfLinks(*machines), ways_in);
  // One machine first. Two runs that begin together would otherwise get some each, and both fail.
  AgentLink& first = *machines->links.front();
  const Json session = SessionOf(*machines, first, mechanisms);
  co_await first.Open(session);
  step = [&](AgentLink& link) {
    return &link == &first ? link.Settle() : link.Open(SessionOf(*machines, link, mechanisms));
  };
  co_await ForEachLink(*machines, step);
}

void SendPaths(Machines& machines) {
  Json nodes = NodesOfSession(machines);
  for (const Machine& peer : machines.peers) {
    nodes.push_back({{"addresses", Json::array()}, {"forwards", peer.forwards}});
  }
  for (const auto& link : machines.links) {
    if (!link->connected() || link->opened().at("lacks").contains("network")) continue;
    link->Send("paths", nodes);
  }
}

asio::awaitable<void> CloseMachines(Machines& machines, std::vector<std::string>* warnings) {
  return ForEachLink(machines,
                     [warnings](AgentLink& link) { return CloseMachine(link, warnings); });
}

}  // namespace cleave
