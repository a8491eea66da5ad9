// replace: a node is lost together with its disk. Healing puts an empty machine in its place, and
// the target makes it a member of the cluster again. The evidence is that of a kill, and how much
// the disk had held.
#include <set>

#include "harness/run/nodes/on_node.h"
#include "nemesis/choice.h"
#include "nemesis/faults.h"
#include "nemesis/process/kill_first.h"

namespace cleave {
namespace {

class Replace : public KillFirst {
 public:
  Replace() : KillFirst("lost-files") {}

  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    if (context.cluster.nodes().size() < 2) {
      throw FaultError("a single node cannot be replaced: nobody else has its data");
    }
    // With two empty disks, a store may rightly lose a write that a majority had acknowledged.
    while (!empty_.empty()) {
      Node& node = FindNode(context.cluster, *empty_.begin());
      const bool ready = co_await AwaitReady(context.target, node, std::chrono::seconds(20));
      if (!ready) throw FaultError(node.name() + " was replaced, and does not serve yet");
      empty_.erase(empty_.begin());
    }
    co_return co_await KillFirst::Choose(context, std::move(parameters));
  }

  asio::awaitable<void> Heal(FaultContext& context) override {
    // The kill still holds the nodes, so its healing does this in place of a plain start.
    const std::set<std::string> lost = lost_;
    for (const std::string& name : lost) {
      Node& node = FindNode(context.cluster, name);
      const ServerHolds::Preparation join = [this, &context, &node] {
        return Rejoin(context.target, node);
      };
      co_await context.holds.Start(context.target, node, join);
    }
    co_await KillFirst::Heal(context);
  }

 private:
  asio::awaitable<void> Rejoin(Target& target, Node& node) {
    if (!node.Running()) co_await target.Replace(node);
    lost_.erase(node.name());
    empty_.insert(node.name());
  }

  asio::awaitable<Json> Strike(Node& node, const Json&) override {
    lost_.insert(node.name());
    const int64_t files = co_await WipeOn(node);
    co_return files;
  }

  std::set<std::string> lost_;   // nodes to replace
  std::set<std::string> empty_;  // replaced nodes that may still lack their data
};

}  // namespace

std::unique_ptr<Fault> MakeReplace() { return std::make_unique<Replace>(); }

}  // namespace cleave
