// Changes a packet as a bad cable, a bad memory chip or a firewall does.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "harness/base/random.h"

namespace cleave {

inline constexpr size_t kEthernetHeader = 14;

/// How many bytes a TCP segment or UDP datagram carries; 0 for a packet of another kind.
size_t PayloadSize(std::span<uint8_t> frame);
/// Whether it is a TCP segment without data that neither opens nor ends its connection.
bool IsBareAcknowledgement(std::span<uint8_t> frame);

/// Flips one bit behind the Ethernet header. The checksum no longer fits, so the receiver drops the
/// packet.
void FlipBit(std::span<uint8_t> frame, Random& random);

/// Exchanges two neighbouring 16-bit words of what a TCP segment or UDP datagram carries.
/// The checksum is their sum and still fits, so the receiver takes the data as it is. Returns false
/// if no two neighbours differ.
bool SwapWords(std::span<uint8_t> frame, Random& random);

/// Turns a segment of an open TCP connection into one that resets it: the receiver closes the
/// connection at once. Returns false if the packet is of another kind.
bool TurnIntoReset(std::vector<uint8_t>& frame);
/// Addresses such a segment to the node that sent the original. That node then closes its end, too.
void TurnAround(std::vector<uint8_t>& reset);

}  // namespace cleave
