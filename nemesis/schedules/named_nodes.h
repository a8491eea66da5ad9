// Schedules may call nodes by what they do: "leader", "follower", or a name of their own.
#pragma once

#include <map>
#include <string>

#include "harness/run/fault.h"
#include "nemesis/node_words.h"

namespace cleave {

/// What each name of a schedule stands for: {"old": "leader", "asker": "follower"}.
using NodeNameRoles = std::map<std::string, std::string>;

/// A parameter that only tells the history which failover of --failovers a fault begins.
inline constexpr char kCauseOfFailover[] = "cause";
/// A parameter of every fault. The node that it names trades names with the node that leads, for
/// this fault and all later ones.
inline constexpr char kAsLeader[] = "as-leader";
/// With this parameter, a generator that has just asked who leads tells the recorded schedule.
inline constexpr char kLedBy[] = "led-by";

/// Whether the word is "leader" or "follower".
bool IsNodeRole(const std::string& word);

/// Whether the parameters of a fault have one of the names.
bool HaveName(const NodeNameRoles& roles, const Json& parameters);

/// The parameters of a fault, with a node for each role and each name. They are different nodes,
/// and nothing is asked, so this only shows whether such a fault is possible. Words that are left
/// over when there are too few nodes stay as they are.
Json SupposeNodes(const NodeNameRoles& roles, int nodes, Json parameters);

/// Chooses the nodes that a schedule means. All names are chosen together when a fault first uses
/// one, and then stay the same nodes. "leader" and "follower" are chosen anew for each fault.
class NamedNodes {
 public:
  explicit NamedNodes(NodeNameRoles roles = {}) : roles_(std::move(roles)) {}

  /// Replaces roles, names and the words of node_words.h by nodes. "others" leaves out proxies.
  /// Throws FaultError if nobody has a role, even after the time for an election.
  asio::awaitable<Json> PutNodes(FaultContext& context, Json parameters);
  /// The node with this name, or `word` itself if it is no name that was chosen.
  std::string NodeOf(const std::string& word) const;
  /// The next fault chooses all names anew.
  void Forget() { chosen_.clear(); }
  /// Who led according to the last PutNodes; "" if it did not find out.
  const std::string& leader() const { return leader_; }

 private:
  asio::awaitable<void> AskForLeader(FaultContext& context, bool needed);
  void TradeWithLeader(const Cluster& cluster, const std::string& name);
  asio::awaitable<void> Choose(FaultContext& context, std::map<std::string, std::string>* roles);

  NodeNameRoles roles_;
  std::map<std::string, std::string> chosen_;  // the node of each name
  std::map<std::string, std::string> traded_;  // the node that n1, n2, … mean; empty: themselves
  std::string leader_;
};

}  // namespace cleave
