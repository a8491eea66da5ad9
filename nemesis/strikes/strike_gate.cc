// See strike_gate.h.
#include "nemesis/strikes/strike_gate.h"

#include <algorithm>

#include "harness/base/random.h"
#include "harness/run/generator.h"

namespace cleave {

void StrikeGate::SlowDown(int64_t delay_ms, uint64_t seed) {
  // A message can overtake a whole exchange on other links only if its own link is far slower.
  constexpr double kShareOfSlowLinks = 0.1, kSlowLink = 4;
  const std::lock_guard lock(mutex_);
  Random random = Random::For(seed, "delays");
  for (const Link& link : RequestFault{.kind = RequestFault::kHoldAll}.Links(nodes_)) {
    const double share = random.Chance(kShareOfSlowLinks) ? kSlowLink : random.Unit();
    delays_[link] = static_cast<int64_t>(share * static_cast<double>(delay_ms * kMillisecond));
  }
}

void StrikeGate::SlowDownLinksTo(int node, int64_t nanoseconds) {
  const std::lock_guard lock(mutex_);
  for (int from = 0; from < nodes_; ++from) delays_[{from, node}] = nanoseconds;
}

void StrikeGate::Aim(const RequestFault& strike, int64_t now, std::function<void()> sprung) {
  const std::lock_guard lock(mutex_);
  trap_ = {strike, now, std::move(sprung)};
}

bool StrikeGate::Disarm() {
  const std::lock_guard lock(mutex_);
  return !std::exchange(trap_, std::nullopt).has_value();
}

void StrikeGate::Spring(const RequestFault& strike, int64_t now) {
  const std::lock_guard lock(mutex_);
  Close(strike, now);
}

void StrikeGate::Close(const RequestFault& strike, int64_t now) {
  if (strike.kind == RequestFault::kLoseAnswer) {
    loses_ = {{strike.receiver(), strike.sender()}, now};
  } else if (strike.OnlyHolds()) {
    held_links_.push_back({strike.Links(nodes_), now + strike.ms * kMillisecond});
  } else {
    held_links_.push_back({strike.Links(nodes_), INT64_MAX, true});
  }
}

void StrikeGate::Open() {
  const std::lock_guard lock(mutex_);
  std::erase_if(held_links_, [](const HeldLinks& hold) { return hold.until == INT64_MAX; });
  loses_.reset();
}

void StrikeGate::Hold(std::set<Link> links, int64_t until) {
  const std::lock_guard lock(mutex_);
  held_links_.push_back({std::move(links), until});
}

std::vector<Link> StrikeGate::BusyLinks() {
  constexpr int64_t kBusiestPerBusy = 20;
  const std::lock_guard lock(mutex_);
  int64_t most = 0;
  for (const auto& [link, count] : messages_) most = std::max(most, count);
  std::vector<Link> links;
  for (const auto& [link, count] : messages_) {
    if (kBusiestPerBusy * count >= most) links.push_back(link);
  }
  return links;
}

StrikeGate::Counts StrikeGate::counts() {
  const std::lock_guard lock(mutex_);
  return counts_;
}

int64_t StrikeGate::Advance(int64_t now) {
  constexpr int64_t kLookForOpenLinks = 5 * kMillisecond;  // Nothing else wakes the relay.
  const std::lock_guard lock(mutex_);
  std::erase_if(held_links_, [now](const HeldLinks& hold) { return hold.until <= now; });
  int64_t next = now + kLookForOpenLinks;
  for (const auto& [link, due] : due_) next = std::min(next, due);
  return next;
}

bool StrikeGate::IsHeld(Link link, int64_t now) {
  bool held = false;
  for (HeldLinks& hold : held_links_) {
    if (hold.until <= now || !hold.links.contains(link)) continue;
    counts_.holds += !std::exchange(hold.felt, true);
    held = true;
  }
  return held;
}

bool StrikeGate::Admit(Link link, size_t bytes, int64_t came, int64_t now) {
  constexpr size_t kSmallestMessage = 8;  // A shorter packet only keeps a connection alive.
  const std::lock_guard lock(mutex_);
  due_.erase(link);
  if (IsHeld(link, now)) return false;
  if (const int64_t due = came + delays_[link]; now < due) {
    due_[link] = due;
    return false;
  }
  if (bytes < kSmallestMessage) return true;
  ++messages_[link];
  return Count(link, came, now);
}

bool StrikeGate::Count(Link link, int64_t came, int64_t now) {
  if (!trap_ || came < trap_->since) return true;
  const auto [first, second] = trap_->strike.pair;
  if (link != (trap_->counted % 2 == 0 ? Link(first, second) : Link(second, first))) return true;
  trap_->since = now;
  if (++trap_->counted < trap_->strike.message) return true;
  const Trap trap = *std::exchange(trap_, std::nullopt);
  Close(trap.strike, now);
  trap.sprung();
  return !trap.strike.HoldsItsMessage() || !IsHeld(link, now);
}

bool StrikeGate::Drops(Link link, int64_t came) {
  const std::lock_guard lock(mutex_);
  if (!loses_ || link != loses_->first || came < loses_->second) return false;
  loses_.reset();
  due_.erase(link);
  ++counts_.lost_answers;
  return true;
}

}  // namespace cleave
