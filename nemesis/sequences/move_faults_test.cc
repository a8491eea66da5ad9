// Tests the tour of strikes at a move, whom each hits, and how the parties of a move are chosen.
#include "nemesis/sequences/move_faults.h"

#include <gtest/gtest.h>

#include "nemesis/actions/moves.h"
#include "nemesis/choice.h"

namespace cleave {
namespace {

StoreShape ShapeForMoves() {
  return {{{"g1", {"n1", "n2", "n3"}, "n1"}, {"g2", {"n4", "n5", "n6"}, "n5"}},
          StoreShape::kDeclared};
}

std::string AimedAtMove(const MoveFault& strike, const StoreShape& shape = ShapeForMoves(),
                        const NodeSet& serving = {}) {
  Random random(1);
  const Json move = ParseJson(R"({"from":"g1","to":"g2","nodes":["n3"]})");
  const NodesAtMove nodes = {{"n1", "n2", "n3", "n4", "n5", "n6"}, serving};
  return DumpJson(AimAtMove(strike, move, shape, nodes, random));
}

TEST(MoveFaults, HitTheirParty) {
  using enum MoveFault::Party;
  using enum MoveFault::How;
  EXPECT_EQ(AimedAtMove({kSource, kKill}), R"({"nodes":["n1"]})");
  EXPECT_EQ(AimedAtMove({kDestination, kKill, true}), R"({"nodes":["n4","n5","n6"]})");
  EXPECT_EQ(AimedAtMove({kRouter, kKill}), R"({"nodes":["n3"]})");
  EXPECT_EQ(AimedAtMove({kDestination, kCutFromFollowers}), R"({"groups":[["n5"],["n4","n6"]]})");
  EXPECT_EQ(AimedAtMove({kDestination, kMute}), R"({"groups":[["n5"],["n1"]],"one-way":true})");
}

TEST(MoveFaults, LoseTheSourcesAnswersToRoutersAndSpareTheMove) {
  const MoveFault strike = {MoveFault::kRouter, MoveFault::kLoseAnswers};
  const StoreShape routed = {{{"g1", {"n1", "n2"}, "n1"}, {"g2", {"n5"}, "n5"}},
                             StoreShape::kDeclared};
  EXPECT_EQ(AimedAtMove(strike, routed, {"n3", "n4", "n6"}),
            R"({"groups":[["n1","n2"],["n4","n6"]],"one-way":true})");
  EXPECT_EQ(AimedAtMove(strike, routed, {"n3"}),
            R"({"groups":[["n1","n2"],["n3"]],"one-way":true})");
  EXPECT_EQ(AimedAtMove(strike, ShapeForMoves(), {"n1", "n2", "n3", "n5"}),
            R"({"groups":[["n1"],["n2"]],"one-way":true})");
}

TEST(MoveFaults, TreatTheSourceAndTheDestinationAlike) {
  std::map<MoveFault::Party, std::multiset<std::pair<MoveFault::How, bool>>> ways;
  for (const MoveFault& strike : MoveFaults()) {
    ways[strike.party].emplace(strike.how, strike.whole_group);
  }
  EXPECT_EQ(ways[MoveFault::kSource], ways[MoveFault::kDestination]);
}

TEST(MoveFaults, ComeInTurnWhereverTheTourBegins) {
  const MoveTour tour;
  const size_t lap = MoveFaults().size();
  const std::vector<std::string> all = tour.Names();
  for (uint64_t first = 0; first <= tour.Length(); ++first) {
    std::set<size_t> strikes;
    std::set<std::string> names;
    std::map<std::string, std::set<std::string>> sequels;
    for (uint64_t i = 0; i < tour.Length(); ++i) {
      const MoveTurn turn = tour.At(first + i);
      if (i < lap) strikes.insert(turn.strike);
      if (i < 3 * lap) names.insert({turn.Name(), turn.sequel});
      sequels[turn.Name()].insert(turn.sequel);
    }
    names.erase("");
    EXPECT_EQ(strikes.size(), lap) << first;
    EXPECT_EQ(names, std::set(all.begin(), all.end())) << first;
    for (const auto& [name, met] : sequels) {
      EXPECT_EQ(met.size(), name.starts_with("kill") ? 2U : 3U) << name;
    }
  }
}

TEST(MoveFaults, AreInTheThirdOfTheirMoment) {
  Random random(1);
  for (size_t i = 0; i < 300; ++i) {
    EXPECT_EQ(static_cast<size_t>(3 * ShareBeforeStrike(i % 3, random)), i % 3);
  }
}

TEST(MoveFaults, TheWordOfTheSequenceMayNameTheFirstTurn) {
  EXPECT_EQ(FirstTurnIn("strike-moves:18"), 18U);
  for (const char* word : {"strike-moves", "strike-moves:", "strike-moves:-1", "blackout:1"}) {
    EXPECT_EQ(FirstTurnIn(word), std::nullopt) << word;
  }
}

TEST(MoveFaults, IsolateANodeThatLeadsBothParties) {
  StoreShape shape = ShapeForMoves();
  shape.groups[1] = {"g2", {"n1", "n4", "n5"}, "n1"};
  EXPECT_EQ(AimedAtMove({MoveFault::kDestination, MoveFault::kMute}, shape),
            R"({"groups":[["n1"],["n2","n3","n4","n5","n6"]]})");
}

TEST(MoveFaults, GetTwoDifferentGroupsAndOnlyWhatIsOpen) {
  Random random(1);
  Json move = {{"from", "g2"}};
  ChooseParties(ShapeForMoves(), {"from", "to"}, "7", random, &move);
  EXPECT_EQ(DumpJson(move), R"({"from":"g2","to":"g1"})");

  const StoreShape unknown = StoreShape::OneGroup({"n1", "n2"});
  move = Json::object();
  ChooseParties(unknown, {"key"}, "7", random, &move);
  EXPECT_EQ(DumpJson(move), R"({"key":"7"})");
  EXPECT_THROW(ChooseParties(unknown, {"to"}, "7", random, &move), FaultError);
}

}  // namespace
}  // namespace cleave
