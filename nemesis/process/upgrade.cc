// upgrade: one node after the other shuts its server down, and starts it again with the options of
// --upgrade. The next node follows once this one serves again. Healing takes the nodes back in the
// same way. The evidence is how the command line of each server has changed. Invariant: a node
// stays in upgraded_ until its next start is one with the first options, and in stopped_ until its
// server was started.
#include <exception>
#include <set>
#include <sstream>

#include "harness/base/words.h"
#include "harness/run/nodes/nodes.h"
#include "nemesis/choice.h"
#include "nemesis/faults.h"

namespace cleave {
namespace {

/// How long a node may take until it serves again.
constexpr std::chrono::seconds kUpgradePatience{20};

/// The command line of a node's first process; "" if none runs.
std::string ServerCommand(const Node& node) {
  const std::vector<ProcessState> processes = LiveProcesses(node);
  return processes.empty() ? "" : processes.front().command;
}

/// The words of a command that another one does not have.
std::string WordsOnlyIn(const std::string& command, const std::string& other) {
  std::istringstream in(command);
  std::vector<std::string> words;
  for (std::string word; in >> word;) {
    if ((" " + other + " ").find(" " + word + " ") == std::string::npos) words.push_back(word);
  }
  return Join(words, " ");
}

class Upgrade : public Fault {
 public:
  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    const bool for_good = parameters.contains("shape") && parameters["shape"] == kForGood;
    if (for_good) parameters["shape"] = "all";
    Json chosen = co_await ChooseNodes(context, std::move(parameters));
    if (for_good) chosen["shape"] = kForGood;
    co_return chosen;
  }

  /// Stops at the first node that does not serve again, as a careful operator does.
  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    injected_ = true;
    again_ = for_good_;
    for_good_ = for_good_ || (parameters.contains("shape") && parameters["shape"] == kForGood);
    before_.clear();
    for (int index : NodesFromJson(context.cluster, parameters["nodes"], "nodes")) {
      Node& node = *context.cluster.nodes()[index];
      before_[node.name()] = ServerCommand(node);
      upgraded_.insert(node.name());
      co_await Restart(context, node, true);
    }
  }

  asio::awaitable<void> Heal(FaultContext& context) override {
    injected_ = false;
    if (for_good_) upgraded_.clear();
    std::set<std::string> nodes = upgraded_;
    nodes.insert(stopped_.begin(), stopped_.end());
    std::exception_ptr first_error;
    for (const std::string& name : nodes) {
      try {
        co_await Restart(context, FindNode(context.cluster, name), for_good_);
      } catch (...) {
        if (!first_error) first_error = std::current_exception();
      }
    }
    if (first_error) std::rethrow_exception(first_error);
  }

  asio::awaitable<Evidence> Observe(FaultContext& context) override {
    Json changed = Json::object(), unchanged = Json::array(), down = Json::object();
    Json already_down = Json::array(), postponed = Json::array();
    for (const auto& [name, before] : before_) {
      const Node& node = FindNode(context.cluster, name);
      const std::string now = ServerCommand(node);
      if (context.holds.Owed(node)) {
        postponed.push_back(name);
      } else if (before.empty()) {
        already_down.push_back(name);
      } else if (now.empty()) {
        down[name] = node.ExitDescription();
      } else if (now == before) {
        unchanged.push_back(name);
      } else {
        changed[name] = {{"before", WordsOnlyIn(before, now)}, {"now", WordsOnlyIn(now, before)}};
      }
    }
    Evidence evidence;
    if (injected_) {
      evidence["changed"] = changed;
      if (!unchanged.empty()) evidence["unchanged"] = unchanged;
      evidence["effective"] = again_ ? !unchanged.empty() : !changed.empty() && unchanged.empty();
    } else if (for_good_) {
      evidence["healed"] = stopped_.empty();
    } else {
      evidence["as-before"] = unchanged;
      if (!changed.empty()) evidence["still-changed"] = changed;
      evidence["healed"] = upgraded_.empty() && stopped_.empty() && changed.empty();
    }
    if (!postponed.empty()) evidence[kLeftToOtherFault] = postponed;
    if (!down.empty()) evidence["down"] = down;
    if (!already_down.empty()) evidence["already-down"] = already_down;
    co_return evidence;
  }

 private:
  /// A node that another fault keeps down or paused gets the options at its next start.
  asio::awaitable<void> Restart(FaultContext& context, Node& node, bool upgraded) {
    Target& target = context.target;
    const bool served = co_await target.Ready(node);
    target.SetUpgraded(node, upgraded);
    if (!upgraded) upgraded_.erase(node.name());
    if (!node.Running() && !stopped_.contains(node.name())) co_return;
    stopped_.insert(node.name());
    co_await context.holds.Restart(target, node, kGrace);
    stopped_.erase(node.name());
    if (!served || context.holds.Owed(node))
      co_return;  // it cannot serve now, e.g. because it is cut off
    const bool serves = co_await AwaitReady(target, node, kUpgradePatience);
    if (!serves) throw FaultError(DescribeNode(node));
  }

  std::map<std::string, std::string> before_;  // by node: its command line before the last Inject
  std::set<std::string> upgraded_, stopped_;
  bool injected_ = false;
  /// Few stores support a downgrade. After the first time, this shape is a rolling restart.
  bool for_good_ = false, again_ = false;
};

}  // namespace

std::unique_ptr<Fault> MakeUpgrade() { return std::make_unique<Upgrade>(); }

}  // namespace cleave
