// Measures disturbances of packets with ordinary programs on two nodes.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <format>
#include <fstream>
#include <set>
#include <sstream>

#include "harness/base/temporary_directory_test.h"
#include "harness/cluster/cluster_test_main.h"
#include "harness/cluster/local_cluster.h"
#include "harness/cluster/network/packet_socket.h"
#include "harness/run/eventually_test.h"
#include "harness/run/faults/link_gate.h"

namespace cleave {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::StartsWith;
using namespace std::chrono_literals;

// The server returns what it gets, by UDP and by TCP.
constexpr const char* kServer = R"(
  use IO::Socket::INET; $| = 1;
  my $udp = IO::Socket::INET->new(LocalPort => 7, Proto => 'udp') or die $!;
  my $tcp = IO::Socket::INET->new(LocalPort => 7, Listen => 9) or die $!;
  print "ready\n";
  if (fork) { while (defined $udp->recv(my $m, 9000)) { $udp->send($m) } }
  while (my $c = $tcp->accept) { while (sysread $c, my $m, 9000) { syswrite $c, $m } }
)";
// Prints the numbers that came back, in their order.
constexpr const char* kSendNumbers = R"(
  use IO::Socket::INET;
  my $udp = IO::Socket::INET->new(PeerAddr => 'n1', PeerPort => 7, Proto => 'udp') or die $!;
  vec(my $set, $udp->fileno, 1) = 1;
  sub take {
    while (select my $ready = $set, undef, undef, $_[0]) { $udp->recv(my $m, 99); print "$m " }
  }
  for my $i (1 .. 500) { $udp->send($i); take(0.001) }
  take(0.5);
)";
// Prints the milliseconds of the fastest of ten round trips.
constexpr const char* kPing = R"(
  use IO::Socket::INET; use Time::HiRes 'time';
  my $udp = IO::Socket::INET->new(PeerAddr => 'n1', PeerPort => 7, Proto => 'udp') or die $!;
  my $best = 1e9;
  for (1 .. 10) {
    my $begin = time; $udp->send($_); $udp->recv(my $m, 99);
    my $took = 1000 * (time - $begin); $best = $took if $took < $best;
  }
  printf "%.2f", $best;
)";
// Sends 100,000 bytes over TCP. Prints how many came back changed, and the milliseconds it took.
constexpr const char* kTransfer = R"(
  use IO::Socket::INET; use Time::HiRes 'time';
  my $tcp = IO::Socket::INET->new(PeerAddr => 'n1', PeerPort => 7) or die $!;
  my $sent = join '', map { pack 'n', $_ } 1 .. 50000;
  my ($begin, $got) = (time, '');
  if (!fork) { syswrite $tcp, $sent; exit }
  while (length $got < length $sent) { sysread $tcp, $got, 9000, length $got or die $! }
  my $changed = ($got ^ $sent) =~ tr/\0//c;
  printf "%d %.0f", $changed, 1000 * (time - $begin);
)";

// Sends 50 numbers at once, and prints them as they come back.
constexpr const char* kSendAtOnce = R"(
  use IO::Socket::INET; $| = 1;
  my $udp = IO::Socket::INET->new(PeerAddr => 'n1', PeerPort => 7, Proto => 'udp') or die $!;
  $udp->send($_) for 1 .. 50;
  print 'sent';
  for (1 .. 50) { $udp->recv(my $m, 99); print " $m" }
)";

/// n2 sends to n1. Only the link from n2 to n1 is disturbed.
class Disturbances : public testing::Test {
 protected:
  void SetUp() override {
    if (!WhyNoCluster().empty()) GTEST_SKIP() << WhyNoCluster();
    cluster_ = MakeLocalCluster(io_, {.nodes = 3, .run_directory = directory_});
    const ScopedFd packets(socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC, 0));
    if (packets.get() < 0) GTEST_SKIP() << "this machine has no packet sockets";
    Run(0, kServer, "ready\n");
  }

  Network& network() { return cluster_->network(); }

  /// Runs a perl program until it ends, or until it has printed `ready`. Returns what it printed.
  std::string Run(int index, const char* script, const std::string& ready = "") {
    Node& node = *cluster_->nodes()[index];
    Program program;
    program.argv = {"/usr/bin/perl", "-e", script};
    program.log = "run" + std::to_string(++runs_);
    bool started = false;
    asio::co_spawn(io_, node.Start(program), [&](std::exception_ptr error) {
      if (error) std::rethrow_exception(error);
      started = true;
    });
    const auto printed = [&] { return Read(node.log_directory() / program.log); };
    Eventually(io_,
               [&] { return started && (ready.empty() ? !node.Running() : printed() == ready); });
    return printed();
  }

  /// Waits until the program ends that Run has left on n2. Returns all that it printed.
  std::string Rest() {
    const Node& node = *cluster_->nodes()[1];
    Eventually(io_, [&] { return !node.Running(); });
    return Read(node.log_directory() / ("run" + std::to_string(runs_)));
  }

  static std::string Read(const std::filesystem::path& path) {
    std::ifstream file(path);
    return {std::istreambuf_iterator<char>(file), {}};
  }

  std::vector<double> Numbers(const char* script) {
    std::istringstream text(Run(1, script));
    return {std::istream_iterator<double>(text), {}};
  }

  void Disturb(Disturbance disturbance) {
    disturbance.seed = 1;
    network().Disturb(disturbance, std::vector<Link>{{1, 0}});
    EXPECT_THAT(network().DisturbedLinks(disturbance.kind), ElementsAre(Link(1, 0)));
  }

  uint64_t Held() { return network().HeldPackets(std::vector<Link>{{1, 0}}); }

  void Calm(Disturbance::Kind kind) {
    network().Disturb({.kind = kind}, {});
    EXPECT_THAT(network().DisturbedLinks(kind), IsEmpty());
  }

  asio::io_context io_;
  TemporaryDirectory directory_;
  std::unique_ptr<Cluster> cluster_;
  int runs_ = 0;
};

TEST_F(Disturbances, DelayMakesEveryRoundTripLonger) {
  const double before = Numbers(kPing)[0];
  Disturb({.kind = Disturbance::kDelay, .delay = 30ms});
  const double delayed = Numbers(kPing)[0];
  EXPECT_GE(delayed, 30);
  EXPECT_LT(delayed, 200);
  EXPECT_EQ(network().DisturbedPackets(Disturbance::kDelay), 10u);
  Calm(Disturbance::kDelay);
  const double after = Numbers(kPing)[0];
  EXPECT_LT(after, 30);
  printf("round trip: %.2f ms, with a delay of 30 ms %.2f, healed %.2f\n", before, delayed, after);
}

TEST_F(Disturbances, LossLosesItsShareOfDatagrams) {
  Disturb({.kind = Disturbance::kLoss, .share = 0.3});
  const size_t arrived = Numbers(kSendNumbers).size();
  EXPECT_GT(arrived, 250u);
  EXPECT_LT(arrived, 420u);
  EXPECT_EQ(network().Traffic().at({1, 0}).dropped, network().DisturbedPackets(Disturbance::kLoss));
  printf("%zu of 500 datagrams arrived, %llu were lost\n", arrived,
         static_cast<unsigned long long>(network().DisturbedPackets(Disturbance::kLoss)));
}

TEST_F(Disturbances, DuplicatesArriveTwice) {
  Disturb({.kind = Disturbance::kDuplicate, .share = 0.5});
  const std::vector<double> numbers = Numbers(kSendNumbers);
  const std::set<double> different(numbers.begin(), numbers.end());
  EXPECT_GT(different.size(), 450u);
  EXPECT_GT(numbers.size(), different.size() + 150);
  printf("%zu datagrams arrived for 500\n", numbers.size());
}

TEST_F(Disturbances, ReorderLetsLaterDatagramsOvertake) {
  Disturb({.kind = Disturbance::kReorder, .share = 0.2, .delay = 10ms});
  const std::vector<double> numbers = Numbers(kSendNumbers);
  EXPECT_GT(numbers.size(), 450u);
  EXPECT_FALSE(std::is_sorted(numbers.begin(), numbers.end()));
  EXPECT_GT(network().DisturbedPackets(Disturbance::kReorder), 20u);
}

TEST_F(Disturbances, CorruptDataNeverReachesAnApplicationUnlessTheChecksumFits) {
  Disturb({.kind = Disturbance::kCorrupt, .share = 0.1});
  EXPECT_EQ(Numbers(kTransfer)[0], 0);
  EXPECT_GT(network().DisturbedPackets(Disturbance::kCorrupt), 0u);
  Disturb({.kind = Disturbance::kCorrupt, .share = 0.5, .checksum_fits = true});
  EXPECT_GT(Numbers(kTransfer)[0], 0);
}

TEST_F(Disturbances, AResetClosesTheConnectionOfBoth) {
  Disturb({.kind = Disturbance::kReset});
  EXPECT_THAT(Run(1, R"(
    use IO::Socket::INET; $SIG{PIPE} = 'IGNORE'; $| = 1;
    my $tcp = IO::Socket::INET->new(PeerAddr => 'n1', PeerPort => 7) or die $!;
    for (1 .. 500) {
      syswrite $tcp, 'hello' or print("$!\n"), exit;
      select undef, undef, undef, 0.01;
    }
  )"),
              testing::AnyOf(StartsWith("Connection reset by peer"), "Broken pipe\n"));
  EXPECT_GT(network().DisturbedPackets(Disturbance::kReset), 0u);
}

TEST_F(Disturbances, ASlowLinkTakesItsTime) {
  Disturb({.kind = Disturbance::kRate, .kilobits = 2'000});
  const double took = Numbers(kTransfer)[1];
  EXPECT_GT(took, 350);  // 400 ms for the data alone; a burst may be in flight at the end
  printf("100,000 bytes at 2 Mbit/s took %.0f ms\n", took);
}

TEST_F(Disturbances, ALinkThatFlapsLosesAllDatagramsForAWhileAgainAndAgain) {
  Disturb({.kind = Disturbance::kFlap, .delay = 20ms});
  const std::vector<double> numbers = Numbers(kSendNumbers);
  const size_t lost = 500 - numbers.size();
  size_t gaps = 0;
  for (size_t i = 1; i < numbers.size(); ++i) gaps += numbers[i] > numbers[i - 1] + 1;
  EXPECT_EQ(network().DisturbedPackets(Disturbance::kFlap), lost);
  EXPECT_GT(gaps, 5u);
  EXPECT_GT(lost, 2 * gaps);
  printf("%zu of 500 datagrams were lost, in %zu gaps\n", lost, gaps);
}

TEST_F(Disturbances, HeldDatagramsArriveInTheirOrderAtTheEnd) {
  Disturb({.kind = Disturbance::kHold});
  Run(1, kSendAtOnce, "sent");
  Eventually(io_, [&] { return Held() == 50; });
  Calm(Disturbance::kHold);
  EXPECT_EQ(Held(), 0u);
  std::string all = "sent";
  for (int i = 1; i <= 50; ++i) all += " " + std::to_string(i);
  EXPECT_EQ(Rest(), all);
}

TEST_F(Disturbances, TheEndOfAnotherDisturbanceReleasesNoHeldPacket) {
  Disturb({.kind = Disturbance::kHold});
  Disturb({.kind = Disturbance::kDelay, .delay = 1h});
  Run(1, kSendAtOnce, "sent");
  Eventually(io_, [&] { return network().DisturbedPackets(Disturbance::kDelay) == 50; });
  EXPECT_EQ(Held(), 0u);  // they have not come that far
  Calm(Disturbance::kDelay);
  EXPECT_EQ(Held(), 50u);
}

TEST_F(Disturbances, TcpGoesOnAfterAHold) {
  Disturb({.kind = Disturbance::kHold});
  const std::string script = "$| = 1; print 'begun ';" + std::string(kTransfer);
  Run(1, script.c_str(), "begun ");
  Eventually(io_, [&] { return Held() > 1; });  // TCP repeats itself
  Calm(Disturbance::kHold);
  EXPECT_THAT(Rest(), StartsWith("begun 0 "));  // no byte was changed
}

// Once the file exists, sends data, a FIN, a reset, a keepalive, a SYN and an empty datagram.
constexpr const char* kSendEachKind = R"(
  use IO::Socket::INET; use Socket ':all'; $| = 1;
  my @to = (PeerAddr => 'n1', PeerPort => 7);
  my ($data, $fin, $reset, $idle) = map { IO::Socket::INET->new(@to) or die $! } 1 .. 4;
  print 'ready';
  select undef, undef, undef, 0.01 until -e $file;
  syswrite $data, 'hello';
  shutdown $fin, 1;
  $reset->setsockopt(SOL_SOCKET, SO_LINGER, pack 'ii', 1, 0); close $reset;
  $idle->setsockopt(IPPROTO_TCP, TCP_KEEPIDLE, 1); $idle->setsockopt(SOL_SOCKET, SO_KEEPALIVE, 1);
  IO::Socket::INET->new(@to, Proto => 'udp')->send('');
  print IO::Socket::INET->new(@to, Timeout => 1.5) ? ' connected' : ' waited';
)";

class OneOpenLink : public LinkGate {
 public:
  explicit OneOpenLink(Link open) : open_(std::move(open)) {}
  int64_t Advance(int64_t now) override { return now + 10'000'000; }
  bool Admit(Link link, size_t, int64_t, int64_t) override { return link == open_; }

 private:
  const Link open_;
};

/// kKinds stands for a cut.
class ClosedLinks : public Disturbances, public testing::WithParamInterface<Disturbance::Kind> {
 protected:
  /// How many packets IP has passed on to the protocols of n1.
  int64_t Delivered() {
    constexpr int kColumnOfInDelivers = 9;
    const pid_t server = cluster_->nodes()[0]->Processes().at(0).pid;
    std::istringstream counters(Read(std::format("/proc/{}/net/snmp", server)));
    std::string word;
    std::getline(counters, word);
    for (int i = 0; i <= kColumnOfInDelivers; ++i) counters >> word;
    return std::stoll(word);
  }
};

TEST_P(ClosedLinks, NoKindOfPacketGetsThrough) {
  const std::filesystem::path file = cluster_->nodes()[1]->log_directory() / "closed";
  Run(1, std::format("my $file = '{}';{}", file.native(), kSendEachKind).c_str(), "ready");
  const std::vector<Link> links = {{1, 0}, {0, 1}};
  if (GetParam() == Disturbance::kKinds) {
    network().Cut(links);
  } else {
    network().Disturb({.kind = GetParam(), .gate = std::make_shared<OneOpenLink>(Link(0, 1))},
                      links);
  }
  const int64_t before = Delivered();
  EXPECT_GT(before, 0);
  std::ofstream{file};
  EXPECT_EQ(Rest(), "ready waited");
  EXPECT_EQ(Delivered(), before);
}

INSTANTIATE_TEST_SUITE_P(Each, ClosedLinks,
                         testing::Values(Disturbance::kKinds, Disturbance::kLoss,
                                         Disturbance::kHold, Disturbance::kGate));

TEST_F(Disturbances, AClosedGateAcknowledgesWhatItsOppositeLinkCarries) {
  const std::filesystem::path file = cluster_->nodes()[1]->log_directory() / "closed";
  // The server's echo stays at the gate. 21521 asks how many bytes lack their acknowledgement.
  Run(1,
      std::format("my $file = '{}';{}", file.native(), R"(
    use IO::Socket::INET; $| = 1;
    my $tcp = IO::Socket::INET->new(PeerAddr => 'n1', PeerPort => 7) or die $!;
    print 'ready';
    select undef, undef, undef, 0.01 until -e $file;
    syswrite $tcp, 'hello';
    my $left = pack 'i', 1;
    ioctl $tcp, 21521, $left while unpack 'i', $left;
    $tcp->blocking(0);
    print sysread($tcp, my $echo, 9) ? ' echoed' : ' acknowledged';
  )")
          .c_str(),
      "ready");
  network().Disturb({.kind = Disturbance::kGate, .gate = std::make_shared<OneOpenLink>(Link(1, 0))},
                    std::vector<Link>{{1, 0}, {0, 1}});
  std::ofstream{file};
  EXPECT_EQ(Rest(), "ready acknowledged");
}

TEST_F(Disturbances, KindsAddUpAndEndOneByOne) {
  Disturb({.kind = Disturbance::kDelay, .delay = 20ms});
  Disturb({.kind = Disturbance::kDuplicate});
  EXPECT_GE(Numbers(kPing)[0], 0);
  Calm(Disturbance::kDelay);
  EXPECT_THAT(network().DisturbedLinks(Disturbance::kDuplicate), ElementsAre(Link(1, 0)));
  Calm(Disturbance::kDuplicate);
  EXPECT_GT(network().DisturbedPackets(Disturbance::kDuplicate), 0u);
  EXPECT_GT(network().DisturbedPackets(Disturbance::kDelay), 0u);
}

TEST_F(Disturbances, ACutLinkStaysCutWhileItIsDisturbed) {
  Disturb({.kind = Disturbance::kDuplicate});
  network().Cut(std::vector<Link>{{1, 0}});
  EXPECT_THAT(Numbers(kSendNumbers), IsEmpty());
  EXPECT_EQ(network().DroppedPackets(), 500u);
  EXPECT_EQ(network().Traffic().at({1, 0}).dropped, 500u);
  EXPECT_EQ(network().Traffic().at({1, 0}).passed, 0u);
  network().Cut({});
  EXPECT_GT(Numbers(kSendNumbers).size(), 900u);
}

TEST_F(Disturbances, OtherLinksAreLeftAlone) {
  Disturb({.kind = Disturbance::kLoss});
  EXPECT_NE(Run(2, kPing), "");
  EXPECT_EQ(network().DisturbedPackets(Disturbance::kLoss), 0u);
}

}  // namespace
}  // namespace cleave
