// See machines.h.
#include "harness/remote/machines.h"

#include <algorithm>
#include <sstream>

#include "harness/base/scoped_fd.h"
#include "harness/base/words.h"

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
  if (!text.empty() && std::ranges::count(*texts, text) == 0) texts->push_back(text);
}

/// The address at which ssh came in, or else the machine's only one, with IPv4 before IPv6.
std::string AddressOfMachine(const Machine& machine, const Json& greeting) {
  std::vector<std::string> own = greeting.at("addresses");
  std::string skipped, ssh;
  std::istringstream(greeting.value("ssh", "")) >> skipped >> skipped >> ssh;
  if (std::ranges::count(own, ssh) > 0) return ssh;
  const auto is_v6 = [](const std::string& text) { return text.find(':') != std::string::npos; };
  if (!std::ranges::all_of(own, is_v6)) std::erase_if(own, is_v6);
  if (own.size() == 1) return own[0];
  throw std::runtime_error(machine.Title() + " needs an \"address\" in the cluster file: it has " +
                           (own.empty() ? "only loopback" : Join(own)));
}

/// The source address of this machine's route; "" if it has none. No packet is sent.
std::string SourceTowards(const std::string& address) {
  asio::ip::tcp::endpoint end(asio::ip::make_address(address), 9);
  const ScopedFd udp(socket(end.protocol().family(), SOCK_DGRAM | SOCK_CLOEXEC, 0));
  auto size = static_cast<socklen_t>(end.size());
  const bool routed =
      connect(udp.get(), end.data(), size) == 0 && getsockname(udp.get(), end.data(), &size) == 0;
  return routed ? end.address().to_string() : "";
}

asio::awaitable<void> GreetMachine(AgentLink& link, Machines* machines) {
  const Json greeting = co_await link.Connect();
  Machine& machine = link.machine();
  if (machine.address.empty()) machine.address = AddressOfMachine(machine, greeting);
  const std::vector<std::string> own = greeting.at("addresses");
  // With a wrong address, the clients would write to a stranger, and faults would cut nothing.
  if (std::ranges::count(own, machine.address) == 0 &&
      !asio::ip::make_address(machine.address).is_loopback()) {
    throw std::runtime_error(machine.Title() + " does not have the address " + machine.address +
                             ", but " + (own.empty() ? "only loopback" : Join(own)));
  }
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
    throw std::runtime_error(owners[machine.address] + " and " + machine.Title() +
                             " have the same address " + machine.address +
                             ": give each its own \"address\"");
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
    throw std::runtime_error("the clients run here and have no route to " + machine.address +
                             ", the address of " + machine.Title());
  }
}

Json SessionOf(const Machines& machines, const AgentLink& link,
               const std::vector<std::string>& mechanisms) {
  // Controllers in containers may have the same name and pid.
  static const auto kBegan = std::chrono::system_clock::now().time_since_epoch().count();
  char host[256] = {};
  gethostname(host, sizeof host - 1);
  Json session = {{"run", "pid " + std::to_string(getpid()) + " on " +
                              std::string(host).substr(0, 40) + ", id " + std::to_string(kBegan)},
                  {"controller", machines.controller},
                  {"ssh_clients", machines.ssh_clients},
                  {"running", link.machine().running},
                  {"directory", link.machine().directory},
                  {"mechanisms", mechanisms}};
  for (size_t i = 0; i < machines.links.size(); ++i) {
    const Machine& machine = machines.links[i]->machine();
    if (&machine == &link.machine()) session["node"] = i;
    session["nodes"].push_back({{"name", machine.name}, {"address", machine.address}});
  }
  return session;
}

asio::awaitable<void> CloseMachine(AgentLink& link, std::vector<std::string>* warnings) {
  const std::string left = co_await link.Close();
  if (left.empty()) co_return;
  warnings->push_back(left +
                      ". If it lives, it cleans up within 30 s. Otherwise run `cleave heal "
                      "--cluster FILE`");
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
  for (const Machine& machine : file.machines) {
    machines->links.push_back(std::make_unique<AgentLink>(io, machine));
    machines->facts[machine.name] = nullptr;  // fixes the order
  }
  std::function<asio::awaitable<void>(AgentLink&)> step = [machines](AgentLink& link) {
    return GreetMachine(link, machines);
  };
  co_await ForEachLink(*machines, step);
  RequireOwnAddresses(*machines);
  FindController(file, machines);
  // One machine first. Two runs that begin together would otherwise get some each, and both fail.
  AgentLink& first = *machines->links.front();
  const Json session = SessionOf(*machines, first, mechanisms);
  co_await first.Open(session);
  step = [&](AgentLink& link) {
    return &link == &first ? link.Settle() : link.Open(SessionOf(*machines, link, mechanisms));
  };
  co_await ForEachLink(*machines, step);
}

asio::awaitable<void> CloseMachines(Machines& machines, std::vector<std::string>* warnings) {
  return ForEachLink(machines,
                     [warnings](AgentLink& link) { return CloseMachine(link, warnings); });
}

}  // namespace cleave
