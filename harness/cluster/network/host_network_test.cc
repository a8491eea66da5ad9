// Measures a host's faults and its port guard with sockets in three net namespaces.
#include "harness/cluster/network/host_network.h"

#include <arpa/inet.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/cluster/cluster_test_main.h"
#include "harness/cluster/network/local_network.h"
#include "harness/cluster/network/net_namespace.h"
#include "harness/cluster/network/port_guard.h"
#include "harness/run/eventually_test.h"

namespace cleave {
namespace {

/// Node 0 is the host, and node 1 its struck peer. The parameter begins each address.
class OnAHost : public testing::TestWithParam<std::string> {
 protected:
  void SetUp() override {
    if (!WhyNoCluster().empty()) GTEST_SKIP() << WhyNoCluster();
    const bool ipv6 = Ip(0).family() == AF_INET6;
    if (ipv6 && !std::filesystem::exists("/proc/net/if_inet6")) GTEST_SKIP() << "there is no IPv6";
    bridge_.emplace(3);
    for (int node = 0; ipv6 && node < 3; ++node) {
      const InNetNamespace there(bridge_->net_namespace(node));
      NetlinkRequest add(RTM_NEWADDR, NLM_F_CREATE, ifaddrmsg{AF_INET6, 64, IFA_F_NODAD, 0, 1000});
      NetlinkSocket().Send(add.Add(IFA_LOCAL, Ip(node).bytes.data(), 16), "adding an address");
      Eventually(io_, [&] { return Ip(node).IsOfThisMachine(); });
    }
    Eventually(io_, [&] { return ReachesTheHost(1) && ReachesTheHost(2); });
    inside_.emplace(bridge_->net_namespace(0));
    host_.emplace(std::vector<NodePaths>{{{Ip(0)}}, {{Ip(1)}}, {{Ip(2)}}}, 0);
    server_ = Open(0, SOCK_DGRAM);
  }

  static std::string Text(int node) { return GetParam() + std::to_string(node + 1); }
  static IpAddress Ip(int node) { return IpAddress::Parse(Text(node)); }

  /// Node 0 binds port 7, and the others connect to it.
  ScopedFd Open(int node, int type) {
    const InNetNamespace there(bridge_->net_namespace(node));
    ScopedFd fd(socket(Ip(0).family(), type, 0));
    sockaddr_storage address = Ip(0).SocketAddress();
    const uint16_t port = htons(7);
    memcpy(reinterpret_cast<char*>(&address) + offsetof(sockaddr_in, sin_port), &port, sizeof port);
    const auto* to = reinterpret_cast<sockaddr*>(&address);
    Checked(node == 0 ? bind(fd.get(), to, sizeof address) : connect(fd.get(), to, sizeof address),
            "opening a socket");
    const timeval patience = {30, 0};
    setsockopt(fd.get(), SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
    return fd;
  }

  /// On a busy machine a new link may drop its first packets. A refused connection shows that both
  /// directions work, and leaves no packet behind.
  bool ReachesTheHost(int node) {
    try {
      Open(node, SOCK_STREAM);
    } catch (const std::system_error& error) {
      return error.code().value() == ECONNREFUSED;
    }
    return false;
  }

  void Send(int from, const std::string& text) {
    Checked(send(Open(from, SOCK_DGRAM).get(), text.data(), text.size(), 0), "send");
  }

  static std::string Take(const ScopedFd& fd) {
    char text[99];
    const ssize_t size = recv(fd.get(), text, sizeof text, 0);
    return size < 0 ? strerror(errno) : std::string(text, size);
  }

  const std::vector<Link> link_ = {{1, 0}};
  asio::io_context io_;
  std::optional<LocalNetwork> bridge_;
  std::optional<InNetNamespace> inside_;
  std::optional<HostNetwork> host_;
  ScopedFd server_;
};

TEST_P(OnAHost, ACutDropsOnlyItsLinkAndEndsWithItsOwner) {
  host_->Cut(std::vector<Link>{{0, 2}, {1, 0}, {2, 1}});
  EXPECT_EQ(host_->CutLinks(), link_);
  Send(1, "cut");
  Send(2, "open");
  EXPECT_EQ(Take(server_), "open");
  Eventually(io_, [&] { return host_->DroppedPackets() == 1; });
  host_.reset();
  Send(1, "healed");
  EXPECT_EQ(Take(server_), "healed");
}

TEST_P(OnAHost, ACutFollowsItsNodeToAnotherAddress) {
  host_->Cut(link_);
  host_->SetPaths({{{Ip(0)}}, {}, {{Ip(1)}}});
  EXPECT_EQ(host_->CutLinks(), link_);
  Send(1, "now the third node's");
  EXPECT_EQ(Take(server_), "now the third node's");
  host_->SetPaths({{{Ip(0)}}, {{Ip(2)}}, {{Ip(1)}}});
  EXPECT_EQ(host_->CutLinks(), link_);
  Send(2, "cut");
  Send(1, "open");
  EXPECT_EQ(Take(server_), "open");
  Eventually(io_, [&] { return host_->DroppedPackets() == 1; });
}

TEST_P(OnAHost, ACutDropsWhatComesFromAnyAddressOfItsNode) {
  host_->SetPaths({{{Ip(0)}}, {{Ip(1), Ip(2)}}});
  host_->Cut(link_);
  Send(1, "cut");
  Send(2, "cut");
  Eventually(io_, [&] { return host_->DroppedPackets() == 2; });
  host_->Cut({});
  Send(2, "healed");
  EXPECT_EQ(Take(server_), "healed");
}

TEST_P(OnAHost, HeldPacketsArriveLaterInTheirOrder) {
  host_->Disturb({.kind = Disturbance::kHold}, link_);
  EXPECT_EQ(host_->DisturbedLinks(Disturbance::kHold), link_);
  for (const uint64_t i : {1, 2}) {
    Send(1, std::to_string(i));
    Eventually(io_, [&] { return host_->HeldPackets(link_) == i; });
  }
  Send(2, "free");
  EXPECT_EQ(Take(server_), "free");
  host_->Disturb({.kind = Disturbance::kHold}, {});
  EXPECT_EQ(Take(server_), "1");
  EXPECT_EQ(Take(server_), "2");
}

TEST_P(OnAHost, ALostPacketNeverArrivesAndADuplicateTwice) {
  host_->Disturb({.kind = Disturbance::kLoss}, link_);
  Send(1, "lost");
  Eventually(io_, [&] { return host_->DisturbedPackets(Disturbance::kLoss) == 1; });
  host_->Disturb({.kind = Disturbance::kLoss}, {});
  host_->Disturb({.kind = Disturbance::kDuplicate}, link_);
  Send(1, "twice");
  EXPECT_EQ(Take(server_), "twice");
  EXPECT_EQ(Take(server_), "twice");
  EXPECT_EQ(host_->DisturbedPackets(Disturbance::kDuplicate), 1u);
}

TEST_P(OnAHost, ACorruptPacketArrivesOnlyIfItsChecksumFits) {
  host_->Disturb({.kind = Disturbance::kCorrupt}, link_);
  for (int i = 0; i < 20; ++i) Send(1, "one bit of this is flipped");
  Eventually(io_, [&] { return host_->DisturbedPackets(Disturbance::kCorrupt) == 20; });
  host_->Disturb({.kind = Disturbance::kCorrupt, .checksum_fits = true}, link_);
  Send(1, "abcd");
  EXPECT_EQ(Take(server_), "cdab");
}

TEST_P(OnAHost, AResetReachesBothEnds) {
  const ScopedFd listener = Open(0, SOCK_STREAM);
  ASSERT_EQ(listen(listener.get(), 1), 0);
  const ScopedFd client = Open(1, SOCK_STREAM), served(accept(listener.get(), nullptr, nullptr));
  host_->Disturb({.kind = Disturbance::kReset}, link_);
  ASSERT_EQ(send(client.get(), "x", 1, 0), 1);
  EXPECT_EQ(Take(client), strerror(ECONNRESET));
  EXPECT_EQ(Take(served), strerror(ECONNRESET));
}

TEST_P(OnAHost, ItRefusesLinksThatItCannotTellApartAndASecondRun) {
  const auto refused = [](int own, int peer, const char* why) {
    const std::vector<NodePaths> addresses = {{{Ip(own)}}, {{Ip(peer)}}};
    EXPECT_THAT([&] { const HostNetwork second(addresses, 0); },
                testing::ThrowsMessage<std::runtime_error>(testing::HasSubstr(why)));
  };
  refused(0, 0, "shares the address");
  refused(1, 2, "none of its interfaces");
  refused(0, 1, "another run");
}

TEST_P(OnAHost, ThePortGuardAdmitsOnlyItsAddressesAndSparesOtherServices) {
  PortGuard guard("guard", {Text(2)});
  const std::vector<uint16_t> ports = {7};
  EXPECT_THROW(guard.Close(ports), std::runtime_error);
  server_.Close();
  guard.Close(ports);
  server_ = Open(0, SOCK_DGRAM);
  guard.Close(ports);
  Send(1, "stranger");
  Send(2, "admitted");
  EXPECT_EQ(Take(server_), "admitted");
}

INSTANTIATE_TEST_SUITE_P(Families, OnAHost, testing::Values("10.42.0.", "fd42::"));

}  // namespace
}  // namespace cleave
