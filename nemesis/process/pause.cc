// pause: sends SIGSTOP to every process on chosen nodes; healing sends SIGCONT. To its peers a
// paused node looks as if its network had failed, except that its kernel still acknowledges TCP
// segments until the buffers are full. The evidence is the state of each process: T while it is
// stopped.
#include <algorithm>

#include "harness/run/asio.h"
#include "nemesis/choice.h"
#include "nemesis/faults.h"
#include "nemesis/settle.h"

namespace cleave {
namespace {

// A process in an uninterruptible system call stops only when the call ends.
constexpr std::chrono::milliseconds kStateDeadline{2000};

class Pause : public Fault {
 public:
  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    co_return co_await ChooseNodes(context, std::move(parameters));
  }

  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    injected_ = true;
    paused_.clear();
    for (int index : NodesFromJson(context.cluster, parameters["nodes"], "nodes")) {
      Node& node = *context.cluster.nodes()[index];
      paused_.push_back(node.name());
      context.holds.Hold(node, this);
      node.Pause();
    }
    co_await WaitUntil(context.cluster, true);
  }

  asio::awaitable<void> Heal(FaultContext& context) override {
    injected_ = false;
    for (const std::string& name : paused_) {
      Node& node = FindNode(context.cluster, name);
      context.holds.Release(node, this);
      node.Resume();
    }
    co_await WaitUntil(context.cluster, false);
    for (const std::string& name : paused_) {
      co_await context.holds.StartIfOwed(context.target, FindNode(context.cluster, name));
    }
  }

  asio::awaitable<Evidence> Observe(FaultContext& context) override {
    Json states = Json::object(), already_down = Json::array();
    for (const std::string& name : paused_) {
      const auto processes = LiveProcesses(FindNode(context.cluster, name));
      if (processes.empty()) already_down.push_back(name);
      for (const ProcessState& process : processes) {
        states[name][std::to_string(process.pid)] = std::string(1, process.state);
      }
    }
    Evidence evidence;
    evidence["states"] = states;
    if (!already_down.empty()) evidence[injected_ ? "already-down" : "down"] = already_down;
    if (injected_) {
      evidence["effective"] = !states.empty() && All(context.cluster, true);
    } else {
      evidence["healed"] = All(context.cluster, false);
    }
    co_return evidence;
  }

 private:
  /// Whether every process on the paused nodes is stopped, or none is.
  bool All(const Cluster& cluster, bool stopped) const {
    for (const std::string& name : paused_) {
      const Node& node = FindNode(cluster, name);
      if (!stopped && HasStoppedProcess(node)) return false;
      if (!stopped) continue;
      const std::vector<ProcessState> processes = LiveProcesses(node);
      if (!std::all_of(processes.begin(), processes.end(), IsStopped)) return false;
    }
    return true;
  }

  /// Waits until every process is stopped, or none is, or the deadline has passed. Observe then
  /// reports the actual states.
  asio::awaitable<void> WaitUntil(Cluster& cluster, bool stopped) const {
    const auto reached = [this, &cluster, stopped] { return All(cluster, stopped); };
    return PollCluster(cluster, reached, kStateDeadline);
  }

  std::vector<std::string> paused_;  // the nodes of the last Inject
  bool injected_ = false;
};

}  // namespace

std::unique_ptr<Fault> MakePause() { return std::make_unique<Pause>(); }

}  // namespace cleave
