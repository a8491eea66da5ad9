// The steps are in the order in which nemesis/leaders/script.cc plays them.
#include "harness/commands/shrink/round_words.h"

#include <algorithm>
#include <array>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/verdict_words.h"
#include "harness/record/summary_record.h"
#include "nemesis/leaders/leader_storm.h"

namespace cleave {
namespace {

using RoundSentences = std::vector<std::string>;

void TellAbsence(const LeaderRound& round, RoundSentences* words) {
  if (round.long_absence) words->emplace_back("The node that is cut off misses many writes.");
  const auto strikes = [](const AimedCrash& aim) { return aim.crash != CrashKind::kNone; };
  if (std::ranges::any_of(round.aimed, strikes))
    words->emplace_back("Meanwhile, crashes or disk errors strike at system calls.");
  if (round.CutsAtCrash()) {
    words->emplace_back(
        "The first crash ends the round, and its node forms the next majority with those that are "
        "cut off. Without a crash, the round goes on.");
  }
  if (!round.returns) {
    words->emplace_back("The node that is cut off stays away.");
    return;
  }
  words->push_back(Format("The node that is cut off {}", round.drops_at_return
                                                             ? "returns without its held messages."
                                                             : "returns."));
}

/// The end of a round whose order is drawn: see nemesis/leaders/reordered.cc.
void TellDrawnOrder(const FaultOrder& order, int tail, RoundSentences* words) {
  constexpr std::array kParties = {"the old leader", "the candidate", "its voters"};
  const auto name = [&kParties](FaultOrder::Party party, bool after_candidate) -> std::string {
    return party == FaultOrder::kVoters && !after_candidate ? "the candidate's voters"
                                                            : kParties.at(party);
  };
  std::vector<std::string> struck;
  struck.reserve(order.struck.size());
  for (const FaultOrder::Party party : order.struck)
    struck.push_back(name(party, order.struck.contains(FaultOrder::kCandidate)));
  const bool before = order.moment == FaultOrder::kBeforeCut;
  words->emplace_back("The leader commits some writes.");
  if (tail > 0 && !(before && order.pauses)) {
    words->push_back(before ? Format("It gets {} more.", Grouped(tail))
                            : Format("It is cut off, and gets {} that it cannot commit.",
                                     CountOf(tail, "write")));
  } else if (!before) {
    words->emplace_back("It is cut off.");
  }
  if (order.moment == FaultOrder::kInElection) {
    words->push_back(Format("An election begins, and its links close after {}.",
                            CountOf(order.messages, "message")));
  }
  if (!struck.empty() && (order.pauses || order.crash != CrashKind::kNone)) {
    const std::string fault = order.pauses                      ? "A pause"
                              : order.crash == CrashKind::kKill ? "A kill"
                                                                : "A power loss";
    words->push_back(Format("{} strikes {}.", fault, JoinWithAnd(struck)));
  }
  if (before) words->emplace_back("Only then do the links close.");
  words->push_back(Format("The next majority does without {}.", name(order.left_out, false)));
}

void TellLeader(const LeaderRound& round, RoundSentences* words) {
  words->push_back(
      Format("The leader commits some writes{}{}",
             round.bare_majority && round.returns ? ", the last only on a bare majority" : "",
             round.slow ? ", over slow links." : "."));
  if (round.late_answers != LeaderRound::kNever)
    words->emplace_back("It is paused while answers to it are in flight.");
  words->push_back(round.tail == 0 ? "It is cut off."
                                   : Format("It is cut off, and gets {} that it cannot commit.",
                                            CountOf(round.tail, "write")));
  if (round.one_way) words->emplace_back("One follower hears it, but cannot answer.");
  if (round.blackout) words->emplace_back("The nodes with the last write lose power.");
  if (round.rivals) words->emplace_back("Two candidates reach it, but not each other.");
}

void TellElection(const LeaderRound& round, RoundSentences* words) {
  const size_t kills = std::ranges::count(round.restarts, CrashKind::kKill);
  const size_t losses = std::ranges::count(round.restarts, CrashKind::kPowerLoss) +
                        std::ranges::count(round.restarts, CrashKind::kTornPowerLoss);
  if (kills > 0) words->push_back(Format("A kill restarts {}.", CountOf(kills, "node")));
  if (losses > 0) words->push_back(Format("A power loss restarts {}.", CountOf(losses, "node")));
  if (round.silence) words->emplace_back("All links stay closed for two more timeouts.");
  if (round.false_start) words->emplace_back("A candidate is heard, but gets no answer.");
  // After a false start, the old leader is in the next majority, and so must be awake.
  if (round.pauses && !round.false_start) words->emplace_back("The old leader is paused.");
  words->emplace_back("A bare majority elects the next leader.");
  if (round.late_answers != LeaderRound::kNever)
    words->emplace_back("The old leader wakes up, and gets its answers.");
}

}  // namespace

std::string LeaderStormInWords(const Json& value) {
  const LeaderStormPlan plan = ReadLeaderStorm(value);
  std::string text = plan.snapshots ? "storm of snapshots" : "storm of leaders";
  if (!plan.without.empty())
    text += Format(" without {}", JoinWithAnd({plan.without.begin(), plan.without.end()}));
  if (plan.rounds.empty()) return text;
  return Format("{}, which changes the leader once for each node, and then repeats {}", text,
                CountOf(plan.rounds.size(), "round"));
}

std::vector<std::string> RoundsInWords(const Json& value, int members) {
  const LeaderStormPlan plan = ReadLeaderStorm(value);
  std::vector<std::string> lines;
  for (int64_t place = 0; place < std::ssize(plan.rounds); ++place) {
    const LeaderRound round = DrawLeaderRound(plan, members, members + place);
    RoundSentences words;
    TellAbsence(round, &words);
    if (round.order) {
      TellDrawnOrder(*round.order, round.tail, &words);
    } else {
      TellLeader(round, &words);
      TellElection(round, &words);
    }
    lines.push_back(Format("in round {}: {}", round.number, Join(words, " ")));
  }
  return lines;
}

}  // namespace cleave
