// See fault_order.h. A card that is listed twice comes twice as often.
#include "nemesis/leaders/fault_order.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/random.h"

namespace cleave {
namespace {

/// Some bugs need several usual rounds in a row, so the others come in blocks, each with one deck.
constexpr int64_t kUsualRoundsInRow = 6;
constexpr std::array kMomentsOfBlock = {FaultOrder::kBeforeCut, FaultOrder::kAfterCut,
                                        FaultOrder::kInElection, FaultOrder::kInElection};

/// The card at this place, from 0 on. The deck is shuffled again whenever it is used up.
template <typename Card>
Card DealCard(std::vector<Card> deck, uint64_t seed, const std::string& name, int64_t place) {
  Random::For(seed, Format("{} {}", name, place / std::ssize(deck))).Shuffle(deck);
  return deck[place % std::ssize(deck)];
}

/// A pause matters if the others go on without the node. A crash matters if the next majority must
/// rely on what the node remembers. The usual rounds leave the leader out, so most of these do not.
std::vector<FaultOrder> StrikesAtMoment(FaultOrder::Moment moment) {
  using enum FaultOrder::Party;
  const auto pause = [](FaultOrder::Party party) {
    return FaultOrder{.struck = {party}, .pauses = true, .left_out = party};
  };
  const auto crash = [](std::set<FaultOrder::Party> parties, FaultOrder::Party left_out) {
    return FaultOrder{.struck = std::move(parties), .left_out = left_out};
  };
  if (moment == FaultOrder::kBeforeCut) {
    return {pause(kLeader), pause(kLeader), crash({kLeader}, kCandidate),
            crash({kCandidate, kVoters}, kLeader)};
  }
  if (moment == FaultOrder::kAfterCut) {
    return {crash({}, kCandidate), crash({}, kVoters), crash({kVoters}, kCandidate),
            pause(kLeader)};
  }
  // A leader that stays up goes on in its old term. One that restarts runs in the candidate's term.
  const FaultOrder voters = crash({kVoters}, kCandidate);
  const FaultOrder both = crash({kLeader, kVoters}, kCandidate);
  return {voters, voters, both, both, both, crash({kCandidate}, kVoters), pause(kCandidate)};
}

}  // namespace

std::optional<FaultOrder> DrawFaultOrder(uint64_t seed, int64_t round) {
  constexpr int64_t kPeriod = kUsualRoundsInRow + std::ssize(kMomentsOfBlock);
  constexpr double kChanceOfAnyMajority = 0.15;
  const int64_t block = (round - 1) / kPeriod, in_block = (round - 1) % kPeriod - kUsualRoundsInRow;
  if (in_block < 0) return std::nullopt;
  const auto moment_at = [&](int64_t place) {
    return DealCard(std::vector(kMomentsOfBlock.begin(), kMomentsOfBlock.end()), seed, "moments",
                    block * std::ssize(kMomentsOfBlock) + place);
  };
  const FaultOrder::Moment moment = moment_at(in_block);
  int64_t earlier = block * std::ranges::count(kMomentsOfBlock, moment);  // rounds with it
  for (int64_t place = 0; place < in_block; ++place) earlier += moment_at(place) == moment;

  FaultOrder order =
      DealCard(StrikesAtMoment(moment), seed, Format("strikes {}", int{moment}), earlier);
  order.moment = moment;
  if (moment == FaultOrder::kInElection) {
    // A vote is the second message, or the fourth after a pre-vote.
    order.messages = DealCard<int>({1, 2, 2, 2, 2, 3, 4, 4}, seed, "messages", earlier);
  }
  Random random = Random::For(seed, Format("majority {}", round));
  if (!order.pauses && random.Chance(kChanceOfAnyMajority)) {
    order.left_out = static_cast<FaultOrder::Party>(random.Below(FaultOrder::kVoters + 1));
  }
  return order;
}

}  // namespace cleave
