// See trial_cluster.h.
#include "harness/controller/trial_cluster.h"

#include <cmath>
#include <optional>
#include <stdexcept>

#include "harness/controller/mechanisms.h"
#include "harness/run/generator.h"
#include "harness/run/nodes.h"
#include "harness/run/two_configurations.h"
#include "targets/http_client.h"

namespace cleave {
namespace {

constexpr int kNodes = 3;
constexpr uint16_t kQuestions = 8;
constexpr int64_t kStartTime = 20 * kSecond;
constexpr double kLongRoundTrip = 5;  // milliseconds
constexpr double kWrongTime = 0.2;    // seconds, which a busy machine may need for an answer

constexpr const char* kServer = R"(
  use strict; use IO::Socket::INET; use POSIX 'WNOHANG'; use Time::HiRes qw(time sleep);
  my ($version, $restarts, %work) = (shift, 0);
  sub begin {
    my $work = shift;
    my $pid = fork // die $!;
    if ($pid) { $work{$pid} = $work; return }
    $SIG{CHLD} = 'DEFAULT';
    $work->();
  }
  $SIG{CHLD} = sub {
    while ((my $pid = waitpid -1, WNOHANG) > 0) { $restarts++; begin(delete $work{$pid}) }
  };
  my $echo = IO::Socket::INET->new(LocalPort => 7, Proto => 'udp') or die $!;
  my $questions = IO::Socket::INET->new(LocalPort => 8, Listen => 9, ReuseAddr => 1) or die $!;
  begin(sub { while (1) { $echo->send($_) if defined $echo->recv($_, 9000) } });
  begin(sub {
    my $memory = 'x' x 30_000_000;  # the largest process
    my @others = map { IO::Socket::INET->new(PeerAddr => $_, PeerPort => 7, Proto => 'udp') } @ARGV;
    while (1) { $_->send('hello') for @others; sleep 0.01 }
  });

  sub ping {
    my ($node, $count, $bytes) = @_;
    my $udp = IO::Socket::INET->new(PeerAddr => $node, PeerPort => 7, Proto => 'udp') or die $!;
    vec(my $set, $udp->fileno, 1) = 1;
    my ($begin, $end, $answers, $overtaken, $last, $best) = (time, time, 0, 0, 0, 1e6);
    my $take = sub {
      while (select(my $ready = $set, undef, undef, $_[0]) > 0) {
        defined $udp->recv(my $answer, 9000) or next;
        my ($number, $sent) = split ' ', $answer;
        $end = time;
        $best = 1000 * ($end - $sent) if 1000 * ($end - $sent) < $best;
        $answers++; $overtaken++ if $number < $last; $last = $number;
      }
    };
    for (1 .. $count) { $udp->send("$_ " . time . ' ' . 'x' x $bytes); $take->(0.001) }
    $take->($answers < $count ? 0.15 : 0.02);
    sprintf '{"answers":%d,"overtaken":%d,"ms":%.2f,"seconds":%.3f}', $answers, $overtaken, $best,
            $end - $begin;
  }
  sub spin {
    my ($end, $last, $stood, $first, $final) = (time + 1, time, 0);
    while ($last < $end) {
      my $now = time;
      my $gap = $now - $last;
      $last = $now;
      next if $gap < 0.03;  # others may run for so long
      $stood += $gap, $final = $now if $first;  # counts from the end of one gap to that of another
      $first //= $now;
    }
    sprintf '%.3f', $final ? 1 - $stood / ($final - $first) : 1;
  }
  sub disk {
    my ($begin, $file) = time;
    my $done = open($file, '>>', 'file') && syswrite($file, 'x' x 4096) && $file->sync;
    my $error = $done ? '' : "$!";
    sprintf '{"ms":%.1f,"error":"%s"}', 1000 * (time - $begin), $error;
  }
  sub connection {
    my $tcp = IO::Socket::INET->new(PeerAddr => $_[0], PeerPort => 8, Timeout => 1);
    local $SIG{PIPE} = 'IGNORE';
    print $tcp "GET /time HTTP/1.1\r\n\r\n" if $tcp;
    $tcp && defined <$tcp> ? 'true' : 'false';
  }
  my %answers = (connection => \&connection, ping => \&ping, spin => \&spin, disk => \&disk,
                 time => sub { sprintf '%.6f', time },
                 restarts => sub { $restarts }, version => sub { $version });
  while (1) {
    my $client = $questions->accept or next;  # a child may have ended
    my (undef, undef, $what, @with) = split m{[ /]}, <$client> // next;
    while (<$client>) { last if /^\r?$/ }
    my $answer = $answers{$what}->(@with);
    print $client "HTTP/1.1 200 OK\r\nContent-Length: " . length($answer) . "\r\n\r\n$answer";
  }
)";

class Answerer : public Target {
 public:
  explicit Answerer(const char* version) : version_(version) {}
  asio::awaitable<void> Prepare(Cluster&) override { co_return; }
  asio::awaitable<void> Start(Node& node) override {
    Program program;
    program.argv = {"perl", "-e", kServer, version_};
    for (int i = 1; i <= kNodes; ++i) program.argv.push_back("n" + std::to_string(i));
    co_await node.Start(program);
  }
  asio::awaitable<bool> Ready(Node& node) override {
    const Json time = co_await Question(node, "time", std::chrono::milliseconds(900));
    co_return !time.is_null();
  }
  asio::awaitable<std::optional<std::string>> Leader() override { co_return "n1"; }
  std::unique_ptr<Client> Open(Node&, int32_t) override { return nullptr; }

  static asio::awaitable<Json> Question(const Node& node, std::string question,
                                        std::chrono::milliseconds patience) {
    const std::string method = "GET", path = "/" + question, body;
    try {
      HttpClient client(node.address(), kQuestions, patience);
      const HttpReply reply = co_await client.Request(method, path, body);
      co_return ParseJson(reply.body);
    } catch (const std::exception&) {
      co_return nullptr;
    }
  }

 private:
  const char* const version_;
};

double SystemTime() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration<double>(now).count();
}

}  // namespace

TrialCluster::TrialCluster(asio::io_context& io, const std::vector<std::string>& faults,
                           const std::filesystem::path& directory)
    : cluster_(MakeLocalCluster(io, ClusterFor(faults, kNodes, directory))),
      target_(
          WithTwoConfigurations(std::make_unique<Answerer>("1"), std::make_unique<Answerer>("2"))),
      nemesis_(*cluster_, *target_, 1, "") {}

asio::awaitable<void> TrialCluster::Start() {
  std::function<asio::awaitable<void>(Node&)> start = [this](Node& node) {
    return target_->Start(node);
  };
  co_await ForEachNode(*cluster_, start);
  const bool never = false;
  const auto waiting = co_await WaitUntilReady(*cluster_, *target_, kStartTime, &never, false);
  if (!waiting.empty()) throw std::runtime_error("node " + DescribeNode(*waiting.front()));
}

asio::awaitable<Json> TrialCluster::Ask(int node, std::string question,
                                        std::chrono::milliseconds patience) {
  return Answerer::Question(*cluster_->nodes()[node], std::move(question), patience);
}

asio::awaitable<std::string> TrialCluster::WhatIsWrong() {
  constexpr int kPings = 20;
  for (int i = 0; i < kNodes; ++i) {
    const std::string from = "n" + std::to_string(i + 1);
    const std::string to = "n" + std::to_string((i + 1) % kNodes + 1);
    const Json time = co_await Ask(i, "time", kPatience);
    if (time.is_null()) co_return from + " does not answer";
    const double ahead = time.get<double>() - SystemTime();
    if (std::abs(ahead) > kWrongTime) co_return "the clock of " + from + " is wrong";
    const Json disk = co_await Ask(i, "disk", kPatience);
    if (disk.value("error", "") != "") co_return from + " cannot write: " + DumpJson(disk["error"]);
    const std::string question = "ping/" + to + "/" + std::to_string(kPings) + "/0";
    const Json pings = co_await Ask(i, question, kPatience);
    const bool well = pings.is_object() && pings["answers"] == kPings && pings["overtaken"] == 0 &&
                      pings["ms"] < kLongRoundTrip;
    if (!well) co_return from + " does not reach " + to + " as it should: " + DumpJson(pings);
  }
  co_return "";
}

asio::awaitable<Completion> TrialCluster::Do(const std::string& f, const Json& parameters) {
  Invocation invocation;
  invocation.f = f;
  invocation.value = parameters;
  invocation.process = invocation.thread = kNemesis;
  co_return co_await nemesis_.Invoke(invocation);
}

}  // namespace cleave
