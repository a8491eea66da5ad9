// See named_nodes.h.
#include "nemesis/schedules/named_nodes.h"

#include <algorithm>
#include <vector>

#include "harness/history/faster_time.h"
#include "nemesis/choice.h"
#include "nemesis/group_turns.h"

namespace cleave {
namespace {

using Nodes = std::map<std::string, std::string>;

NodeSet WordsOf(Json parameters) {
  NodeSet words;
  ForEachWord(&parameters, [&words](std::string* word) { words.insert(*word); });
  return words;
}

/// The roles and names in the parameters, in their order, each once.
std::vector<std::string> WordsFor(const NodeNameRoles& roles, Json parameters) {
  std::vector<std::string> words;
  ForEachWord(&parameters, [&](std::string* word) {
    if (!IsNodeRole(*word) && !roles.contains(*word)) return;
    if (std::count(words.begin(), words.end(), *word) == 0) words.push_back(*word);
  });
  return words;
}

}  // namespace

bool IsNodeRole(const std::string& word) { return word == "leader" || word == "follower"; }

bool HaveName(const NodeNameRoles& roles, const Json& parameters) {
  const std::vector<std::string> words = WordsFor(roles, parameters);
  return std::any_of(words.begin(), words.end(),
                     [&](const std::string& word) { return roles.contains(word); });
}

Json SupposeNodes(const NodeNameRoles& roles, int nodes, Json parameters) {
  const NodeSet mentioned = WordsOf(parameters);
  Nodes supposed;
  int next = 1;
  for (const std::string& word : WordsFor(roles, parameters)) {
    while (mentioned.contains("n" + std::to_string(next))) ++next;
    if (next > nodes) break;
    supposed[word] = "n" + std::to_string(next++);
  }
  PutNames(supposed, &parameters);
  TakeMember(kAsLeader, &parameters);
  TakeMember(kGroupOfFault, &parameters);
  TakeMember(kHurryOfFault, &parameters);
  std::vector<std::string> all;
  for (int node = 1; node <= nodes; ++node) all.push_back("n" + std::to_string(node));
  NodePool pool = NodePool::InOrder(all);
  // The fault takes the most nodes if it names the leader beside its followers.
  const NodeSet named = WordsOf(parameters);
  const auto leader = std::ranges::find_first_of(all, named);
  pool.leader = leader != all.end() ? *leader : "n1";
  PutSelectors(pool, &parameters);
  return parameters;
}

asio::awaitable<Json> NamedNodes::PutNodes(FaultContext& context, Json parameters) {
  leader_.clear();
  const Json as_leader = TakeMember(kAsLeader, &parameters);
  if (as_leader.is_string()) co_await AskForLeader(context, true);
  if (!leader_.empty()) TradeWithLeader(context.cluster, as_leader.get<std::string>());
  const Json led_by = TakeMember(kLedBy, &parameters);
  if (led_by.is_string()) leader_ = led_by.get<std::string>();
  PutNames(traded_, &parameters);
  std::vector<std::string> words = WordsFor(roles_, parameters);
  if (chosen_.empty() && HaveName(roles_, parameters)) {
    Nodes chosen;
    for (const auto& [name, role] : roles_) chosen[name] = role;
    co_await Choose(context, &chosen);
    chosen_ = std::move(chosen);
  }
  std::erase_if(words, [&](const std::string& word) { return roles_.contains(word); });
  Nodes now;
  for (const std::string& word : words) now[word] = word;
  if (!now.empty()) co_await Choose(context, &now);
  now.insert(chosen_.begin(), chosen_.end());
  PutNames(now, &parameters);
  TakeMember(kCauseOfFailover, &parameters);
  const NodeSet left = WordsOf(parameters);
  if (left.contains(kFollowerNodes) && leader_.empty()) {
    co_await AskForLeader(context, true);
    if (leader_.empty()) throw FaultError(R"(no nodes are "followers": the store names no leader)");
  }
  // Only a selector may draw from the seed, or stored schedules would get other choices.
  NodePool pool;
  if (std::ranges::any_of(left, IsSelector)) pool = NodePool::Shuffled(context);
  pool.leader = leader_;
  for (const auto& node : context.cluster.nodes()) {
    const auto member = context.members.find(node->name());
    const bool proxy = member != context.members.end() && member->second == kProxyRole;
    if (!proxy) pool.others.push_back(node->name());
  }
  PutSelectors(pool, &parameters);
  co_return parameters;
}

std::string NamedNodes::NodeOf(const std::string& word) const {
  if (traded_.contains(word)) return traded_.at(word);
  const auto node = chosen_.find(word);
  return node == chosen_.end() ? word : node->second;
}

asio::awaitable<void> NamedNodes::AskForLeader(FaultContext& context, bool needed) {
  constexpr std::chrono::milliseconds kElection{3000}, kAgain{20};
  const auto deadline = std::chrono::steady_clock::now() + kElection;
  asio::steady_timer timer(co_await asio::this_coro::executor);
  for (;;) {
    const std::optional<std::string> leader = co_await context.Leader();
    leader_ = leader.value_or("");
    if (leader || !needed || std::chrono::steady_clock::now() >= deadline) co_return;
    timer.expires_after(kAgain);
    co_await timer.async_wait(asio::use_awaitable);
  }
}

/// Only nodes that can lead ever trade, so a monitor or a witness keeps its name.
void NamedNodes::TradeWithLeader(const Cluster& cluster, const std::string& name) {
  for (const auto& node : cluster.nodes()) traded_.emplace(node->name(), node->name());
  const auto leads = std::find_if(traded_.begin(), traded_.end(),
                                  [&](const auto& meant) { return meant.second == leader_; });
  if (leads != traded_.end() && leads->first != name) leads->second.swap(traded_.at(name));
}

/// Replaces each role by a node. Followers are different nodes, and have no name yet if possible.
asio::awaitable<void> NamedNodes::Choose(FaultContext& context, Nodes* roles) {
  const bool needed = std::any_of(roles->begin(), roles->end(),
                                  [](const auto& role) { return role.second == "leader"; });
  co_await AskForLeader(context, needed);
  std::vector<std::string> followers;
  std::vector<int> members = ShuffledNodes(context);
  KeepGroupInTurn(context, &members);
  for (const int node : members) {
    const std::string& name = context.cluster.nodes()[node]->name();
    if (name != leader_) followers.push_back(name);
  }
  std::stable_partition(followers.begin(), followers.end(), [&](const std::string& follower) {
    return std::any_of(chosen_.begin(), chosen_.end(),
                       [&](const auto& named) { return named.second == follower; });
  });
  for (auto& [name, role] : *roles) {
    if (role == "leader") {
      if (leader_.empty())
        throw FaultError("no node is \"" + name + "\": the store names no leader now");
      role = leader_;
    } else {
      if (followers.empty()) throw FaultError("no node is left for \"" + name + "\"");
      role = followers.back();
      followers.pop_back();
    }
  }
}

}  // namespace cleave
