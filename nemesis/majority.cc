// See majority.h.
#include "nemesis/majority.h"

#include <algorithm>
#include <map>
#include <set>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/nodes/part_of_cluster.h"
#include "nemesis/choice.h"
#include "nemesis/schedules/named_nodes.h"

namespace cleave {
namespace {

int NodesOfStart(const Schedule& schedule, int nodes, const Json& value) {
  const Json start = SupposeNodes(schedule.names, nodes, value);
  if (!start.is_object()) return 1;
  if (start.contains("nodes")) return static_cast<int>(start.at("nodes").size());
  return NodesTaken(start.value("shape", "one"), nodes);
}

}  // namespace

bool NamesMajority(const std::string& word, int nodes) {
  const std::optional<std::string> shape = RequestedFault(word).shape;
  if (!shape) return false;
  const bool role = !std::ranges::contains(NodeShapes(), *shape);
  return role || NodesTaken(*shape, nodes) > LargestMinority(nodes);
}

bool SchedulesMajority(const Schedule& schedule, int nodes, int tolerated, const std::string& fault,
                       const std::vector<std::string>& others) {
  std::map<std::pair<std::string, std::string>, int> active;
  for (const ScheduledFault& step : schedule.faults) {
    const auto operation = FaultOperation::Parse(step.f);
    if (!operation) continue;
    if (operation->fault != fault && !std::ranges::contains(others, operation->fault)) continue;
    active[{operation->fault, operation->which}] =
        operation->starts ? NodesOfStart(schedule, nodes, step.value) : 0;
    int all = 0, own = 0;
    for (const auto& [name, count] : active) {
      all += count;
      if (name.first == fault) own += count;
    }
    if (own > 0 && all > std::max(1, tolerated)) return true;
  }
  return false;
}

asio::awaitable<void> RequireMajorityLeft(FaultContext& context, Json parameters,
                                          std::chrono::seconds patience) {
  const auto end = std::chrono::steady_clock::now() + patience;
  const auto struck = parameters.at("nodes").get<std::set<std::string>>();
  const int most = LargestMinority(context.StoreNodes());
  const StoreShape shape = ShapeOfStore(context);
  PartOfCluster store(context.cluster, 0, context.StoreNodes());
  const bool one_round = true;
  for (;;) {
    const std::vector<Node*> down =
        co_await WaitUntilReady(store, context.target, 0, &one_round, true);
    std::vector<std::string> others;
    for (const Node* node : down) {
      if (!struck.contains(node->name())) others.push_back(node->name());
    }
    NodeSet away = struck;
    away.insert(others.begin(), others.end());
    const bool left = shape.grouped() ? FitsEachGroup(shape, away) : std::ssize(away) <= most;
    if (left) co_return;
    if (std::chrono::steady_clock::now() < end) continue;
    throw FaultError(
        Format("left out to keep a majority{}",
               others.empty() ? "" : Format(", while {} did not serve", Join(others))));
  }
}

}  // namespace cleave
