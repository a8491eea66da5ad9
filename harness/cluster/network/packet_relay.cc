// Each packet gets the time at which it is due when it arrives, and waits in a queue until then.
#include "harness/cluster/network/packet_relay.h"

#include <poll.h>
#include <sys/eventfd.h>
#include <time.h>

#include <limits>
#include <utility>

#include "harness/cluster/network/corrupt_packet.h"
#include "harness/run/faults/link_gate.h"

namespace cleave {
namespace {

constexpr int64_t kSecond = 1'000'000'000;
constexpr int64_t kLongestQueue = kSecond / 2;  // a slow link drops what would wait longer
constexpr size_t kMostHeld = 64 << 20;          // bytes; what is beyond them is lost
constexpr int kBatch = 64;  // frames until the thread lets others see the state, and sends

int64_t Now() {
  timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * kSecond + now.tv_nsec;
}

int64_t Nanoseconds(std::chrono::nanoseconds time) { return time.count(); }

}  // namespace

PacketRelay::PacketRelay(DisturbedCounts& counts, std::shared_ptr<Wire> wire)
    : counts_(counts),
      wire_(std::move(wire)),
      stop_(Checked(eventfd(0, EFD_CLOEXEC), "eventfd")),
      thread_([this] { Run(); }) {}

PacketRelay::~PacketRelay() {
  eventfd_write(stop_.get(), 1);
  thread_.join();
  SendDue(std::numeric_limits<int64_t>::max());
}

void PacketRelay::Disturb(const Disturbance& disturbance, std::span<const Link> links) {
  const std::lock_guard lock(mutex_);
  // A hold keeps what has arrived, and leaves alone what is still on its way.
  const bool hold = disturbance.kind == Disturbance::kHold;
  if (!hold) SendDue(std::numeric_limits<int64_t>::max());
  for (auto& [link, state] : links_) {
    state.rules[disturbance.kind].reset();
    if (!hold) state.free = state.last = 0;
  }
  const bool flaps = disturbance.kind == Disturbance::kFlap;
  const int64_t now = Now();
  for (const Link& link : links) {
    auto [from, to] = link;
    // Both directions go down together, as if somebody pulled a cable.
    if (flaps && from > to) std::swap(from, to);
    Rule rule{disturbance, Random(disturbance.seed + static_cast<uint64_t>(from * 1000 + to)), now};
    rule.down = flaps && rule.random.Chance(0.5);
    links_[link].rules[disturbance.kind] = std::move(rule);
  }
  Release();
  if (disturbance.kind == Disturbance::kGate) {
    gate_ = nullptr;
    PassGate();
    if (!links.empty()) gate_ = disturbance.gate;
  }
  std::erase_if(links_, [](const auto& entry) {
    for (const auto& rule : entry.second.rules) {
      if (rule) return false;
    }
    return true;
  });
}

void PacketRelay::Cut(std::span<const Link> links) {
  const std::lock_guard lock(mutex_);
  cut_ = {links.begin(), links.end()};
}

std::vector<Link> PacketRelay::Links(Disturbance::Kind kind) const {
  const std::lock_guard lock(mutex_);
  std::vector<Link> links;
  for (const auto& [link, state] : links_) {
    if (state.rules[kind]) links.push_back(link);
  }
  return links;
}

std::vector<Link> PacketRelay::Links() const {
  const std::lock_guard lock(mutex_);
  std::vector<Link> links;
  for (const auto& [link, state] : links_) links.push_back(link);
  return links;
}

size_t PacketRelay::Held(std::span<const Link> links) const {
  const std::lock_guard lock(mutex_);
  return std::count_if(held_.begin(), held_.end(), [&](const Packet& packet) {
    return std::count(links.begin(), links.end(), packet.link) > 0;
  });
}

void PacketRelay::AddLost(std::map<Link, uint64_t>* lost) const {
  const std::lock_guard lock(mutex_);
  for (const auto& [link, packets] : lost_) (*lost)[link] += packets;
}

void PacketRelay::Run() {
  pollfd events[] = {{wire_->fd(), POLLIN, 0}, {stop_.get(), POLLIN, 0}};
  while (events[1].revents == 0) {
    int64_t wait = kSecond;
    {
      const std::lock_guard lock(mutex_);
      if (gate_) gate_->Advance(Now());
      if (gate_) PassGate();
      for (int i = 0; i < kBatch; ++i) {
        const auto frame = wire_->Next();
        if (!frame) break;
        Take(*frame);
      }
      SendDue(Now());
      if (!waiting_.empty()) wait = std::clamp<int64_t>(waiting_.top().due - Now(), 0, kSecond - 1);
      if (gate_) {
        wait = std::clamp<int64_t>(gate_->Advance(Now()) - Now(), 0, wait);
        PassGate();
      }
    }
    const timespec timeout = {wait / kSecond, wait % kSecond};
    ppoll(events, 2, &timeout, nullptr);
  }
}

/// A frame to all nodes goes to each over its own link.
void PacketRelay::Take(const Wire::Frame& frame) {
  const bool to_all = (frame.bytes[0] & 1) != 0;
  for (auto& [link, state] : links_) {
    if (link.first != frame.from || cut_.contains(link)) continue;
    if (to_all || wire_->IsFor(link.second, frame.bytes)) Pass(link, state, frame);
  }
}

void PacketRelay::Pass(const Link& link, State& state, const Wire::Frame& frame) {
  const int64_t now = Now();
  const std::optional<int64_t> due = Due(state, now, frame.bytes.size());
  lost_[link] += due ? 0 : 1;
  if (!due) return;
  Packet packet = {*due,        ++packets_, link, false, {frame.bytes.begin(), frame.bytes.end()},
                   frame.ticket};
  if (Strikes(state, Disturbance::kReset) != nullptr && Reset(packet)) {
    ++counts_[Disturbance::kReset];
  }
  if (const Disturbance* corrupt = Strikes(state, Disturbance::kCorrupt)) {
    Random& random = state.rules[Disturbance::kCorrupt]->random;
    if (!corrupt->checksum_fits) FlipBit(packet.frame, random);
    if (!corrupt->checksum_fits || SwapWords(packet.frame, random)) {
      ++counts_[Disturbance::kCorrupt];
    }
  }
  if (Strikes(state, Disturbance::kDuplicate) != nullptr) {
    ++counts_[Disturbance::kDuplicate];
    waiting_.push(packet);
  }
  if (const Disturbance* reorder = Strikes(state, Disturbance::kReorder)) {
    packet.due += Nanoseconds(reorder->delay);
    packet.held_back = true;
  }
  waiting_.push(std::move(packet));
}

bool PacketRelay::Reset(Packet& packet) {
  if (!TurnIntoReset(packet.frame)) return false;
  std::vector<uint8_t> back = packet.frame;
  TurnAround(back);
  const auto [from, to] = packet.link;
  if (!cut_.contains({to, from})) wire_->Send(from, back, nullptr);
  return true;
}

std::optional<int64_t> PacketRelay::Due(State& state, int64_t now, size_t size) {
  if (Down(state, now)) {
    ++counts_[Disturbance::kFlap];
    return std::nullopt;
  }
  if (Strikes(state, Disturbance::kLoss) != nullptr) {
    ++counts_[Disturbance::kLoss];
    return std::nullopt;
  }
  int64_t due = now;
  if (const Disturbance* rate = Strikes(state, Disturbance::kRate)) {
    ++counts_[Disturbance::kRate];
    const int64_t begin = std::max(now, state.free);
    if (begin - now > kLongestQueue) return std::nullopt;
    due = state.free = begin + static_cast<int64_t>(size * 8 * 1'000'000 / rate->kilobits);
  }
  if (const Disturbance* delay = Strikes(state, Disturbance::kDelay)) {
    ++counts_[Disturbance::kDelay];
    const double jitter = state.rules[Disturbance::kDelay]->random.Unit();
    due += Nanoseconds(delay->delay) + static_cast<int64_t>(jitter * Nanoseconds(delay->jitter));
  }
  return state.last = std::max(due, state.last);
}

bool PacketRelay::Down(State& state, int64_t now) {
  std::optional<Rule>& flap = state.rules[Disturbance::kFlap];
  if (!flap) return false;
  for (; flap->change <= now; flap->down = !flap->down) {
    flap->change += 1 + flap->random.Below(Nanoseconds(flap->disturbance.delay));
  }
  return flap->down;
}

const Disturbance* PacketRelay::Strikes(State& state, Disturbance::Kind kind) {
  std::optional<Rule>& rule = state.rules[kind];
  return rule && rule->random.Chance(rule->disturbance.share) ? &rule->disturbance : nullptr;
}

void PacketRelay::SendDue(int64_t now) {
  for (; !waiting_.empty() && waiting_.top().due <= now; waiting_.pop()) {
    const Packet& packet = waiting_.top();
    if (cut_.contains(packet.link)) {
      ++lost_[packet.link];
    } else if (links_.at(packet.link).rules[Disturbance::kHold]) {
      Hold(packet);
    } else if (gate_ && links_.at(packet.link).rules[Disturbance::kGate]) {
      QueueAtGate(packet);
    } else {
      Send(packet);
    }
  }
}

/// A sender that gets no answer repeats its packets, so a hold that lasts needs a limit.
void PacketRelay::Hold(const Packet& packet) {
  if (held_bytes_ + packet.frame.size() > kMostHeld) {
    ++lost_[packet.link];
    return;
  }
  ++counts_[Disturbance::kHold];
  held_bytes_ += packet.frame.size();
  held_.push_back(packet);
}

/// Sends the packets whose links are not held any more. They are past the place where links are
/// cut.
void PacketRelay::Release() {
  std::deque<Packet> still;
  for (Packet& packet : held_) {
    if (links_.at(packet.link).rules[Disturbance::kHold]) {
      still.push_back(std::move(packet));
    } else {
      held_bytes_ -= packet.frame.size();
      Send(packet);
    }
  }
  held_ = std::move(still);
}

/// What the opposite link has just carried is acknowledged at once, so that a link can be closed in
/// one direction. Handshakes and keepalives wait like data.
void PacketRelay::QueueAtGate(Packet packet) {
  constexpr int64_t kLatestAcknowledgement = kSecond / 2;  // RFC 1122
  const auto back = links_.find({packet.link.second, packet.link.first});
  const bool answers = back == links_.end() || !back->second.rules[Disturbance::kGate] ||
                       Now() - back->second.admitted < kLatestAcknowledgement;
  if (answers && IsBareAcknowledgement(packet.frame)) return Send(packet);
  if (held_bytes_ + packet.frame.size() > kMostHeld) {
    ++lost_[packet.link];
    return;
  }
  std::deque<Packet>& queue = links_.at(packet.link).at_gate;
  held_bytes_ += packet.frame.size();
  queue.push_back(std::move(packet));
  PassGate();
  if (!queue.empty()) ++counts_[Disturbance::kGate];
}

/// A packet that passes may open other links.
void PacketRelay::PassGate() {
  for (bool again = true; std::exchange(again, false);) {
    for (auto& [link, state] : links_) {
      for (; !state.at_gate.empty(); state.at_gate.pop_front()) {
        Packet& packet = state.at_gate.front();
        const size_t bytes = PayloadSize(packet.frame);
        const bool dropped = gate_ && bytes > 0 && gate_->Drops(link, packet.due);
        if (gate_ && !dropped && !gate_->Admit(link, bytes, packet.due, Now())) break;
        state.admitted = Now();
        held_bytes_ -= packet.frame.size();
        if (dropped) ++lost_[link];
        if (!dropped || Reset(packet)) Send(packet);
        again = true;
      }
    }
  }
}

void PacketRelay::Send(const Packet& packet) {
  wire_->Send(packet.link.second, packet.frame, packet.ticket);
  uint64_t& newest = links_.at(packet.link).newest_sent;
  if (packet.held_back && packet.number < newest) ++counts_[Disturbance::kReorder];
  newest = std::max(newest, packet.number);
}

}  // namespace cleave
