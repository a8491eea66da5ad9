// See move_strikes.h.
#include "nemesis/sequences/move_strikes.h"

#include <algorithm>

#include "harness/base/json_at.h"

namespace cleave {
namespace {

std::string AnyNodeAmong(const NodeSet& nodes, Random& random) {
  return *std::next(nodes.begin(), static_cast<ptrdiff_t>(random.Below(nodes.size())));
}

NodeSet NodesBesides(NodeSet nodes, const NodeSet& others) {
  for (const std::string& other : others) nodes.erase(other);
  return nodes;
}

/// The result has a leader.
ReplicaGroup PartyOfMove(const StoreShape& shape, const std::string& name, const std::string& other,
                         Random& random) {
  std::vector<ReplicaGroup> groups = shape.groups;
  if (!name.empty() && shape.Find(name) != nullptr) groups = {*shape.Find(name)};
  if (groups.size() > 1) std::erase_if(groups, [&](const auto& one) { return one.name == other; });
  ReplicaGroup group = groups[random.Below(groups.size())];
  if (group.leader.empty()) group.leader = AnyNodeAmong(group.members, random);
  return group;
}

/// The node that took the call, unless it leads a party and another node does not.
std::string RouterOfMove(const Json& move, const NodeSet& others, const NodeSet& all,
                         Random& random) {
  for (const Json& node : ListAt(move, "nodes")) {
    if (others.contains(node.get<std::string>())) return node.get<std::string>();
  }
  return AnyNodeAmong(others.empty() ? all : others, random);
}

}  // namespace

const std::vector<MoveStrike>& MoveStrikes() {
  using enum MoveStrike::Party;
  using enum MoveStrike::How;
  // The destination's answer decides who owns the shard, so most strikes lose it or make it a lie.
  static const std::vector<MoveStrike> strikes = {{kDestination, kMute},
                                                  {kDestination, kMute},
                                                  {kDestination, kMute, true},
                                                  {kDestination, kMute, true},
                                                  {kDestination, kCutFromFollowers},
                                                  {kDestination, kCutFromFollowers},
                                                  {kDestination, kCutFromFollowers},
                                                  {kDestination, kKill},
                                                  {kDestination, kKill, true},
                                                  {kDestination, kIsolate},
                                                  {kDestination, kIsolate, true},
                                                  {kSource, kMute},
                                                  {kSource, kCutFromFollowers},
                                                  {kSource, kKill},
                                                  {kSource, kKill, true},
                                                  {kSource, kIsolate},
                                                  {kRouter, kKill},
                                                  {kRouter, kIsolate}};
  return strikes;
}

Json AimAtMove(const MoveStrike& strike, const Json& move, const StoreShape& shape,
               const std::vector<std::string>& nodes, Random& random) {
  const NodeSet all(nodes.begin(), nodes.end());
  ReplicaGroup own = PartyOfMove(shape, TextAt(move, "from"), TextAt(move, "to"), random);
  ReplicaGroup other = PartyOfMove(shape, TextAt(move, "to"), own.name, random);
  if (strike.party == MoveStrike::kDestination) std::swap(own, other);

  NodeSet struck = strike.whole_group ? own.members : NodeSet{own.leader};
  if (strike.party == MoveStrike::kRouter) {
    struck = {RouterOfMove(move, NodesBesides(all, {own.leader, other.leader}), all, random)};
  }
  Json parameters = Json::object();
  if (strike.how == MoveStrike::kKill) {
    parameters["nodes"] = struck;
    return parameters;
  }

  // Groups may share nodes, and even their leader. A cut that has no two sides isolates the leader.
  NodeSet far = NodesBesides(all, struck);
  if (strike.how == MoveStrike::kCutFromFollowers) far = NodesBesides(own.members, struck);
  if (strike.how == MoveStrike::kMute) {
    far = {other.leader};
    struck.erase(other.leader);
  }
  const bool has_sides = !struck.empty() && !far.empty();
  if (!has_sides) {
    struck = {own.leader};
    far = NodesBesides(all, struck);
  }
  parameters["groups"] = Json::array({Json(struck), Json(far)});
  if (has_sides && strike.how == MoveStrike::kMute) parameters["one-way"] = true;
  return parameters;
}

double ShareBeforeStrike(Random& random) {
  constexpr double kEvenChance = 0.25, kEarliest = 0.35, kLatest = 0.8;
  if (random.Chance(kEvenChance)) return random.Unit();
  return kEarliest + (kLatest - kEarliest) * random.Unit();
}

}  // namespace cleave
