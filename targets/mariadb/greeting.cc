// See greeting.h. The packet is HandshakeV10 of MySQL's protocol.
#include "targets/mariadb/greeting.h"

#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>

namespace cleave {
namespace {

constexpr size_t kLongestGreeting = 1024, kPacketHead = 4;

}  // namespace

MariadbOffer OfferOfGreeting(std::string_view bytes) {
  constexpr size_t kVersionToCapabilities = 1 + 4 + 8 + 1;  // NUL, thread, scramble, filler
  constexpr size_t kClientSsl = 0x800;
  const auto at = [&bytes](size_t i) -> size_t { return static_cast<unsigned char>(bytes[i]); };
  if (bytes.size() <= kPacketHead) return MariadbOffer::kIncomplete;
  const size_t size = kPacketHead + (at(0) | at(1) << 8 | at(2) << 16);
  if (size > kLongestGreeting) return MariadbOffer::kNoTls;
  if (bytes.size() < size) return MariadbOffer::kIncomplete;
  if (at(kPacketHead) == 0xff) return MariadbOffer::kError;
  const size_t flags = std::min(bytes.find('\0', kPacketHead + 1), size) + kVersionToCapabilities;
  const bool tls = flags + 2 <= size && (at(flags + 1) << 8 & kClientSsl) != 0;
  return tls ? MariadbOffer::kTls : MariadbOffer::kNoTls;
}

MariadbOffer PeekAtGreeting(int socket) {
  constexpr int kPieceMilliseconds = 5;
  pollfd watched = {socket, POLLIN, 0};
  poll(&watched, 1, -1);
  for (bool ended = false;;) {
    std::array<char, kLongestGreeting> bytes = {};
    const ssize_t size = recv(socket, bytes.data(), bytes.size(), MSG_PEEK | MSG_DONTWAIT);
    const MariadbOffer offer =
        OfferOfGreeting({bytes.data(), static_cast<size_t>(std::max<ssize_t>(size, 0))});
    if (offer != MariadbOffer::kIncomplete || ended) return offer;
    watched.events = POLLRDHUP;  // An unread piece keeps the socket readable.
    ended = poll(&watched, 1, kPieceMilliseconds) > 0;
  }
}

}  // namespace cleave
