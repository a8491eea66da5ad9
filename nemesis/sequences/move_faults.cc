// See move_faults.h.
#include "nemesis/sequences/move_faults.h"

#include <re2/re2.h>

#include <algorithm>
#include <numeric>

#include "harness/base/check.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"

namespace cleave {
namespace {

constexpr const char* kMomentsOfMove[] = {"early", "midway", "late"};
constexpr const char* kSequelsOfStrike[] = {"", kMoveBack, kRestartOfParties};
constexpr size_t kMomentCount = std::size(kMomentsOfMove);
constexpr size_t kSequelCount = std::size(kSequelsOfStrike);

/// The source takes writes only until the move has begun, so no answer is left to lose later on.
size_t MomentsOf(const MoveFault& strike) {
  return strike.how == MoveFault::kLoseAnswers ? 1 : kMomentCount;
}

/// The sequence's own step stands only for a single node.
const char* ShapeOfStrike(const MoveFault& strike) {
  if (strike.how == MoveFault::kMute || strike.how == MoveFault::kLoseAnswers) {
    return "leader-one-way";
  }
  if (!strike.whole_group) return "one";
  return strike.how == MoveFault::kKill ? "all" : "halves";
}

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

/// The move must go on, so this spares the node that took the call if there is another router. Of
/// the parties' own members it takes only one, which leaves the source its majority.
NodeSet RoutersOfWrites(const Json& move, const ReplicaGroup& from, const ReplicaGroup& to,
                        const NodeSet& serving, Random& random) {
  const NodeSet outside = NodesBesides(NodesBesides(serving, from.members), to.members);
  NodeSet routers = outside.empty() ? NodesBesides(serving, {from.leader, to.leader}) : outside;
  for (const Json& node : ListAt(move, "nodes")) {
    if (routers.size() > 1) routers.erase(node.get<std::string>());
  }
  return !outside.empty() || routers.empty() ? routers : NodeSet{AnyNodeAmong(routers, random)};
}

}  // namespace

const std::vector<MoveFault>& MoveFaults() {
  using enum MoveFault::Party;
  using enum MoveFault::How;
  // Like strikes lie apart, because a run plays only a stretch of the list.
  static const std::vector<MoveFault> strikes = {{kSource, kKill},
                                                 {kDestination, kMute, true},
                                                 {kSource, kCutFromFollowers},
                                                 {kDestination, kIsolate},
                                                 {kRouter, kLoseAnswers},
                                                 {kSource, kIsolate, true},
                                                 {kDestination, kKill, true},
                                                 {kSource, kMute},
                                                 {kRouter, kKill},
                                                 {kDestination, kCutFromFollowers},
                                                 {kSource, kMute, true},
                                                 {kDestination, kKill},
                                                 {kSource, kIsolate},
                                                 {kDestination, kIsolate, true},
                                                 {kRouter, kIsolate},
                                                 {kSource, kKill, true},
                                                 {kDestination, kMute}};
  return strikes;
}

std::string MoveTurn::Name() const {
  constexpr const char* kVerbs[] = {"kill", "isolate", "cut", "mute"};
  constexpr const char* kParties[] = {"source", "destination", "router"};
  const MoveFault& own = MoveFaults().at(strike);
  if (own.how == MoveFault::kLoseAnswers) return "lose answers to routers";
  std::vector<std::string> words = {kVerbs[own.how], kParties[own.party]};
  if (own.party != MoveFault::kRouter) words.emplace_back(own.whole_group ? "group" : "leader");
  if (own.how == MoveFault::kCutFromFollowers) words.emplace_back("from followers");
  words.emplace_back(kMomentsOfMove[moment]);
  return Join(words, " ");
}

MoveTour::MoveTour() : strikes_(MoveFaults().size()) {
  std::iota(strikes_.begin(), strikes_.end(), 0);
}

MoveTour::MoveTour(const SequenceLimits& limits) : MoveTour() {
  const auto sequence = std::ranges::find(FaultSequences(), kMovesSequence, &FaultSequence::name);
  std::set<std::string> faults;
  for (const auto& choice : FaultsFor(*sequence, limits)) {
    faults.insert(choice.second.begin(), choice.second.end());
  }
  const auto is_allowed = [&](const MoveFault& strike) {
    return faults.contains(strike.fault()) &&
           !IsAvoided(AvoidedOnAnyNode(limits), strike.fault(), ShapeOfStrike(strike));
  };
  std::erase_if(strikes_, [&](size_t strike) { return !is_allowed(MoveFaults()[strike]); });
  restarts_ = faults.contains("partition") &&
              is_allowed({MoveFault::kSource, MoveFault::kKill, /*whole_group=*/true});
}

MoveTurn MoveTour::At(uint64_t number) const {
  CHECK(!strikes_.empty()) << "no strike at a move is allowed";
  const uint64_t place = number % strikes_.size(), lap = number % Length() / strikes_.size();
  const MoveFault& strike = MoveFaults()[strikes_[place]];
  // Neighbours differ in both, so that a short run has all moments and all sequels.
  MoveTurn turn = {
      strikes_[place], (place + lap) % MomentsOf(strike),
      kSequelsOfStrike[(place + place / kMomentCount + lap + lap / kMomentCount) % kSequelCount]};
  // Only a cut can keep the move waiting while the servers are killed.
  if (turn.sequel == kRestartOfParties && (!restarts_ || strike.how == MoveFault::kKill)) {
    turn.sequel.clear();
  }
  return turn;
}

uint64_t MoveTour::Length() const { return strikes_.size() * kMomentCount * kSequelCount; }

std::vector<std::string> MoveTour::Names() const {
  std::vector<std::string> names;
  for (const size_t strike : strikes_) {
    for (size_t moment = 0; moment < MomentsOf(MoveFaults()[strike]); ++moment) {
      names.push_back(MoveTurn{strike, moment, ""}.Name());
    }
  }
  names.emplace_back(kMoveBack);
  if (restarts_) names.emplace_back(kRestartOfParties);
  return names;
}

std::optional<uint64_t> FirstTurnIn(const std::string& word) {
  static const RE2 kWithTurn(std::string(kMovesSequence) + ":([0-9]{1,9})");
  uint64_t turn = 0;
  if (!RE2::FullMatch(word, kWithTurn, &turn)) return std::nullopt;
  return turn;
}

Json AimAtMove(const MoveFault& strike, const Json& move, const StoreShape& shape,
               const NodesAtMove& nodes, Random& random) {
  const NodeSet& all = nodes.all;
  ReplicaGroup own = PartyOfMove(shape, TextAt(move, "from"), TextAt(move, "to"), random);
  ReplicaGroup other = PartyOfMove(shape, TextAt(move, "to"), own.name, random);
  if (strike.party == MoveFault::kDestination) std::swap(own, other);

  NodeSet struck = strike.whole_group ? own.members : NodeSet{own.leader};
  if (strike.party == MoveFault::kRouter && strike.how != MoveFault::kLoseAnswers) {
    struck = {RouterOfMove(move, NodesBesides(all, {own.leader, other.leader}), all, random)};
  }
  Json parameters = Json::object();
  if (strike.how == MoveFault::kKill) {
    parameters["nodes"] = struck;
    return parameters;
  }

  // Groups may share nodes, and even their leader. A cut that has no two sides isolates the leader.
  NodeSet far = NodesBesides(all, struck);
  if (strike.how == MoveFault::kCutFromFollowers) far = NodesBesides(own.members, struck);
  if (strike.how == MoveFault::kMute) {
    far = {other.leader};
    struck.erase(other.leader);
  }
  if (strike.how == MoveFault::kLoseAnswers) {
    far = RoutersOfWrites(move, own, other, nodes.serving, random);
    // Any member may answer, but one that is a router itself must still hear its peers.
    if (own.Among(far) + other.Among(far) == 0) struck = own.members;
  }
  const bool has_sides = !struck.empty() && !far.empty();
  if (!has_sides) {
    struck = {own.leader};
    far = NodesBesides(all, struck);
  }
  parameters["groups"] = Json::array({Json(struck), Json(far)});
  const bool one_way = strike.how == MoveFault::kMute || strike.how == MoveFault::kLoseAnswers;
  if (has_sides && one_way) parameters["one-way"] = true;
  return parameters;
}

Json AimSequel(const std::string& sequel, const Json& move, const StoreShape& shape,
               Random& random) {
  Json parameters = Json::object();
  if (sequel == kMoveBack) {
    if (move.contains("to")) parameters["from"] = move.at("to");
    if (move.contains("from")) parameters["to"] = move.at("from");
    if (move.contains("key")) parameters["key"] = move.at("key");
    return parameters;
  }
  ReplicaGroup from = PartyOfMove(shape, TextAt(move, "from"), TextAt(move, "to"), random);
  from.members.merge(PartyOfMove(shape, TextAt(move, "to"), from.name, random).members);
  parameters["nodes"] = from.members;
  return parameters;
}

double ShareBeforeStrike(size_t moment, Random& random) {
  return (static_cast<double>(moment) + random.Unit()) / static_cast<double>(kMomentCount);
}

void AddSequel(ScheduledFault hold, bool moved, std::deque<ScheduledFault>* steps) {
  using enum ScheduledFault::AtMove::Role;
  const bool goes_back = hold.move.turn == kMoveBack;
  const ScheduledFault stop = StopStep(hold.move.action);
  ScheduledFault sequel = StartStep(goes_back ? hold.move.action : "kill");
  sequel.move = {.role = kSequel, .turn = hold.move.turn};
  ScheduledFault again = WaitStep(Cue::kBeats, hold.after.value().beats);
  if (goes_back && moved) {
    // The strike still holds messages of the first move, which then meet the second.
    steps->insert(steps->begin(), {stop, sequel, again});
  } else if (goes_back) {
    steps->insert(std::ranges::find(*steps, stop.f, &ScheduledFault::f) + 1, {sequel, stop});
  } else if (!moved && std::exchange(hold.move.role, kHoldAgain) == kHold) {
    // The clients write on for as long again, so that the groups take snapshots of half a move.
    again.move = std::move(hold.move);
    steps->push_front(std::move(again));
  } else if (!moved) {
    // The next step heals the network, which must be whole before servers start.
    steps->insert(steps->begin() + 1, StopStep("kill"));
    steps->insert(steps->begin(), {sequel, WaitStep(Cue::kBeats, 0.3)});
  }
}

}  // namespace cleave
