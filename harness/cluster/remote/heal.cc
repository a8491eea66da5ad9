// See heal.h. Every agent replays the journal of the one before, so it is enough to start one.
#include "harness/cluster/remote/heal.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/cluster/remote/container_node.h"
#include "harness/cluster/remote/kubernetes/heal_pod.h"
#include "harness/cluster/remote/kubernetes/pod_machines.h"
#include "harness/cluster/remote/machines.h"
#include "harness/run/run_until_done.h"

namespace cleave {
namespace {

asio::awaitable<void> VisitToHeal(asio::io_context& io, Machine machine, bool any_container,
                                  Machines* visited, std::vector<std::string>* done) {
  if (StoreIsContainer(machine)) {
    const std::string words = co_await HealContainer(machine);
    if (!words.empty()) done->push_back(words);
    const Json container = co_await InspectContainer(machine);
    // Without "services", it may be a job of the project.
    if (any_container && container.at("State").value("Status", "") != "running") {
      done->push_back("it does not run, and no fault is to blame");
      co_return;
    }
  }
  // The journal says what to start. The store need not run.
  machine.running = StoreIsContainer(machine) ? Json{{"pid_1", true}} : Json::object();
  ClusterFile alone;
  alone.machines.push_back(machine);
  const std::vector<std::string> no_mechanisms;
  co_await ConnectMachines(io, alone, no_mechanisms, visited);
  for (const Json& words : visited->links[0]->opened().at("healed")) {
    done->push_back(words.get<std::string>());
  }
}

}  // namespace

bool HealMachines(const ClusterFile& file, std::ostream& out) {
  bool all = true;
  std::vector<Machine> machines = file.machines;
  std::ranges::copy_if(file.members, std::back_inserter(machines),
                       [](const Machine& member) { return !member.IsPeer(); });
  for (size_t i = 0; i < machines.size(); ++i) {
    Machine& machine = machines[i];
    machine.name = Format("n{}", i + 1);
    asio::io_context io;
    Machines visited;
    std::vector<std::string> done, failures;
    try {
      RunUntilDone(io, IsPod(machine)
                           ? HealPod(io, machine, &visited, &done)
                           : VisitToHeal(io, machine, file.whole_project, &visited, &done));
    } catch (const std::runtime_error& error) {
      failures.emplace_back(error.what());
    }
    RunUntilDone(io, CloseMachines(visited, &failures));
    if (done.empty() && failures.empty()) done.emplace_back("nothing was left of a fault or agent");
    if (!done.empty()) out << machine.Title() << ": " << Join(done, "; ") << "\n";
    for (const std::string& failure : failures) out << "NOT HEALED: " << failure << "\n";
    out.flush();
    all = all && failures.empty();
  }
  return all;
}

}  // namespace cleave
