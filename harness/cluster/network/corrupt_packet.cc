// See corrupt_packet.h.
#include "harness/cluster/network/corrupt_packet.h"

#include <netinet/in.h>

#include <algorithm>

namespace cleave {
namespace {

/// Where things are in the header of IPv4, without options, or of IPv6. It ends with the addresses.
struct IpLayout {
  size_t header, protocol, address_size;
  size_t source() const { return header - 2 * address_size; }
};

bool IsIpv6(std::span<const uint8_t> frame) {
  return frame.size() > kEthernetHeader && frame[kEthernetHeader] >> 4 == 6;
}

IpLayout LayoutOf(std::span<const uint8_t> frame) {
  return IsIpv6(frame) ? IpLayout{40, 6, 16} : IpLayout{20, 9, 4};
}

/// What the packet carries for an application; empty if it carries nothing, or is of another kind.
std::span<uint8_t> Payload(std::span<uint8_t> frame) {
  const bool ipv6 = IsIpv6(frame);
  if (frame.size() < kEthernetHeader + 20 || (!ipv6 && frame[kEthernetHeader] >> 4 != 4)) return {};
  const std::span<uint8_t> ip = frame.subspan(kEthernetHeader);
  const size_t stated = ipv6 ? 40 + (ip[4] << 8 | ip[5]) : ip[2] << 8 | ip[3];
  const size_t length = std::min(ip.size(), stated);  // without padding
  const size_t header = ipv6 ? 40 : (ip[0] & 15) * 4;
  const uint8_t protocol = ip[LayoutOf(frame).protocol];
  if (protocol == IPPROTO_TCP && length < header + 20) return {};
  if (protocol != IPPROTO_TCP && protocol != IPPROTO_UDP) return {};
  const size_t begin = header + (protocol == IPPROTO_TCP ? (ip[header + 12] >> 4) * 4 : 8);
  return begin < length ? ip.subspan(begin, length - begin) : std::span<uint8_t>();
}

constexpr size_t kTcpHeader = 20;  // without options
constexpr size_t kTcpFlags = 13;
constexpr uint8_t kFin = 1, kSyn = 2, kReset = 4, kAck = 16;

/// Empty for a packet of another kind.
std::span<uint8_t> TcpHeader(std::span<uint8_t> frame) {
  const IpLayout layout = LayoutOf(frame);
  if (frame.size() < kEthernetHeader + layout.header + kTcpHeader) return {};
  const std::span<uint8_t> ip = frame.subspan(kEthernetHeader);
  if ((ip[0] != 0x45 && !IsIpv6(frame)) || ip[layout.protocol] != IPPROTO_TCP) return {};
  return ip.subspan(layout.header, kTcpHeader);
}

void Write16(uint8_t* to, uint32_t value) {
  to[0] = static_cast<uint8_t>(value >> 8);
  to[1] = static_cast<uint8_t>(value);
}

/// The checksum of TCP and IP (RFC 1071), to which `sum` adds something.
uint32_t Checksum(std::span<const uint8_t> bytes, uint32_t sum) {
  for (size_t i = 0; i + 1 < bytes.size(); i += 2) sum += bytes[i] << 8 | bytes[i + 1];
  while (sum >> 16 != 0) sum = (sum & 0xffff) + (sum >> 16);
  return ~sum & 0xffff;
}

}  // namespace

size_t PayloadSize(std::span<uint8_t> frame) { return Payload(frame).size(); }

bool IsBareAcknowledgement(std::span<uint8_t> frame) {
  const std::span<uint8_t> tcp = TcpHeader(frame);
  return !tcp.empty() && (tcp[kTcpFlags] & (kFin | kSyn | kReset)) == 0 && Payload(frame).empty();
}

bool TurnIntoReset(std::vector<uint8_t>& frame) {
  uint8_t* const tcp = TcpHeader(frame).data();
  if (tcp == nullptr || (tcp[kTcpFlags] & (kSyn | kReset)) != 0) return false;
  const IpLayout layout = LayoutOf(frame);
  uint8_t* const ip = &frame[kEthernetHeader];
  frame.resize(kEthernetHeader + layout.header + kTcpHeader);
  tcp[12] = kTcpHeader / 4 << 4;
  tcp[kTcpFlags] = kReset | kAck;
  if (IsIpv6(frame)) {
    Write16(ip + 4, kTcpHeader);
  } else {
    Write16(ip + 2, layout.header + kTcpHeader);
    Write16(ip + 10, 0);
    Write16(ip + 10, Checksum({ip, layout.header}, 0));
  }
  Write16(tcp + 16, 0);
  // It also covers the addresses, the protocol and the length. They precede the TCP header.
  Write16(tcp + 16, Checksum({ip + layout.source(), tcp + kTcpHeader}, IPPROTO_TCP + kTcpHeader));
  return true;
}

/// Each checksum is a sum, so it still fits.
void TurnAround(std::vector<uint8_t>& reset) {
  const auto swap = [&reset](size_t first, size_t size) {
    const auto begin = reset.begin() + static_cast<std::ptrdiff_t>(first);
    std::swap_ranges(begin, begin + static_cast<std::ptrdiff_t>(size),
                     begin + static_cast<std::ptrdiff_t>(size));
  };
  const IpLayout layout = LayoutOf(reset);
  const size_t tcp = kEthernetHeader + layout.header;
  swap(0, 6);                                                    // the interfaces
  swap(kEthernetHeader + layout.source(), layout.address_size);  // the nodes
  swap(tcp, 2);                                                  // the ports
  swap(tcp + 4, 4);  // what was sent, and what was received
}

void FlipBit(std::span<uint8_t> frame, Random& random) {
  if (frame.size() <= kEthernetHeader) return;
  const uint64_t bit = random.Below((frame.size() - kEthernetHeader) * 8);
  frame[kEthernetHeader + bit / 8] ^= static_cast<uint8_t>(1 << bit % 8);
}

bool SwapWords(std::span<uint8_t> frame, Random& random) {
  const std::span<uint8_t> payload = Payload(frame);
  const size_t words = payload.size() / 2;
  if (words < 2) return false;
  const size_t first = random.Below(words - 1);
  for (size_t i = 0; i < words - 1; ++i) {
    uint8_t* word = &payload[(first + i) % (words - 1) * 2];
    if (std::equal(word, word + 2, word + 2)) continue;
    std::swap_ranges(word, word + 2, word + 2);
    return true;
  }
  return false;
}

}  // namespace cleave
