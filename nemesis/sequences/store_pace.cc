// See store_pace.h.
#include "nemesis/sequences/store_pace.h"

#include <algorithm>
#include <utility>

#include "harness/history/faults/requested_fault.h"
#include "harness/run/generator.h"

namespace cleave {
namespace {

constexpr int64_t kLongestStep = 60 * kSecond;
constexpr int64_t kBeatsPerInterval = 10;
/// A store that did not react may only be slow, so one in so many waits is long again, and longer.
constexpr int64_t kWaitsPerLongOne = 4;

}  // namespace

StorePace::StorePace(const TestOptions& options, StoreTimeouts* timeouts)
    : timeouts_(*timeouts),
      interval_(options.nemesis_interval),
      time_limit_(options.time_limit),
      endless_(options.rounds == 0),
      random_(Random::For(options.seed, "pace")) {
  for (const std::string& word : options.nemesis) unstarted_.insert(RequestedFault(word).fault);
}

void StorePace::BeginSequence(size_t round, int64_t now) {
  if (began_ < 0) began_ = now;
  // A long run has time for leases and sessions that outlast an election by far.
  if (endless_ && round > 1)
    stretch_ = random_.Between(1, std::min<int64_t>(static_cast<int64_t>(round), 10));
}

int64_t StorePace::Beats(double beats) const {
  const int64_t beat = std::max(timeouts_.Failover(), stretch_ * interval_ / kBeatsPerInterval);
  return static_cast<int64_t>(beats * static_cast<double>(beat));
}

int64_t StorePace::Fit(int64_t time, int64_t since) const {
  time = std::min(time, std::max(kLongestStep, interval_));
  if (unstarted_.empty() || time_limit_ == 0) return time;
  return std::min(time, std::max(kSecond / 10, (began_ + time_limit_ * 3 / 4 - since) / 3));
}

int64_t StorePace::Poll() const {
  return std::clamp(Beats(0.02), 5 * kMillisecond, 50 * kMillisecond);
}

int64_t StorePace::Hold(double beats, int64_t now) {
  return Fit(Beats(beats * (0.75 + random_.Unit() / 2)) + std::exchange(rest_, 0), now);
}

int64_t StorePace::BeyondLease(int64_t lease, int64_t now) const {
  constexpr int64_t kUnknownLease = 3 * kSecond, kToNotice = 3 * kSecond / 2;
  if (lease > 0) return lease + lease / 5 + kToNotice;
  return Fit(stretch_ * kUnknownLease + kToNotice, now);
}

int64_t StorePace::Patience(Cue::Paced event, double within, bool down, int64_t since) const {
  if (within > 0) return Fit(Beats(within), since);
  if (down) return Fit(kLongestStep, since);
  if (event == Cue::kFailover && timeouts_.Elects()) return Fit(Beats(10), since);
  const int64_t in_vain = in_vain_.contains(event) ? in_vain_.at(event) : 0;
  const bool hopeless = in_vain >= 4 * kWaitsPerLongOne;
  if (hopeless || in_vain % kWaitsPerLongOne != 0) return Fit(Beats(6), since);
  return Fit(3 * interval_ * (1 + in_vain / kWaitsPerLongOne), since);
}

void StorePace::Waited(Cue::Paced event, bool happened, int64_t time, bool election) {
  if (!happened) ++in_vain_[event];
  if (event == Cue::kService) {
    if (happened) in_vain_[event] = 0;
    if (time > kSecond) rest_ = time / 3;
  } else if (happened && election) {
    timeouts_.SawElection(time);
  } else if (happened) {
    timeouts_.SawReaction(time);
  }
}

}  // namespace cleave
