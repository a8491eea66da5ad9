// See rounds.h.
#include "nemesis/storm/rounds.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "harness/history/store_shape.h"

namespace cleave {
namespace {

constexpr int64_t kFirstTimeout = 100'000'000, kShortestTimeout = 30'000'000,
                  kLongestTimeout = 3'000'000'000;
constexpr size_t kSilencesKept = 12, kSilencesNeeded = 3;

double LogUniform(Random& random, double low, double high) {
  return low * std::pow(high / low, random.Unit());
}

}  // namespace

StormRounds::StormRounds(const StormPlan& plan, std::function<void(const StormRound&)> begins)
    : plan_(plan),
      begins_(std::move(begins)),
      opened_(plan.nodes * plan.nodes),
      bytes_(plan.nodes) {
  round_.open.assign(opened_.size(), true);
}

/// Most silences are cut short by an election that had begun before, so a high one is typical.
int64_t StormRounds::Timeout() const {
  if (plan_.timeout > 0) return plan_.timeout;
  if (silences_.empty()) {
    return std::clamp(plan_.expected_timeout, kFirstTimeout, kLongestTimeout);
  }
  std::vector<int64_t> sorted(silences_.begin(), silences_.end());
  std::ranges::sort(sorted);
  return std::clamp(sorted[sorted.size() * 3 / 4], kShortestTimeout, kLongestTimeout);
}

int64_t StormRounds::Advance(int64_t now) {
  // The first round is calm, and shows who leads.
  if (ends_ == 0) {
    ends_ = now + 2 * (plan_.timeout > 0 ? plan_.timeout : kFirstTimeout);
    round_.began = heard_ = now;
  }
  if (now >= ends_) NextRound(now);
  return ends_;
}

StormRound::Kind StormRounds::NextKind(Random& random) const {
  using enum StormRound::Kind;
  const uint64_t lot = random.Below(20);
  const bool flood = random.Chance(2.0 / 3);
  // Without calm rounds, a node that is far behind never catches up, and stops mattering.
  if (plan_.chase) return round_.number % 5 == 0 ? kCalm : kMajority;
  // After a longer silence, the former leader has voted for itself.
  if (round_.kind == kSilence && ends_ - round_.began < Timeout() * 8 / 5) return kRivals;
  // What has piled up then arrives all at once.
  if (round_.kind == kSilence && flood) return kCalm;
  return lot < 12 ? kMajority : lot < 13 ? kHub : lot < 15 ? kCalm : lot < 18 ? kSilence : kRandom;
}

void StormRounds::OpenLinks(Random& random) {
  const int nodes = plan_.nodes, majority = MajorityOf(nodes);
  std::vector<int> rank(nodes);
  std::iota(rank.begin(), rank.end(), 0);
  random.Shuffle(rank);
  if (random.Chance(2.0 / 3) || plan_.chase) {  // The last is in no majority.
    std::swap(rank[round_.loudest], *std::ranges::max_element(rank));
  }
  const bool rivals = round_.kind == StormRound::kRivals;
  if (rivals) std::swap(rank[round_.loudest], *std::ranges::min_element(rank));
  // An even number of nodes also falls into halves, of which neither may decide anything.
  const int side = nodes % 2 == 0 && random.Chance(0.3) ? nodes / 2 : majority;
  int reached = 1;
  for (int from = 0; from < nodes; ++from) {
    for (int to = 0; to < nodes; ++to) {
      bool open = round_.kind == StormRound::kCalm;
      if (round_.kind == StormRound::kMajority) open = (rank[from] < side) == (rank[to] < side);
      if (round_.kind == StormRound::kHub || rivals) open = rank[from] == 0 || rank[to] == 0;
      if (round_.kind == StormRound::kRandom) open = random.Chance(0.6);
      const int link = from * nodes + to;
      if (open && !round_.open[link]) opened_[link] = round_.began;
      round_.open[link] = open;
      reached += open && from == round_.loudest && to != from;
    }
  }
  round_.cut_off = reached < majority;
}

void StormRounds::SetEnd(Random& random, int64_t now) {
  constexpr double kTimeoutsOfRound = 4;
  most_messages_ = static_cast<int64_t>(LogUniform(random, 3, 100));
  longest_burst_ = 0;
  if (round_.kind == StormRound::kRivals) most_messages_ = 100;  // Each winner must take writes.
  if (plan_.chase && round_.kind == StormRound::kCalm) {
    most_messages_ = INT64_MAX;
  } else if (plan_.chase) {
    // A failed election is a burst of two messages, so the third is the first of a new leader.
    most_messages_ = 60;
    longest_burst_ = random.Chance(0.4) ? 2 : static_cast<int64_t>(LogUniform(random, 6, 60));
  }
  const bool silent = round_.kind == StormRound::kSilence;
  const double timeouts = silent ? LogUniform(random, 0.7, 3) : kTimeoutsOfRound;
  ends_ = now + static_cast<int64_t>(timeouts * static_cast<double>(Timeout()));
}

void StormRounds::NextRound(int64_t now) {
  if (round_.kind == StormRound::kMajority && round_.cut_off) {
    // Nodes that are no members stay silent for good, which says nothing about their timeouts.
    measured_ += messages_ > 0;
    if (messages_ > 0) silences_.push_back(longest_silence_);
    if (messages_ == 0 && measured_ < kSilencesNeeded) silences_.push_back(Timeout() * 3 / 2);
    if (silences_.size() > kSilencesKept) silences_.pop_front();
  }
  ++round_.number;
  Random random(Random::For(plan_.seed + static_cast<uint64_t>(round_.number), "round").Next());
  const auto loudest = std::ranges::max_element(bytes_);
  if (*loudest > 0) round_.loudest = static_cast<int>(loudest - bytes_.begin());
  round_.messages = messages_;
  if (plan_.timeout > 0 || measured_ >= kSilencesNeeded) round_.timeout = Timeout();
  round_.kind = NextKind(random);
  round_.began = heard_ = now;
  OpenLinks(random);
  SetEnd(random, now);
  std::ranges::fill(bytes_, 0);
  messages_ = burst_ = longest_silence_ = 0;
  begins_(round_);
}

bool StormRounds::EndsBurst(int64_t now) {
  if (now - heard_ > Timeout() / 5) {
    burst_ = 1;
    std::ranges::fill(bytes_, 0);
  } else if (burst_ > 0) {
    ++burst_;
  }
  return burst_ > longest_burst_;
}

bool StormRounds::Admit(std::pair<int, int> link, size_t bytes, int64_t came, int64_t now) {
  const int index = link.first * plan_.nodes + link.second;
  if (link.first >= plan_.nodes || link.second >= plan_.nodes) return true;
  if (!round_.open[index]) return false;
  // What has waited is no message of this round.
  if (bytes == 0 || came < opened_[index]) return true;
  const bool one_too_many = longest_burst_ > 0 && EndsBurst(now);
  bytes_[link.first] += bytes;
  if (one_too_many) {
    NextRound(now);
    return round_.open[index];
  }
  longest_silence_ = std::max(longest_silence_, now - heard_);
  heard_ = now;
  if (++messages_ >= most_messages_) NextRound(now);
  return true;
}

}  // namespace cleave
