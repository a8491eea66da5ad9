// The format is pcap with nanoseconds: a header, and for each packet its time, its length and its
// bytes. See pcap-savefile(5).
#include "harness/cluster/network/packet_capture.h"

#include <arpa/inet.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <time.h>

#include <string>

#include "harness/cluster/network/net_namespace.h"

namespace cleave {
namespace {

constexpr uint32_t kLongest = 1 << 18;  // no packet is longer
constexpr int kBuffer = 32 << 20;       // of packets that wait for the thread

struct FileHeader {
  uint32_t magic = 0xa1b23c4d;  // times have nanoseconds
  uint16_t major = 2, minor = 4;
  uint32_t zone = 0, precision = 0;
  uint32_t longest = kLongest;
  uint32_t link = 1;  // Ethernet
};

struct PacketHeader {
  uint32_t seconds, nanoseconds, captured, length;
};

template <class T>
void WriteBytes(std::ofstream& file, const T& value) {
  file.write(reinterpret_cast<const char*>(&value), sizeof value);
}

/// Hears everything on eth0 of the namespace, in both directions.
ScopedFd Listen(int net_namespace) {
  const InNetNamespace inside(net_namespace);
  ScopedFd heard(
      Checked(socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, htons(ETH_P_ALL)),
              "making a packet socket"));
  const int yes = 1;
  Checked(setsockopt(heard.get(), SOL_SOCKET, SO_TIMESTAMPNS, &yes, sizeof yes),
          "asking for times");
  if (setsockopt(heard.get(), SOL_SOCKET, SO_RCVBUFFORCE, &kBuffer, sizeof kBuffer) < 0) {
    setsockopt(heard.get(), SOL_SOCKET, SO_RCVBUF, &kBuffer, sizeof kBuffer);
  }
  return heard;
}

timespec TimeOf(msghdr& message) {
  timespec time = {};
  for (cmsghdr* part = CMSG_FIRSTHDR(&message); part != nullptr;
       part = CMSG_NXTHDR(&message, part)) {
    if (part->cmsg_type == SO_TIMESTAMPNS) memcpy(&time, CMSG_DATA(part), sizeof time);
  }
  return time;
}

}  // namespace

PacketCapture::PacketCapture(const std::vector<Source>& sources)
    : stop_(Checked(eventfd(0, EFD_CLOEXEC), "eventfd")) {
  for (const Source& source : sources) {
    taps_.push_back(
        {Listen(source.net_namespace), source.file, std::ofstream(source.file, std::ios::binary)});
    WriteBytes(taps_.back().file, FileHeader());
    if (!taps_.back().file.flush()) ThrowErrno("writing " + source.file.string());
  }
  thread_ = std::thread([this] { Run(); });
}

PacketCapture::~PacketCapture() {
  const uint64_t one = 1;
  (void)!write(stop_.get(), &one, sizeof one);
  thread_.join();
  for (Tap& tap : taps_) {
    Drain(tap);
    tpacket_stats stats = {};
    socklen_t size = sizeof stats;
    getsockopt(tap.socket.get(), SOL_PACKET, PACKET_STATISTICS, &stats, &size);
    if (stats.tp_drops == 0) continue;
    std::ofstream(tap.path.string() + ".missing")
        << stats.tp_drops << " packets are missing: the machine was too busy.\n";
  }
}

void PacketCapture::Run() {
  std::vector<pollfd> waiting = {{stop_.get(), POLLIN, 0}};
  for (const Tap& tap : taps_) waiting.push_back({tap.socket.get(), POLLIN, 0});
  while (poll(waiting.data(), waiting.size(), -1) >= 0 && !waiting[0].revents) {
    for (size_t i = 0; i < taps_.size(); ++i) {
      if (waiting[i + 1].revents) Drain(taps_[i]);
    }
  }
}

/// Writes the packets that wait.
void PacketCapture::Drain(Tap& tap) {
  static thread_local std::vector<char> bytes(kLongest);
  for (;;) {
    iovec data = {bytes.data(), bytes.size()};
    alignas(cmsghdr) char control[128];
    msghdr message = {};
    message.msg_iov = &data;
    message.msg_iovlen = 1;
    message.msg_control = control;
    message.msg_controllen = sizeof control;
    const ssize_t size = recvmsg(tap.socket.get(), &message, 0);
    if (size < 0) return;
    const timespec time = TimeOf(message);
    const auto length = static_cast<uint32_t>(size);
    WriteBytes(tap.file, PacketHeader{static_cast<uint32_t>(time.tv_sec),
                                      static_cast<uint32_t>(time.tv_nsec), length, length});
    tap.file.write(bytes.data(), size);
  }
}

}  // namespace cleave
