// The ring has fixed slots. The kernel fills a slot and hands it over by its status word. Next
// gives it back.
#include "harness/cluster/network/packet_socket.h"

#include <arpa/inet.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <sys/mman.h>
#include <sys/socket.h>

#include <atomic>

namespace cleave {
namespace {

constexpr size_t kSlot = 2048;  // a header and a frame of 1,514 bytes
constexpr size_t kSlots = 4096;
constexpr size_t kBlock = 64 * 1024;

void SetOption(int fd, int option, const void* value, socklen_t size) {
  Checked(setsockopt(fd, SOL_PACKET, option, value, size), "configuring a packet socket");
}

std::atomic_ref<uint32_t> Status(tpacket2_hdr* slot) { return std::atomic_ref(slot->tp_status); }

}  // namespace

PacketSocket::PacketSocket()
    : fd_(Checked(socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC, 0), "making a packet socket")) {
  const int yes = 1, version = TPACKET_V2;
  SetOption(fd(), PACKET_IGNORE_OUTGOING, &yes, sizeof yes);
  SetOption(fd(), PACKET_VERSION, &version, sizeof version);
  const tpacket_req ring = {kBlock, kSlot * kSlots / kBlock, kSlot, kSlots};
  SetOption(fd(), PACKET_RX_RING, &ring, sizeof ring);
  void* memory = mmap(nullptr, kSlot * kSlots, PROT_READ | PROT_WRITE, MAP_SHARED, fd(), 0);
  if (memory == MAP_FAILED) ThrowErrno("mapping the ring of a packet socket");
  ring_ = static_cast<uint8_t*>(memory);
  sockaddr_ll everything = {};
  everything.sll_family = AF_PACKET;
  everything.sll_protocol = htons(ETH_P_ALL);
  if (bind(fd(), reinterpret_cast<sockaddr*>(&everything), sizeof everything) < 0) {
    const int error = errno;
    munmap(ring_, kSlot * kSlots);
    ThrowErrno("binding a packet socket", error);
  }
}

PacketSocket::~PacketSocket() { munmap(ring_, kSlot * kSlots); }

std::optional<PacketSocket::Frame> PacketSocket::Next() {
  const auto slot = [this](size_t i) {
    return reinterpret_cast<tpacket2_hdr*>(ring_ + i % kSlots * kSlot);
  };
  if (held_) Status(slot(next_ - 1)).store(TP_STATUS_KERNEL, std::memory_order_release);
  tpacket2_hdr* header = slot(next_);
  held_ = (Status(header).load(std::memory_order_acquire) & TP_STATUS_USER) != 0;
  if (!held_) return std::nullopt;
  ++next_;
  if (header->tp_snaplen < header->tp_len) return Next();  // too long for the slot
  const uint8_t* begin = reinterpret_cast<uint8_t*>(header);
  const auto* from =
      reinterpret_cast<const sockaddr_ll*>(begin + TPACKET_ALIGN(sizeof(tpacket2_hdr)));
  return Frame{from->sll_ifindex, {begin + header->tp_mac, header->tp_snaplen}};
}

void PacketSocket::Send(int interface, Bytes frame) {
  sockaddr_ll to = {};
  to.sll_family = AF_PACKET;
  to.sll_ifindex = interface;
  (void)!sendto(fd(), frame.data(), frame.size(), MSG_DONTWAIT, reinterpret_cast<sockaddr*>(&to),
                sizeof to);
}

}  // namespace cleave
