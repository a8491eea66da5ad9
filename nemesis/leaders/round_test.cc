// Tests the parts of a storm of leaders that need no cluster.
#include "nemesis/leaders/round.h"

#include <gtest/gtest.h>

#include "nemesis/choice.h"
#include "nemesis/leaders/absence_length.h"
#include "nemesis/leaders/drawn_rounds.h"
#include "nemesis/leaders/leader_storm.h"
#include "nemesis/leaders/switched_links.h"

namespace cleave {
namespace {

TEST(LeaderRounds, TheFirstArePlainAndAListRepeatsTheOthersUnchanged) {
  const LeaderStormPlan all = {.seed = 7}, some = {.seed = 7, .rounds = {17, 40}};
  for (int place = 0; place < 3; ++place) {
    const LeaderRound round = DrawLeaderRound(some, 3, place);
    EXPECT_EQ(round, (LeaderRound{.number = place + 1, .seed = round.seed}));
  }
  EXPECT_EQ(DrawLeaderRound(some, 3, 3), DrawLeaderRound(all, 3, 16));
  EXPECT_EQ(DrawLeaderRound(some, 3, 4), DrawLeaderRound(all, 3, 39));
  EXPECT_EQ(DrawLeaderRound(some, 3, 5), DrawLeaderRound(all, 3, 16));
  EXPECT_NE(DrawLeaderRound({.seed = 8}, 3, 16), DrawLeaderRound(all, 3, 16));
}

TEST(LeaderRounds, LeavingOutAnIngredientChangesNoOther) {
  int tails = 0, power_losses = 0;
  for (int place = 0; place < 100; ++place) {
    LeaderRound round = DrawLeaderRound({}, 5, place);
    tails += std::exchange(round.tail, 0) > 0;
    for (CrashKind& crash : round.restarts) {
      power_losses += crash > CrashKind::kKill;
      crash = std::min(crash, CrashKind::kKill);
    }
    if (round.order) round.order->crash = std::min(round.order->crash, CrashKind::kKill);
    round.blackout = false;
    EXPECT_EQ(DrawLeaderRound({.without = {"tail", "power-loss"}}, 5, place), round);
  }
  EXPECT_GT(tails, 50);
  EXPECT_GT(power_losses, 10);
}

TEST(LeaderRounds, EachNodeCanLeadBetweenTwoAbsencesAndWithoutKillsNoServerIsStruck) {
  for (int place = 3; place < 60; ++place) {
    const LeaderRound round = DrawLeaderRound({.snapshots = true, .without = {"kill"}}, 3, place);
    EXPECT_TRUE(!round.long_absence || place % 3 == 0);
    EXPECT_EQ(round.restarts, std::vector(3, CrashKind::kNone));
    for (const AimedCrash& aim : round.aimed) EXPECT_EQ(aim.crash, CrashKind::kNone);
  }
}

TEST(LeaderRounds, AStormHasTheRareStepsAndNoneThatIsAvoided) {
  const auto steps = [](const LeaderStormPlan& plan) {
    std::set<std::string> seen;
    for (int place = 0; place < 200; ++place) {
      const LeaderRound round = DrawLeaderRound(plan, 3, place);
      if (round.tail == 1) seen.insert("lone tail");
      if (round.silence) seen.insert("silence");
      if (round.follower_reads) seen.insert("reads");
      if (round.blackout) seen.insert("blackout");
      if (round.late_answers != LeaderRound::kNever) seen.insert("late");
    }
    return seen;
  };
  EXPECT_EQ(steps({.seed = 7}).size(), 5U);
  EXPECT_EQ(steps({.without = {"pause", "power-loss", "tail"}}),
            (std::set<std::string>{"silence", "reads"}));
}

TEST(LeaderRounds, AStormOfSnapshotsOutgrowsTailsBetweenItsAbsences) {
  std::string course;
  for (int place = 0, tail = 0; place < 19; ++place) {
    const LeaderRound round = DrawLeaderRound({.snapshots = true}, 3, place);
    EXPECT_EQ(std::exchange(tail, round.tail) > 0, round.outgrows_tail);
    course += round.long_absence ? 'A' : round.outgrows_tail ? 't' : '.';
  }
  EXPECT_EQ(course, "...A..A..AAAA..tttA");
}

TEST(LeaderRounds, RivalsMeetOnlyEqualLogs) {
  int rounds = 0;
  for (int place = 0; place < 1000; ++place) {
    LeaderRound round = DrawLeaderRound({}, 3, place);
    EXPECT_EQ(DrawLeaderRound({.without = {"tail"}}, 3, place).rivals, round.rivals);
    if (!std::exchange(round.rivals, false)) continue;
    ++rounds;
    EXPECT_TRUE(round.returns && round.tail == 0 && !round.bare_majority);
    EXPECT_EQ(DrawLeaderRound({.without = {"rivals"}}, 3, place), round);
  }
  EXPECT_GT(rounds, 5);
}

TEST(LeaderRounds, DrawnOrdersChangeNoOtherRound) {
  for (uint64_t seed = 0; seed < 20; ++seed) {
    for (int place = 0; place < 60; ++place) {
      const LeaderRound usual = DrawLeaderRound({.seed = seed, .without = {"order"}}, 3, place);
      const LeaderRound round = DrawLeaderRound({.seed = seed}, 3, place);
      EXPECT_FALSE(usual.order);
      EXPECT_EQ(round.order.has_value(), place % 10 >= 6);
      EXPECT_TRUE(round.order || round == usual);
    }
  }
}

std::vector<FaultOrder> OrdersOfStorm(const LeaderStormPlan& plan, int rounds) {
  std::vector<FaultOrder> orders;
  for (int place = 0; place < rounds; ++place) {
    if (const auto order = DrawLeaderRound(plan, 3, place).order) orders.push_back(*order);
  }
  return orders;
}

TEST(LeaderRounds, FortyRoundsStrikeEachPartyInAnElectionAndPauseALeaderBeforeItsCut) {
  using enum FaultOrder::Party;
  for (uint64_t seed = 0; seed < 100; ++seed) {
    std::set<FaultOrder::Party> in_election;
    std::set<int> messages;
    int early_pauses = 0;
    for (const FaultOrder& order : OrdersOfStorm({.seed = seed}, 40)) {
      early_pauses += order.moment == FaultOrder::kBeforeCut && order.pauses &&
                      order.struck == std::set{kLeader} && order.left_out == kLeader;
      if (order.moment != FaultOrder::kInElection) continue;
      in_election.insert(order.struck.begin(), order.struck.end());
      messages.insert(order.messages);
    }
    EXPECT_EQ(early_pauses, 2);
    EXPECT_EQ(in_election, (std::set{kLeader, kCandidate, kVoters}));
    EXPECT_EQ(messages, (std::set{1, 2, 3, 4}));
  }
}

TEST(LeaderRounds, AnyMajorityMayFollowAnyMomentAndNoAvoidedFaultComes) {
  std::set<std::pair<int, int>> seen;
  for (const FaultOrder& order : OrdersOfStorm({.without = {"kill", "pause"}}, 2000)) {
    seen.emplace(order.moment, order.left_out);
    EXPECT_TRUE(!order.pauses && order.crash == CrashKind::kNone);
  }
  EXPECT_EQ(seen.size(), 9U);
}

TEST(LeaderRounds, SomeAbsencesEndWithTheirFirstCrashUnlessKillsAreAvoided) {
  const auto course = [](std::set<std::string> without) {
    const LeaderStormPlan plan = {.snapshots = true, .without = std::move(without)};
    std::string text;
    for (int place = 0; place < 22; ++place) {
      const LeaderRound round = DrawLeaderRound(plan, 3, place);
      text += round.CutsAtCrash()   ? 'c'
              : round.long_absence  ? 'A'
              : round.outgrows_tail ? 't'
                                    : '.';
    }
    return text;
  };
  EXPECT_EQ(course({}), "...A..A..cccA..tttcccA");
  EXPECT_EQ(course({"kill"}), "...A..A..A..A..tttA..A");
}

/// The parameters of a storm with another seed, which hold 200 rounds of `plan`.
Json RecordOfRounds(const LeaderStormPlan& plan) {
  DrawnRounds drawn;
  for (int place = 3; place < 200; ++place) drawn[{place + 1, 3}] = DrawLeaderRound(plan, 3, place);
  return {{"seed", plan.seed + 1},
          {"without", plan.without},
          {"drawn", ParseJson(DumpJson(ToJson(drawn)))}};
}

TEST(LeaderRounds, ARecordedOneIsPlayedWhateverTheSeedWouldDrawNow) {
  std::vector<std::set<std::string>> left_out = {{}, {"crash-point", "power-loss"}};
  for (const char* ingredient : kStormIngredients) left_out.push_back({ingredient});
  for (const bool snapshots : {false, true}) {
    for (const std::set<std::string>& without : left_out) {
      const LeaderStormPlan plan = {.seed = 7, .snapshots = snapshots, .without = without};
      const LeaderStormPlan replay = ReadLeaderStorm(RecordOfRounds(plan));
      for (int place = 3; place < 200; ++place) {
        ASSERT_EQ(DrawLeaderRound(replay, 3, place), DrawLeaderRound(plan, 3, place)) << place;
      }
    }
  }
}

TEST(LeaderRounds, ARecordedOneLosesTheIngredientsThatAReplayLeavesOut) {
  const LeaderStormPlan all = {.seed = 7};
  LeaderStormPlan replay = ReadLeaderStorm(RecordOfRounds(all)), fresh = all;
  for (const std::string ingredient : kStormIngredients) {
    if (ingredient == "order") continue;  // The seed would draw a usual round in its place.
    replay.without = fresh.without = {ingredient};
    for (int place = 3; place < 200; ++place) {
      ASSERT_EQ(DrawLeaderRound(replay, 3, place), DrawLeaderRound(fresh, 3, place))
          << ingredient << " " << place;
    }
  }
}

TEST(LeaderRounds, AShrunkStormHoldsOnlyItsRoundsAndDrawsForOtherSizes) {
  Json parameters = RecordOfRounds({.seed = 7});
  KeepOnlyRounds({17, 40}, &parameters);
  const LeaderStormPlan shrunk = ReadLeaderStorm(parameters);
  EXPECT_EQ(shrunk.drawn.size(), 2U);
  EXPECT_EQ(DrawLeaderRound(shrunk, 3, 4), DrawLeaderRound({.seed = 7}, 3, 39));
  EXPECT_EQ(DrawLeaderRound(shrunk, 5, 5), DrawLeaderRound({.seed = 8}, 5, 16));
}

TEST(LeaderRounds, AWrongRecordIsRefused) {
  const auto read = [](const std::string& member) {
    return ReadLeaderStorm(
        ParseJson(R"({"drawn": [{"round": 4, "members": 3, "seed": 1, )" + member + "}]}"));
  };
  EXPECT_EQ(DrawLeaderRound(read(R"("tail": 2)"), 3, 3).tail, 2);
  for (const char* member :
       {R"("tial": 2)", R"("tail": -1)", R"("slow": 1)", R"("restarts": ["kill"])",
        R"("aimed": [1, 2, 3])", R"("late-answers": "soon")", R"("order": {})"}) {
    EXPECT_THROW(read(member), FaultError) << member;
  }
}

TEST(LeaderRounds, WrongParametersAreRefused) {
  for (const char* text : {R"({"rounds": 5})", R"({"rounds": [0]})", R"({"without": ["kil"]})",
                           R"({"blackouts": 1})"}) {
    EXPECT_THROW(ReadLeaderStorm(ParseJson(text)), FaultError) << text;
  }
}

/// The writes of each absence, if the disks show a snapshot at every multiple of `threshold`.
std::vector<int> AbsencesAtThreshold(int threshold, int count) {
  AbsenceLength length(true, false);
  std::vector<int> absences;
  for (int log = 0; std::ssize(absences) < count; log += absences.back()) {
    int written = 0;
    const auto shown = [&] { return (log + written) / threshold > log / threshold; };
    while (!length.Suffices(written, shown())) written += 10;
    length.Learn(written, shown(), false);
    absences.push_back(written);
  }
  return absences;
}

TEST(AbsenceLength, ItIsJustLongEnoughForASnapshot) {
  for (int threshold = 50; threshold <= AbsenceLength::kLongest; threshold += 350) {
    const int enough = std::max(threshold, AbsenceLength::kShortest);
    EXPECT_EQ(AbsencesAtThreshold(threshold, 4), std::vector(4, enough));
  }
}

TEST(AbsenceLength, AStoreWithoutSnapshotsCostsOneLongAbsence) {
  EXPECT_EQ(AbsencesAtThreshold(1'000'000, 3), (std::vector{19'200, 300, 300}));
}

TEST(AbsenceLength, ItDoublesOnlyUntilTheMarkerHasShownOnce) {
  AbsenceLength length(true, true);
  length.Learn(300, false, false);
  length.Learn(600, true, false);
  length.Learn(600, false, false);
  EXPECT_FALSE(length.Suffices(599, false));
  EXPECT_TRUE(length.Suffices(600, false));
}

TEST(KnownMajorities, NoneMustServeUntilTheStoreHasDoneWithoutEachNode) {
  KnownMajorities known({0, 1, 2});
  known.Note({0, 1}, Served::kAllKeys);
  known.Note({0, 2}, Served::kAllKeys);
  EXPECT_FALSE(known.MustServe({0, 1}));
  EXPECT_EQ(known.Choose({0, 1, 2}, true), (NodeGroup{1, 2}));
  known.Note({1, 2}, Served::kAllKeys);
  EXPECT_TRUE(known.MustServe({0, 1}));
}

TEST(KnownMajorities, OneThatHasNeverServedMayLackAVote) {
  KnownMajorities known({0, 1, 2, 3, 4});
  for (const NodeGroup& group : {NodeGroup{0, 1, 3}, {1, 2, 4}, {0, 2, 3}}) {
    known.Note(group, Served::kAllKeys);
  }
  EXPECT_TRUE(known.MustServe({1, 2, 4}));
  EXPECT_FALSE(known.MustServe({2, 3, 4}));
}

TEST(KnownMajorities, OneThatFailsTwiceIsPassedOverUnlessItHasServed) {
  KnownMajorities known({0, 1, 2});
  known.Note({0, 1}, Served::kAllKeys);
  for (int attempt = 0; attempt < 2; ++attempt) {
    EXPECT_EQ(known.Choose({1, 2, 0}, false), (NodeGroup{1, 2}));
    known.Note({1, 2}, Served::kNothing);
    known.Note({0, 1}, Served::kNothing);
  }
  EXPECT_EQ(known.Choose({1, 2, 0}, false), (NodeGroup{0, 1}));
}

TEST(KnownMajorities, OneThatHasServedOnlySomeKeysIsStillPlayedButNeverBlamed) {
  KnownMajorities known({0, 1, 2});
  for (const NodeGroup& group : {NodeGroup{0, 1}, {1, 2}, {0, 2}, {0, 1}}) {
    known.Note(group, Served::kSomeKeys);
  }
  EXPECT_FALSE(known.MustServe({0, 1}));
  EXPECT_TRUE(known.LacksKeys({0, 1}));
  EXPECT_FALSE(known.LacksKeys({1, 2}));
  EXPECT_EQ(known.Choose({0, 1, 2}, false), (NodeGroup{0, 1}));
}

TEST(SwitchedLinks, OtherGroupsStayConnectedUntilTheAbsentNodesAreCutOff) {
  SwitchedLinks links;
  links.SetOutsiders({3, 4});
  links.Connect({0, 1});
  links.SetDelay(std::chrono::nanoseconds(5));
  EXPECT_TRUE(links.Admit({2, 3}, 10, 1, 1));
  EXPECT_TRUE(links.CutOffAbsent());
  EXPECT_FALSE(links.CutOffAbsent());
  EXPECT_FALSE(links.Admit({2, 3}, 10, 1, 1));
  EXPECT_TRUE(links.Admit({3, 4}, 10, 1, 1));
  EXPECT_TRUE(links.Admit({3, 0}, 10, 1, 1));
}

TEST(SwitchedLinks, TheAnswerToTheLastMessageClosesThemWhateverElseIsSent) {
  constexpr int64_t kLater = INT64_MAX / 2;
  for (int messages = 1; messages <= 4; ++messages) {
    SwitchedLinks links;
    links.Connect({0, 1, 2});
    links.CloseAfter(messages);
    const auto passes = [&](int number, int voter) {
      return links.Admit(number % 2 == 1 ? Link(2, voter) : Link(voter, 2), 50, kLater, kLater);
    };
    EXPECT_TRUE(links.Admit({1, 2}, 50, 1, kLater));  // It was held before.
    for (int number = 1; number <= messages; ++number) {
      EXPECT_TRUE(links.Admit({0, 2}, 1, kLater, kLater));
      for (const int voter : {0, 0, 1}) EXPECT_TRUE(passes(number, voter));
    }
    EXPECT_EQ(links.Interrupted(), std::nullopt);
    EXPECT_FALSE(passes(messages + 1, 0));
    EXPECT_FALSE(passes(messages, 1));
    EXPECT_EQ(links.Interrupted(), 2);
    links.Connect({0, 2});
    EXPECT_TRUE(passes(messages + 1, 0));
  }
}

TEST(SwitchedLinks, AReleaseDeliversOnlyTheOldMessagesOfOneLink) {
  SwitchedLinks links;
  links.Release({1, 0}, std::chrono::steady_clock::time_point(std::chrono::nanoseconds(5)));
  EXPECT_TRUE(links.Admit({1, 0}, 10, 4, 9));
  EXPECT_FALSE(links.Admit({1, 0}, 10, 5, 9));
  EXPECT_FALSE(links.Admit({0, 1}, 10, 4, 9));
  links.Connect({});
  EXPECT_FALSE(links.Admit({1, 0}, 10, 4, 9));
}

TEST(SwitchedLinks, OnlyOpenLinksPassAndOnlyWhatWasHeldIsDropped) {
  SwitchedLinks links;
  links.Connect({0, 1}, {{2, 0}});
  links.SetDelay(std::chrono::nanoseconds(5));
  EXPECT_FALSE(links.Admit({0, 1}, 10, 1, 5));
  EXPECT_TRUE(links.Admit({0, 1}, 10, 1, 6));
  EXPECT_TRUE(links.Admit({2, 0}, 30, 1, 6));
  EXPECT_FALSE(links.Admit({0, 2}, 90, 1, 6));
  EXPECT_TRUE(links.Holds({0, 2}));
  EXPECT_FALSE(links.Holds({0, 1}));
  EXPECT_EQ(links.TakeLoudest(), 2);
  links.DropHeld({2});
  EXPECT_TRUE(links.Drops({0, 2}, 1));
  EXPECT_FALSE(links.Drops({0, 1}, 1));
  EXPECT_FALSE(links.Drops({0, 2}, INT64_MAX));
}

}  // namespace
}  // namespace cleave
