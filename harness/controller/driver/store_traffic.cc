// See store_traffic.h.
#include "harness/controller/driver/store_traffic.h"

#include <algorithm>
#include <cstring>

#include "harness/base/format.h"

namespace cleave {
namespace {

using asio::ip::tcp;

/// A connection that the kernel has not named for so long was closed, and the news was lost.
constexpr std::chrono::seconds kUnseenConnection{5};

asio::ip::address Unmapped(const asio::ip::address& address) {
  if (!address.is_v6() || !address.to_v6().is_v4_mapped()) return address;
  return asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6());
}

}  // namespace

StoreTraffic::StoreTraffic(ClientRelay* faults, bool local) : faults_(faults) {
  try {
    if (local) {
      gate_.emplace(std::bind_front(&StoreTraffic::AtGate, this), faults != nullptr);
    } else {
      programs_.emplace([this](const std::string&, auto... call) { return AtConnect(call...); },
                        "");
    }
  } catch (const std::system_error& error) {
    throw std::runtime_error(
        Format("Cleave cannot see the connections of your commands: {}. `cleave doctor` says what "
               "the kernel needs",
               error.what()));
  }
}

void StoreTraffic::SetPlaces(std::vector<Place> places, std::optional<Place> on_loopback) {
  const std::lock_guard lock(mutex_);
  places_ = std::move(places);
  on_loopback_ = std::move(on_loopback);
}

void StoreTraffic::Start(const std::function<pid_t()>& start) {
  if (programs_) return programs_->Start(start);
  const std::lock_guard lock(mutex_);  // The first connection waits until its sender is known.
  commands_.SetRoot(start());
}

const StoreTraffic::Place* StoreTraffic::PlaceAt(const asio::ip::address& address,
                                                 uint16_t port) const {
  const auto place = std::ranges::find_if(places_, [&](const Place& one) {
    return one.address == address && (one.port == 0 || one.port == port);
  });
  return place == places_.end() ? nullptr : &*place;
}

void StoreTraffic::Watch(const Place& place, uint64_t cookie,
                         const std::optional<TcpCount>& count) {
  const auto now = std::chrono::steady_clock::now();
  ++counts_[place.node].requests;
  watched_.try_emplace(cookie, place.node, now, now, count);
}

void StoreTraffic::AtGate(ConnectionGate::Held& held) {
  const NewFlow& flow = held.flow();
  const uint16_t port = ntohs(flow.port);
  std::unique_lock lock(mutex_);
  const Place* place = nullptr;
  if (!flow.ipv6) place = PlaceAt(asio::ip::address_v4(ntohl(flow.destination)), port);
  if (held.IsToLoopback() && on_loopback_ && port == on_loopback_->port) place = &*on_loopback_;
  const std::optional<TcpCount> count = place ? counters_.OfSender(flow) : std::nullopt;
  if (!count || !commands_.Hold(count->socket.idiag_inode)) return;
  const bool relayed = (faults_ != nullptr || held.IsToLoopback()) && held.Intercept();
  if (held.IsToLoopback() && !relayed) return;
  Watch(*place, count->cookie(), count);
  if (!relayed) return;
  const Place to = *place;
  if (faults_ == nullptr && !from_loopback_) from_loopback_.emplace();
  lock.unlock();
  const tcp::endpoint server(to.address, port);
  (faults_ != nullptr ? *faults_ : *from_loopback_)
      .Carry(to.node, ConnectionGate::SparedSocket(), server.data(), server.size(),
             [&held](ScopedFd* accepted) {
               *accepted = held.Accept();
               return 0;
             });
}

std::optional<int> StoreTraffic::AtConnect(int socket, const sockaddr* address, socklen_t size) {
  tcp::endpoint to;
  if (size > to.capacity() || (address->sa_family != AF_INET && address->sa_family != AF_INET6))
    return std::nullopt;
  std::memcpy(to.data(), address, size);
  const std::lock_guard lock(mutex_);
  const Place* const place = PlaceAt(Unmapped(to.address()), to.port());
  if (place == nullptr) return std::nullopt;
  Watch(*place, CookieOfSocket(socket), std::nullopt);
  if (faults_ == nullptr) return std::nullopt;
  return faults_->Connect(place->node, socket, address, size);
}

void StoreTraffic::Count(const TcpCount& now) {
  const auto found = watched_.find(now.cookie());
  if (found == watched_.end()) return;
  Watched& watched = found->second;
  const TcpCount before = std::exchange(watched.count, now).value_or(TcpCount());
  watched.seen = looked_;
  if (now.sent == before.sent && now.received == before.received) return;
  Counts& counts = counts_[watched.node];
  counts.requests += now.sent - before.sent;
  // A greeting answers nothing, and a long answer has many segments.
  if (now.sent == 0 || now.received == before.received) return;
  newest_answered_ = std::max(newest_answered_, watched.opened);
  counts.answers +=
      std::max(1U, std::min(now.sent, now.received) - std::min(before.sent, before.received));
}

void StoreTraffic::Look() {
  const auto now = std::chrono::steady_clock::now();
  if (now - looked_ < kTick / 2) return;
  const std::lock_guard lock(mutex_);
  looked_ = now;
  for (const TcpCount& count : counters_.Closed()) {
    Count(count);
    watched_.erase(count.cookie());
  }
  if (std::ranges::any_of(watched_, [](const auto& one) { return !one.second.count; })) {
    for (const TcpCount& count : counters_.All()) Count(count);
  } else {
    for (const auto& [cookie, watched] : watched_) {
      if (const auto count = counters_.Of(watched.count->socket)) Count(*count);
    }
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

std::deque<MetRequest> StoreTraffic::TakeMet() {
  const std::lock_guard lock(mutex_);
  if (faults_ != nullptr) return faults_->TakeMet();
  return from_loopback_ ? from_loopback_->TakeMet() : std::deque<MetRequest>();
}

}  // namespace cleave
