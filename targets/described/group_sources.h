// Tells the replica groups of a described store. The members come from the key "groups", or else
// from the facts. The leaders come from the same place, from the probe "leader", or from the facts.
#pragma once

#include <algorithm>

#include "harness/base/format.h"
#include "harness/run/nodes/group_teller.h"
#include "harness/run/nodes/nodes.h"
#include "targets/described/facts/fact_leaders.h"
#include "targets/described/leader_probe.h"
#include "targets/described/running.h"

namespace cleave {

class GroupSources : public GroupTeller {
 public:
  /// All of them must outlive this.
  GroupSources(const DescribedStore& store, Cluster& cluster, LeaderProbe& probe,
               const FactLeaders& facts)
      : store_(store), cluster_(cluster), probe_(probe), facts_(facts) {}

  asio::awaitable<std::vector<ReplicaGroup>> Groups() override {
    NodeSet nodes;
    for (const auto& node : cluster_.nodes()) nodes.insert(node->name());
    std::vector<ReplicaGroup> groups = file_.groups.fixed;
    if (!file_.groups.ask.empty()) groups = co_await AskAllNodes();
    if (groups.empty()) groups = facts_.Groups(nodes);
    const auto led = [](const ReplicaGroup& group) { return !group.leader.empty(); };
    if (!groups.empty() && file_.HasLeader() && std::ranges::none_of(groups, led)) {
      co_await probe_.FindLeadersOf(&groups, cluster_);
    }
    for (ReplicaGroup& group : groups) {
      if (!led(group)) group.leader = facts_.LeaderOf(group);
      if (file_.leaderless) group.leader.clear();
    }
    co_return groups;
  }

  bool ListsMembers() const override {
    return !file_.groups.fixed.empty() || !file_.groups.ask.empty();
  }

  /// For callers that know only one leader.
  asio::awaitable<std::optional<std::string>> FirstLeader() {
    const std::vector<ReplicaGroup> groups = co_await Groups();
    if (groups.empty() || groups.front().leader.empty()) co_return std::nullopt;
    co_return groups.front().leader;
  }

  std::string Warning() const { return pages_.Warning(); }

 private:
  asio::awaitable<std::vector<ReplicaGroup>> AskAllNodes() {
    std::map<std::string, ProbeAnswer> answers;
    const std::function<asio::awaitable<void>(Node&)> ask =
        [&](Node& node) -> asio::awaitable<void> {
      if (!node.Running() || node.Paused()) co_return;
      ProbeAnswer answer = co_await store_.Ask(file_.groups.ask, node, file_.probe_timeout);
      answers[node.name()] = std::move(answer);
    };
    co_await ForEachNode(cluster_, ask);
    co_return pages_.Take(answers, Spellings());
  }

  /// A word that fits several nodes, such as a port that all have, names none.
  NodeSpellings Spellings() const {
    std::map<std::string, NodeSet> meant;
    for (size_t i = 0; i < cluster_.nodes().size(); ++i) {
      const Node& node = *cluster_.nodes()[i];
      for (const std::string& word : {node.name(), node.address(), std::to_string(i + 1)}) {
        meant[word].insert(node.name());
      }
      for (const auto& [port, number] : file_.ports) {
        meant[Format(":{}", file_.PortOf(port, i))].insert(node.name());
      }
    }
    NodeSpellings spellings;
    for (const auto& [word, nodes] : meant) {
      if (nodes.size() == 1) spellings[word] = *nodes.begin();
    }
    return spellings;
  }

  const DescribedStore& store_;
  const UserDescription& file_ = store_.file();
  Cluster& cluster_;
  LeaderProbe& probe_;
  const FactLeaders& facts_;
  GroupPages pages_{file_.groups};
};

}  // namespace cleave
