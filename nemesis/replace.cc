// replace: a node is lost together with its disk. Healing puts an empty machine in its place, and
// the target makes it a member of the cluster again. The evidence is that of a kill, and how much
// the disk had held.
#include <set>

#include "harness/run/nodes/on_node.h"
#include "nemesis/choice.h"
#include "nemesis/faults.h"
#include "nemesis/kill_first.h"

namespace cleave {
namespace {

class Replace : public KillFirst {
 public:
  Replace() : KillFirst("lost-files") {}

  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    if (context.cluster.nodes().size() < 2) {
      throw FaultError("a single node cannot be replaced: nobody else has its data");
    }
    co_return co_await KillFirst::Choose(context, std::move(parameters));
  }

  asio::awaitable<void> Heal(FaultContext& context) override {
    while (!lost_.empty()) {
      Node& node = FindNode(context.cluster, *lost_.begin());
      if (!node.Running()) co_await context.target.Replace(node);
      lost_.erase(lost_.begin());
    }
    co_await KillFirst::Heal(context);
  }

 private:
  asio::awaitable<Json> Strike(Node& node, const Json&) override {
    lost_.insert(node.name());
    const int64_t files = co_await WipeOn(node);
    co_return files;
  }

  std::set<std::string> lost_;  // nodes to replace
};

}  // namespace

std::unique_ptr<Fault> MakeReplace() { return std::make_unique<Replace>(); }

}  // namespace cleave
