// See ip_address.h.
#include "harness/cluster/network/ip_address.h"

#include <arpa/inet.h>

#include <cstring>
#include <stdexcept>

#include "harness/base/format.h"
#include "harness/cluster/network/netlink.h"

namespace cleave {
namespace {

char* AddressIn(sockaddr_storage& storage) {
  const size_t offset = storage.ss_family == AF_INET ? offsetof(sockaddr_in, sin_addr)
                                                     : offsetof(sockaddr_in6, sin6_addr);
  return reinterpret_cast<char*>(&storage) + offset;
}

/// The answer of `ip route get`: a rtmsg and its attributes. "" without a route.
std::string RouteTo(const IpAddress& address) {
  rtmsg header = {};
  header.rtm_family = static_cast<uint8_t>(address.family());
  header.rtm_dst_len = static_cast<uint8_t>(8 * address.bytes.size());
  NetlinkRequest request(RTM_GETROUTE, 0, header);
  request.Add(RTA_DST, address.bytes.data(), address.bytes.size());
  try {
    return NetlinkSocket().Exchange({&request, 1}, "looking up a route").at(0);
  } catch (const std::system_error&) {
    return "";
  }
}

}  // namespace

IpAddress IpAddress::Parse(const std::string& text) {
  char bytes[16];
  if (inet_pton(AF_INET, text.c_str(), bytes) == 1) return {std::string(bytes, 4)};
  if (inet_pton(AF_INET6, text.c_str(), bytes) == 1) return {std::string(bytes, 16)};
  throw std::invalid_argument(Format("\"{}\" is not an IP address", text));
}

std::string IpAddress::Text() const {
  char text[INET6_ADDRSTRLEN] = {};
  inet_ntop(family(), bytes.data(), text, sizeof text);
  return text;
}

sockaddr_storage IpAddress::SocketAddress() const {
  sockaddr_storage storage = {};
  storage.ss_family = static_cast<sa_family_t>(family());
  bytes.copy(AddressIn(storage), bytes.size());
  return storage;
}

std::optional<IpAddress> IpAddress::Source() const {
  const std::string route = RouteTo(*this);
  if (route.empty()) return std::nullopt;
  const auto found =
      NetlinkAttributes(std::string_view(route).substr(sizeof(rtmsg)), {RTA_PREFSRC});
  if (found.empty()) return std::nullopt;
  return IpAddress{std::string(found[0])};
}

bool IpAddress::IsOfThisMachine() const {
  const std::string route = RouteTo(*this);
  return !route.empty() && route[offsetof(rtmsg, rtm_type)] == RTN_LOCAL;
}

}  // namespace cleave
