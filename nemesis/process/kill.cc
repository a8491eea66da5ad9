// kill: sends SIGKILL to every process on chosen nodes. shutdown: asks the servers to end instead.
// Healing starts the server again on the same data. The evidence lists the processes that ran
// before, and shows that none is left. Invariant: a node stays in down_ until its server was
// started, so that a failed Heal can be repeated. Heal also continues processes that Inject stopped
// but could not kill.
#include <algorithm>
#include <exception>
#include <set>

#include "harness/base/json_at.h"
#include "harness/run/faults/moving_node.h"
#include "harness/run/nodes/forget_connections.h"
#include "harness/run/nodes/next_start.h"
#include "harness/run/nodes/powered_network.h"
#include "nemesis/choice.h"
#include "nemesis/faults.h"
#include "nemesis/settle.h"

namespace cleave {
namespace {

std::vector<int> Pids(const Node& node) {
  std::vector<int> pids;
  for (const ProcessState& process : LiveProcesses(node)) pids.push_back(process.pid);
  return pids;
}

class Kill : public Fault {
 public:
  enum How : uint8_t { kBySignal, kGently, kByPower };

  explicit Kill(How how) : how_(how) {}

  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    if (parameters.is_null()) parameters = Json::object();
    Json returns = TakeMember("returns", &parameters);
    const bool random = how_ == kBySignal && returns.is_null() && !parameters.contains("nodes");
    if (random && context.like_containers && ++random_kills_ % 2 == 0) returns = "same-pid";
    parameters = co_await ChooseNodes(context, std::move(parameters));
    if (returns.is_null()) co_return parameters;
    if (returns != "renamed" && returns != "same-pid")
      throw FaultError(R"("returns" must be "renamed" or "same-pid", not )" + DumpJson(returns));
    const Node& any = *context.cluster.nodes().front();
    if (any.site().remote || any.data_directory().empty())
      throw FaultError(R"("returns" is only for nodes on this machine)");
    parameters["returns"] = returns;
    co_return parameters;
  }

  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    const Cluster& cluster = context.cluster;
    std::vector<Node*> chosen;
    for (int index : NodesFromJson(cluster, parameters["nodes"], "nodes")) {
      chosen.push_back(cluster.nodes()[index].get());
    }
    killed_.clear();
    stopped_.clear();
    injected_ = true;
    returns_ = parameters.value("returns", "");
    for (const Node* node : chosen) {
      killed_[node->name()] = Pids(*node);
      down_.insert(node->name());
      context.holds.Hold(*node, this);
    }
    if (how_ != kGently) {
      if (chosen.size() > 1 || how_ == kByPower) co_await StopAll(context.cluster, chosen);
      if (how_ == kByPower) co_await Unplug(context.cluster, chosen);
      const std::vector<std::string> names = parameters["nodes"];
      const std::function<asio::awaitable<void>(Node&)> kill = &Node::Kill;
      co_return co_await ForNamedNodes(context.cluster, names, kill);
    }
    std::exception_ptr first_error;
    for (Node* node : chosen) {
      try {
        co_await context.target.Stop(*node, kGrace);
      } catch (...) {
        if (!first_error) first_error = std::current_exception();
      }
    }
    if (first_error) std::rethrow_exception(first_error);
  }

  asio::awaitable<void> Heal(FaultContext& context) override {
    injected_ = false;
    for (const std::string& name : down_) {
      context.holds.Release(FindNode(context.cluster, name), this);
      if (how_ == kByPower) SetPower(context.cluster, name, true);
    }
    if (StartTogether(context.cluster)) {
      const std::vector<std::string> all(down_.begin(), down_.end());
      const std::function<asio::awaitable<void>(Node&)> revive = [this, &context](Node& node) {
        return Revive(context, node);
      };
      co_return co_await ForNamedNodes(context.cluster, all, revive);
    }
    std::exception_ptr first_error;
    // Docker hands out the lowest free address, so in this order containers get theirs back.
    std::vector<std::string> names(down_.begin(), down_.end());
    std::ranges::stable_sort(names, {}, [&context](const std::string& name) {
      const std::string& address = FindNode(context.cluster, name).address();
      return std::pair(address.size(), address);
    });
    for (const std::string& name : names) {
      Node& node = FindNode(context.cluster, name);
      try {
        co_await Revive(context, node);
      } catch (...) {
        if (!first_error) first_error = std::current_exception();
      }
    }
    if (first_error) std::rethrow_exception(first_error);
  }

  asio::awaitable<Evidence> Observe(FaultContext& context) override {
    co_return injected_ ? Killed(context.cluster) : Restarted(context);
  }

 private:
  /// The start of a running store's server may last until its peers are back, too.
  static bool StartTogether(const Cluster& cluster) {
    return std::ranges::all_of(cluster.nodes(), [](const auto& node) {
      return node->site().remote && node->data_directory().empty() &&
             dynamic_cast<const MovingNode*>(node.get()) == nullptr;
    });
  }

  asio::awaitable<void> Revive(FaultContext& context, Node& node) {
    if (stopped_.contains(node.name())) node.Resume();
    if (!returns_.empty() && !node.Running()) {
      Json task = {{"do", kNextStartTask}};
      if (returns_ == "renamed") {
        task["host"] = node.name() + "-" + std::to_string(++replacements_);
        context.cluster.GiveName(task["host"], {node.address()});
      }
      co_await node.Perform(task);
    }
    co_await context.holds.Start(context.target, node);
    down_.erase(node.name());  // if the server ends again, that is its own doing
  }

  static void SetPower(Cluster& cluster, const std::string& name, bool on) {
    auto* const network = dynamic_cast<PoweredNetwork*>(&cluster.network());
    if (network != nullptr)
      network->SetPower(NodesFromJson(cluster, Json::array({name}), "nodes").front(), on);
  }

  /// Like the faults of the network, it spares the clients.
  asio::awaitable<void> Unplug(Cluster& cluster, const std::vector<Node*>& nodes) {
    Json task = {{"do", kForgetConnectionsTask}};
    for (const auto& node : cluster.nodes()) task["peers"].push_back(node->address());
    connections_ = nullptr;
    for (Node* node : nodes) {
      SetPower(cluster, node->name(), false);
      const Json counts = co_await node->Perform(task);
      for (const auto& [kind, count] : counts.items()) {
        if (count != 0)
          connections_[kind] = CountAt(connections_, kind.c_str()) + count.get<uint64_t>();
      }
    }
  }

  /// Stops all nodes before the first is killed, so that no node can see the others die one by one.
  /// A node that does not stop in time is killed all the same.
  asio::awaitable<void> StopAll(Cluster& cluster, const std::vector<Node*>& nodes) {
    for (Node* node : nodes) {
      stopped_.insert(node->name());
      try {
        node->Pause();
      } catch (const std::exception&) {  // it dies a moment before or after the others
      }
    }
    try {
      co_await SettleCluster(cluster);
    } catch (const std::exception&) {  // the same on another machine
    }
  }

  Evidence Killed(const Cluster& cluster) const {
    Json pids = Json::object(), already_down = Json::array(), alive = Json::object();
    Json ended = Json::object(), restarted = Json::object();
    for (const auto& [name, before] : killed_) {
      if (before.empty()) {
        already_down.push_back(name);
      } else {
        pids[name] = before;
      }
      const std::vector<int> now = Pids(FindNode(cluster, name));
      // A store that Cleave did not start may have a supervisor.
      const bool replaced = FindNode(cluster, name).data_directory().empty() &&
                            std::ranges::find_first_of(now, before) == now.end();
      if (!now.empty()) (replaced ? restarted : alive)[name] = now;
      if (how_ == kGently) ended[name] = FindNode(cluster, name).ExitDescription();
    }
    Evidence evidence;
    evidence["pids"] = pids;
    evidence["gone"] = alive.empty();
    if (!alive.empty()) evidence["alive"] = alive;
    if (!restarted.empty()) evidence["restarted"] = restarted;
    if (!connections_.is_null()) evidence["connections"] = connections_;
    if (!already_down.empty()) evidence["already-down"] = already_down;
    if (how_ == kGently) evidence["ended"] = ended;
    evidence["effective"] = !pids.empty() && alive.empty();
    return evidence;
  }

  Evidence Restarted(const FaultContext& context) const {
    Evidence evidence;
    Json running = Json::object(), down = Json::object(), stopped = Json::array();
    for (const auto& [name, before] : killed_) {
      const Node& node = FindNode(context.cluster, name);
      if (context.holds.Owed(node)) {
        evidence[kLeftToOtherFault].push_back(name);
      } else if (node.Running()) {
        running[name] = Pids(node);
        if (HasStoppedProcess(node)) stopped.push_back(name);
      } else {
        down[name] = node.ExitDescription();
      }
    }
    evidence["running"] = running;
    if (!down.empty()) evidence["down"] = down;
    if (!stopped.empty()) evidence["stopped"] = stopped;
    evidence["healed"] = down_.empty() && stopped.empty();
    return evidence;
  }

  std::map<std::string, std::vector<int>> killed_;  // by node: the pids before the last Inject
  std::set<std::string> down_;                      // nodes to start again
  std::set<std::string> stopped_;                   // nodes that the last Inject stopped
  std::string returns_;                             // how they come back; "": as after a reboot
  int replacements_ = 0, random_kills_ = 0;
  const How how_;
  Json connections_;  // what ForgetConnections has counted
  bool injected_ = false;
};

}  // namespace

std::unique_ptr<Fault> MakeKill() { return std::make_unique<Kill>(Kill::kBySignal); }
std::unique_ptr<Fault> MakeKillByPower() { return std::make_unique<Kill>(Kill::kByPower); }
std::unique_ptr<Fault> MakeShutdown() { return std::make_unique<Kill>(Kill::kGently); }

}  // namespace cleave
