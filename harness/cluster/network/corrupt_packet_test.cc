// Tests how packets are damaged, on a datagram that was built by hand.
#include "harness/cluster/network/corrupt_packet.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <bit>
#include <vector>

namespace cleave {
namespace {

constexpr size_t kPayload = 14 + 20 + 8;

/// An Ethernet frame with a UDP datagram that carries 2, 3, 4, … in 16-bit words.
std::vector<uint8_t> Datagram(uint8_t words) {
  std::vector<uint8_t> frame(kPayload);
  frame[14] = 0x45;
  frame[17] = static_cast<uint8_t>(28 + 2 * words);
  frame[23] = 17;
  for (uint8_t i = 0; i < words; ++i) frame.insert(frame.end(), {0, static_cast<uint8_t>(i + 2)});
  return frame;
}

uint32_t Sum(const std::vector<uint8_t>& frame) {
  uint32_t sum = 0;
  for (size_t i = 0; i + 1 < frame.size(); i += 2) sum += frame[i] << 8 | frame[i + 1];
  return sum;
}

TEST(CorruptPacket, FlipBitChangesOneBitBehindTheEthernetHeader) {
  const std::vector<uint8_t> original = Datagram(5);
  for (uint64_t seed = 0; seed < 100; ++seed) {
    Random random(seed);
    std::vector<uint8_t> frame = original;
    FlipBit(frame, random);
    int changed = 0;
    for (size_t i = 0; i < frame.size(); ++i) {
      changed += std::popcount(static_cast<uint8_t>(frame[i] ^ original[i]));
    }
    EXPECT_TRUE(std::equal(original.begin(), original.begin() + 14, frame.begin()));
    EXPECT_EQ(changed, 1);
  }
}

TEST(CorruptPacket, SwapWordsChangesThePayloadAndKeepsTheSum) {
  const std::vector<uint8_t> original = Datagram(5);
  for (uint64_t seed = 0; seed < 100; ++seed) {
    Random random(seed);
    std::vector<uint8_t> frame = original;
    EXPECT_TRUE(SwapWords(frame, random));
    EXPECT_NE(frame, original);
    EXPECT_EQ(Sum(frame), Sum(original));
    EXPECT_TRUE(std::equal(original.begin(), original.begin() + kPayload, frame.begin()));
  }
}

TEST(CorruptPacket, SwapWordsLeavesWhatHasNoTwoDifferentWords) {
  Random random(1);
  std::vector<uint8_t> one = Datagram(1), other(10), zeros = Datagram(4);
  std::fill(zeros.begin() + kPayload, zeros.end(), 0);
  EXPECT_FALSE(SwapWords(one, random));
  EXPECT_FALSE(SwapWords(other, random));
  EXPECT_FALSE(SwapWords(zeros, random));
}

}  // namespace
}  // namespace cleave
