// See store_traffic.h.
#include "harness/controller/driver/store_traffic.h"

#include <algorithm>
#include <cstring>

namespace cleave {
namespace {

using asio::ip::tcp;

/// A connection that the kernel has not named for so long was closed, and the news was lost.
constexpr std::chrono::seconds kUnseenConnection{5};

asio::ip::address Unmapped(const asio::ip::address& address) {
  if (!address.is_v6() || !address.to_v6().is_v4_mapped()) return address;
  return asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6());
}

bool SomebodyListensAt(tcp::endpoint place) {
  const ScopedFd probe(socket(place.protocol().family(), SOCK_STREAM | SOCK_CLOEXEC, 0));
  return bind(probe.get(), place.data(), place.size()) < 0 && errno == EADDRINUSE;
}

}  // namespace

StoreTraffic::StoreTraffic(ClientRelay* faults)
    : faults_(faults),
      programs_([this](const std::string&, int socket, const sockaddr* address,
                       socklen_t size) { return Connect(socket, address, size); },
                "") {}

void StoreTraffic::SetPlaces(std::vector<Place> places, std::optional<Place> on_loopback) {
  const std::lock_guard lock(mutex_);
  places_ = std::move(places);
  on_loopback_ = std::move(on_loopback);
}

std::optional<int> StoreTraffic::Connect(int socket, const sockaddr* address, socklen_t size) {
  tcp::endpoint to;
  if (size > to.capacity() || (address->sa_family != AF_INET && address->sa_family != AF_INET6))
    return std::nullopt;
  std::memcpy(to.data(), address, size);
  const std::lock_guard lock(mutex_);
  ClientRelay* relay = faults_;
  if (on_loopback_ && Unmapped(to.address()).is_loopback() && to.port() == on_loopback_->port &&
      !SomebodyListensAt(to)) {
    const asio::ip::address& node = on_loopback_->address;
    const bool maps = to.address().is_v6() && node.is_v4();
    to.address(maps ? asio::ip::make_address_v6(asio::ip::v4_mapped, node.to_v4()) : node);
    if (relay == nullptr) relay = from_loopback_ ? &*from_loopback_ : &from_loopback_.emplace();
  }
  const auto place = std::ranges::find_if(places_, [&to](const Place& one) {
    return one.address == Unmapped(to.address()) && (one.port == 0 || one.port == to.port());
  });
  if (place == places_.end()) return std::nullopt;
  ++counts_[place->node].requests;
  const auto now = std::chrono::steady_clock::now();
  watched_[CookieOfSocket(socket)] = {place->node, now, now};
  if (relay == nullptr) return std::nullopt;
  return relay->Connect(place->node, socket, to.data(), to.size());
}

void StoreTraffic::Look() {
  const auto now = std::chrono::steady_clock::now();
  if (now - looked_ < kTick / 2) return;
  looked_ = now;
  const std::vector<TcpCount> all = counters_.Read();
  const std::lock_guard lock(mutex_);
  for (const TcpCount& count : all) {
    const auto found = watched_.find(count.cookie);
    if (found == watched_.end()) continue;
    Watched& before = found->second;
    Counts& counts = counts_[before.node];
    counts.requests += count.sent - before.sent;
    // A greeting answers nothing, and a long answer has many segments.
    if (count.sent > 0 && count.received != before.received) {
      newest_answered_ = std::max(newest_answered_, before.opened);
      counts.answers += std::max(
          1U, std::min(count.sent, count.received) - std::min(before.sent, before.received));
    }
    before = {before.node, before.opened, now, count.sent, count.received};
    if (count.closed) watched_.erase(found);
  }
  std::erase_if(watched_,
                [now](const auto& one) { return now - one.second.seen > kUnseenConnection; });
}

StoreTraffic::Counts StoreTraffic::Of(const std::string& node) const {
  const std::lock_guard lock(mutex_);
  return counts_.contains(node) ? counts_.at(node) : Counts();
}

uint64_t StoreTraffic::answers() const {
  const std::lock_guard lock(mutex_);
  uint64_t all = 0;
  for (const auto& [node, counts] : counts_) all += counts.answers;
  return all;
}

}  // namespace cleave
