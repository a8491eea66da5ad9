// See recovery.h. A wrong verdict on a slow machine would be worse than none, so time counts only
// while this machine works.
#include "harness/controller/phases/final/recovery.h"

#include <algorithm>
#include <chrono>
#include <set>

#include "harness/run/asio.h"
#include "harness/run/generator.h"
#include "harness/run/nodes/nodes.h"

namespace cleave {
namespace {

constexpr int64_t kRound = kSecond;
/// A probe takes a second at most. A round that takes longer than this says that the whole machine
/// stood still, and the store with it.
constexpr int64_t kLongestRound = 3 * kSecond;

int64_t Now() { return std::chrono::steady_clock::now().time_since_epoch().count(); }

/// The verdict quotes the server's log, so warnings do not repeat it.
std::string StateOfServer(const Node& node) {
  return node.name() + " " + (node.Running() ? "does not become ready" : node.ExitDescription());
}

/// Starts the server of a node that does not run. It may have ended by itself long ago, so that
/// much of the run happened without it. It may also end again, only because the others are not back
/// yet. So a server of the store is started as often as a service manager would do it.
asio::awaitable<void> Restart(const RecoveryPhase& phase, std::set<const Node*>& started,
                              Node& node) {
  if (node.Running()) co_return;
  if (started.insert(&node).second) {
    phase.warn(node.name() +
               " was down after the last fault, and is started again: " + StateOfServer(node));
  } else if (!phase.target.MustRecover(node)) {
    co_return;
  }
  co_await phase.target.Start(node);
}

}  // namespace

bool HasUnfinished(const Recovery& recovery) {
  return std::ranges::count(recovery.left_out, CheckEnding::kUnfinished, &Unchecked::ending) > 0;
}

bool HasClients(const RecoveryPhase& phase, const Node* node) {
  const auto nodes = phase.cluster.nodes();
  for (size_t i = 0; i < phase.roles.size(); ++i) {
    if (nodes[i].get() == node) return phase.roles[i].clients;
  }
  return true;
}

int64_t RecoveryPhase::Limit() const {
  const auto lost = [this](const auto& node) {
    return hopeless(*node) && HasClients(*this, node.get());
  };
  return std::ranges::any_of(cluster.nodes(), lost) ? std::min(limit, for_others) : limit;
}

asio::awaitable<Recovery> AwaitRecovery(RecoveryPhase phase) {
  std::set<const Node*> started;
  std::function<asio::awaitable<void>(Node&)> restart = [&](Node& node) {
    return Restart(phase, started, node);
  };
  Recovery recovery;
  recovery.waited = 0;
  std::vector<Node*> waiting;
  size_t fewest = SIZE_MAX;
  const auto may_come = [&phase](const Node* node) { return !phase.hopeless(*node); };
  do {
    co_await ForEachNode(phase.cluster, restart);
    const int64_t begin = Now(), round = std::min(kRound, phase.limit - recovery.waited);
    waiting = co_await WaitUntilReady(phase.cluster, phase.target, round, phase.give_up, true);
    recovery.waited += std::min(Now() - begin, kLongestRound);
    phase.waits(waiting);
    if (waiting.size() < fewest) phase.progress();
    fewest = std::min(fewest, waiting.size());
  } while (std::ranges::any_of(waiting, may_come) && !*phase.give_up &&
           recovery.waited < phase.Limit());
  phase.waits(std::vector<Node*>());
  if (*phase.give_up) co_return Recovery{};
  // Single nodes may stay down by design, but a store of which no node serves is never valid.
  const bool none_serves = waiting.size() == phase.cluster.nodes().size();
  const auto must = [&phase](const Node* node) { return phase.target.MustRecover(*node); };
  if (none_serves && std::ranges::none_of(waiting, must)) {
    recovery.excuses.emplace_back("it may need an operator");
  }
  for (const Node* node : waiting) {
    const std::string seen = DescribeNode(*node, phase.target);
    const bool blamed = none_serves || must(node);
    phase.warn("did not recover: " + (blamed && phase.limit > 0 ? StateOfServer(*node) : seen));
    if (!blamed) continue;
    recovery.missing[node->name()] = seen;
    if (node->Exit().signal == SIGKILL) {
      recovery.excuses.push_back("something killed the server of " + node->name());
    }
  }
  for (const std::string& fault : phase.unhealed) {
    recovery.excuses.push_back(fault + " was not healed");
  }
  const bool judged = phase.limit > 0 && (waiting.empty() || !recovery.missing.empty());
  co_return judged ? recovery : Recovery{};
}

}  // namespace cleave
