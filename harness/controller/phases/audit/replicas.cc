// See replicas.h.
#include "harness/controller/phases/audit/replicas.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/history/verdict_words.h"

namespace cleave {

std::vector<std::string> NodesIn(const Dumps& dumps) {
  std::vector<std::string> nodes;
  for (const auto& [node, dump] : dumps) nodes.push_back(node);
  return nodes;
}

std::string WordsOfSameData(const Dumps& after, size_t objects) {
  if (after.size() > 1)
    return Format("each of {} still has its own data", CountOf(after.size(), "node"));
  return Format("{} has the same {}", after.begin()->first, CountOf(objects, "object"));
}

std::vector<CopyDifference> ChangesOfNodes(const Dumps& before, const Dumps& after,
                                           const Ignored& ignored) {
  const DumpedObjects none;
  std::vector<CopyDifference> all;
  for (const auto& [node, dump] : before) {
    if (!after.contains(node)) continue;
    for (const auto& [name, shard] : dump.shards) {
      const DumpedObjects* now = &none;
      for (const auto& [other, holder] : after) {
        if (holder.shards.contains(name) && (now == &none || other == node))
          now = &holder.shards.at(name).objects;
      }
      const std::vector<DumpCopy> copies = {{Format("{} before", node), &shard.objects},
                                            {Format("{} afterwards", node), now}};
      std::ranges::move(CompareCopies(copies, ignored), std::back_inserter(all));
    }
  }
  return all;
}

bool SomeNodeIsBehind(const Dumps& before, const Dumps& after) {
  for (const auto& [node, dump] : after) {
    for (const auto& [name, shard] : dump.shards) {
      const auto& earlier = before.at(node).shards;
      if (shard.position && earlier.contains(name) && shard.position < earlier.at(name).position)
        return true;
    }
  }
  return false;
}

ReplicaView LookAtReplicas(const Dumps& dumps, const Ignored& ignored, bool changed,
                           std::map<std::string, double>* goals) {
  std::map<std::string, std::vector<DumpCopy>> shards;
  for (const auto& [node, dump] : dumps) {
    for (const auto& [name, shard] : dump.shards) {
      shards[name].push_back({node, &shard.objects});
      if (changed) (*goals)[name] = std::max((*goals)[name], shard.position.value_or(0));
    }
  }
  ReplicaView view;
  for (const auto& [name, copies] : shards) {
    if (copies.size() < 2) continue;
    view.objects += std::ranges::count_if(
        *copies.front().objects, [&](const auto& object) { return !ignored.Has(object.first); });
    const std::vector<CopyDifference> found = CompareCopies(copies, ignored);
    if (found.empty()) continue;
    view.differences.append_range(found);
    for (const DumpCopy& copy : copies) {
      const std::optional<double> at = dumps.at(copy.name).shards.at(name).position;
      view.placed = view.placed && at.has_value();
      if (at && *at < (*goals)[name]) view.lagging[copy.name] += (*goals)[name] - *at;
    }
  }
  return view;
}

}  // namespace cleave
