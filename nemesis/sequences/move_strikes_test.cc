// Tests whom a strike at a move hits, and how the parties of a move are chosen.
#include "nemesis/sequences/move_strikes.h"

#include <gtest/gtest.h>

#include "nemesis/actions/moves.h"
#include "nemesis/choice.h"

namespace cleave {
namespace {

StoreShape ShapeForMoves() {
  return {{{"g1", {"n1", "n2", "n3"}, "n1"}, {"g2", {"n4", "n5", "n6"}, "n5"}},
          StoreShape::kDeclared};
}

std::string AimedAtMove(const MoveStrike& strike, const StoreShape& shape = ShapeForMoves()) {
  Random random(1);
  const Json move = ParseJson(R"({"from":"g1","to":"g2","nodes":["n3"]})");
  return DumpJson(AimAtMove(strike, move, shape, {"n1", "n2", "n3", "n4", "n5", "n6"}, random));
}

TEST(MoveStrikes, HitTheirParty) {
  using enum MoveStrike::Party;
  using enum MoveStrike::How;
  EXPECT_EQ(AimedAtMove({kSource, kKill}), R"({"nodes":["n1"]})");
  EXPECT_EQ(AimedAtMove({kDestination, kKill, true}), R"({"nodes":["n4","n5","n6"]})");
  EXPECT_EQ(AimedAtMove({kRouter, kKill}), R"({"nodes":["n3"]})");
  EXPECT_EQ(AimedAtMove({kDestination, kCutFromFollowers}), R"({"groups":[["n5"],["n4","n6"]]})");
  EXPECT_EQ(AimedAtMove({kDestination, kMute}), R"({"groups":[["n5"],["n1"]],"one-way":true})");
}

TEST(MoveStrikes, IsolateANodeThatLeadsBothParties) {
  StoreShape shape = ShapeForMoves();
  shape.groups[1] = {"g2", {"n1", "n4", "n5"}, "n1"};
  EXPECT_EQ(AimedAtMove({MoveStrike::kDestination, MoveStrike::kMute}, shape),
            R"({"groups":[["n1"],["n2","n3","n4","n5","n6"]]})");
}

TEST(MoveStrikes, GetTwoDifferentGroupsAndOnlyWhatIsOpen) {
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
