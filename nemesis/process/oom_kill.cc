// oom-kill: does on chosen nodes what the kernel does when a machine has no memory left. It kills
// one process, the one with the most memory. A server of several processes may survive that, and
// must then recover by itself. A server that ended is started again when the fault is healed.
// With "child", it kills the newest child of a pool, or else the node's first process.
#include <algorithm>
#include <format>
#include <fstream>
#include <sstream>

#include "harness/record/logins/secrets.h"
#include "harness/run/asio.h"
#include "nemesis/choice.h"
#include "nemesis/faults.h"
#include "nemesis/settle.h"

namespace cleave {
namespace {

constexpr std::chrono::milliseconds kDeathTime{3000};

/// It runs the same program as its parent. The program of a wrapper or of a pipeline does not, and
/// its death would not be that of one worker among others.
bool IsChildOfPool(int pid) {
  std::string stat;
  std::getline(std::ifstream(std::format("/proc/{}/stat", pid)), stat);
  std::istringstream fields(stat.substr(stat.rfind(')') + 1));
  std::string state, parent;
  fields >> state >> parent;
  std::error_code gone;
  return std::filesystem::equivalent(std::format("/proc/{}/exe", pid),
                                     std::format("/proc/{}/exe", parent), gone);
}

class OomKill : public Fault {
 public:
  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    if (parameters.is_null()) parameters = Json::object();
    const Json child = TakeMember("child", &parameters);
    if (!child.is_null() && !child.is_boolean())
      throw FaultError("\"child\" must be true or false, not " + DumpJson(child));
    parameters = co_await ChooseNodes(context, std::move(parameters));
    if (child == true) parameters["child"] = true;
    co_return parameters;
  }

  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    injected_ = true;
    victims_.clear();
    for (int index : NodesFromJson(context.cluster, parameters["nodes"], "nodes")) {
      Node& node = *context.cluster.nodes()[index];
      const std::vector<ProcessState> processes = LiveProcesses(node);
      auto largest =
          std::max_element(processes.begin(), processes.end(),
                           [](const auto& a, const auto& b) { return a.memory < b.memory; });
      if (parameters.value("child", false) && !node.site().remote && !processes.empty()) {
        const auto children = std::ranges::subrange(processes.begin() + 1, processes.end());
        largest = std::ranges::find_last_if(children, IsChildOfPool, &ProcessState::pid).begin();
        if (largest == processes.end()) largest = processes.begin();
      }
      std::optional<Victim>& victim = victims_[node.name()];
      if (largest == processes.end()) continue;
      victim = Victim{*largest, largest == processes.begin()};
      node.KillProcess(victim->pid);
    }
    const std::function<bool()> dead = [&] { return !Dies(context.cluster); };
    co_await PollCluster(context.cluster, dead, kDeathTime);
    for (const auto& [name, victim] : victims_) {
      const Node& node = FindNode(context.cluster, name);
      if (!node.Running()) context.holds.Hold(node, this);
    }
  }

  asio::awaitable<void> Heal(FaultContext& context) override {
    injected_ = false;
    unstarted_ = 0;
    std::exception_ptr first_error;
    for (const auto& [name, victim] : victims_) {
      Node& node = FindNode(context.cluster, name);
      context.holds.Release(node, this);
      try {
        co_await context.holds.Start(context.target, node);
      } catch (...) {
        ++unstarted_;
        if (!first_error) first_error = std::current_exception();
      }
    }
    if (first_error) std::rethrow_exception(first_error);
  }

  asio::awaitable<Evidence> Observe(FaultContext& context) override {
    Json killed = Json::object(), already_down = Json::array();
    Json running = Json::array(), ended = Json::object();
    for (const auto& [name, victim] : victims_) {
      const Node& node = FindNode(context.cluster, name);
      if (node.Running()) running.push_back(name);
      if (!node.Running() && (injected_ || !context.holds.Owed(node)))
        ended[name] = node.ExitDescription();
      if (!victim) already_down.push_back(name);
      if (!victim) continue;
      killed[name] = {{"pid", victim->pid},
                      {"command", Redact(victim->command).substr(0, 60)},
                      {"kib", victim->memory / 1024}};
    }
    Evidence evidence;
    evidence[injected_ ? "survived" : "running"] = running;
    if (!ended.empty()) evidence[injected_ ? "ended" : "down"] = ended;
    if (!injected_) {
      evidence["healed"] = unstarted_ == 0;
      co_return evidence;
    }
    evidence["killed"] = killed;
    evidence["gone"] = !Survives(context.cluster);
    if (!already_down.empty()) evidence["already-down"] = already_down;
    evidence["effective"] = !killed.empty() && !Survives(context.cluster);
    co_return evidence;
  }

 private:
  struct Victim : ProcessState {
    bool is_server;  // the first process of the node, with which all others end
  };

  /// Whether a process that was killed is still there, or a node that ends with it. A busy machine
  /// needs a while for both, and a node that ends later would not be started again.
  bool Dies(const Cluster& cluster) const {
    return Survives(cluster) ||
           std::any_of(victims_.begin(), victims_.end(), [&](const auto& victim) {
             const Node& node = FindNode(cluster, victim.first);
             return victim.second && node.Running() &&
                    (victim.second->is_server || LiveProcesses(node).empty());
           });
  }

  /// Whether one of the processes that were killed is still there.
  bool Survives(const Cluster& cluster) const {
    for (const auto& [name, victim] : victims_) {
      for (const ProcessState& process : LiveProcesses(FindNode(cluster, name))) {
        if (victim && process.pid == victim->pid) return true;
      }
    }
    return false;
  }

  /// The process that was killed on each node of the last Inject; nothing if none ran there.
  std::map<std::string, std::optional<Victim>> victims_;
  int unstarted_ = 0;  // nodes whose server could not be started by the last Heal
  bool injected_ = false;
};

}  // namespace

std::unique_ptr<Fault> MakeOomKill() { return std::make_unique<OomKill>(); }

}  // namespace cleave
