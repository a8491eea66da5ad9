// See trial_cluster.h.
#include "harness/commands/doctor/trial_cluster.h"

#include <cmath>
#include <optional>
#include <stdexcept>

#include "harness/run/generator.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/nodes/two_configurations.h"
#include "targets/common/http_client.h"

namespace cleave {
namespace {

constexpr uint16_t kEchoes = 24707, kQuestions = 24708;
constexpr int64_t kStartTime = 20 * kSecond;
constexpr double kLongRoundTrip = 5;  // milliseconds
constexpr double kWrongTime = 0.2;    // seconds, which a busy machine may need for an answer

constexpr const char* kServer = R"(
  use strict; use IO::Socket::IP; use POSIX 'WNOHANG'; use Time::HiRes qw(time sleep);
  my ($version, $self, $restarts, %work) = (shift, shift, 0);
  sub socket_with { IO::Socket::IP->new(LocalHost => $self, GetAddrInfoFlags => 0, @_) }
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
  my $echo = socket_with(LocalPort => 24707, Proto => 'udp') or die $!;
  my $questions = socket_with(LocalPort => 24708, Listen => 9, ReuseAddr => 1) or die $!;
  begin(sub { while (1) { $echo->send($_) if defined $echo->recv($_, 9000) } });
  begin(sub {
    my $memory = 'x' x 30_000_000;  # the largest process
    my @others = map { socket_with(PeerHost => $_, PeerPort => 24707, Proto => 'udp') } @ARGV;
    while (1) { $_->send('hello') for @others; sleep 0.01 }
  });

  sub ping {
    my ($node, $count, $bytes) = @_;
    my $udp = socket_with(PeerHost => $node, PeerPort => 24707, Proto => 'udp') or die $!;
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
    my $tcp = socket_with(PeerHost => $_[0], PeerPort => 24708, Timeout => 1);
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
  Answerer(const char* version, int nodes, bool running)
      : version_(version), nodes_(nodes), running_(running) {}
  asio::awaitable<void> Prepare(Cluster&) override { co_return; }
  asio::awaitable<void> Start(Node& node) override {
    Program program;
    program.argv = {"perl", "-e", kServer, version_, node.address()};
    program.ports = {kEchoes, kQuestions};
    for (int i = 1; i <= nodes_; ++i) program.argv.push_back("n" + std::to_string(i));
    if (running_) program = Program();
    co_await node.Start(program);
  }
  asio::awaitable<bool> Ready(Node& node) override {
    if (running_) co_return node.Running();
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
  const int nodes_;
  const bool running_;
};

double SystemTime() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration<double>(now).count();
}

}  // namespace

TrialCluster::TrialCluster(std::shared_ptr<Cluster> cluster, bool running)
    : cluster_(std::move(cluster)),
      running_(running),
      usual_(nodes()),
      target_(WithTwoConfigurations(std::make_unique<Answerer>("1", nodes(), running),
                                    std::make_unique<Answerer>("2", nodes(), running))),
      nemesis_(*cluster_, *target_, 1, "") {}

asio::awaitable<void> TrialCluster::Start() {
  if (running_) co_return;
  std::function<asio::awaitable<void>(Node&)> start = [this](Node& node) {
    return target_->Start(node);
  };
  co_await ForEachNode(*cluster_, start);
  const bool never = false;
  const auto waiting = co_await WaitUntilReady(*cluster_, *target_, kStartTime, &never, false);
  if (!waiting.empty()) throw std::runtime_error("node " + DescribeNode(*waiting.front()));
  for (int i = 0; i < nodes() && cluster_->nodes()[i]->site().remote; ++i) {
    const std::string question = "ping/" + NextName(i) + "/20/0";
    const Json pings = co_await Ask(i, question, kPatience);
    const double before = SystemTime();
    const Json time = co_await Ask(i, "time", kPatience);
    if (!time.is_number() || !pings.is_object() || pings["answers"] == 0) {
      throw std::runtime_error(cluster_->nodes()[i]->name() + " does not reach UDP port " +
                               std::to_string(kEchoes) + " of " + NextName(i));
    }
    usual_[i] = {time.get<double>() - (before + SystemTime()) / 2, pings["ms"].get<double>()};
  }
}

asio::awaitable<Json> TrialCluster::Ask(int node, std::string question,
                                        std::chrono::milliseconds patience) {
  return Answerer::Question(*cluster_->nodes()[node], std::move(question), patience);
}

asio::awaitable<std::string> TrialCluster::WhatIsWrong() {
  constexpr int kPings = 20;
  for (int i = 0; i < nodes(); ++i) {
    const std::string from = "n" + std::to_string(i + 1);
    const std::string to = NextName(i);
    if (running_ && cluster_->nodes()[i]->Running()) continue;
    if (running_) co_return from + " does not run";
    const Json time = co_await Ask(i, "time", kPatience);
    if (time.is_null()) co_return from + " does not answer";
    const double ahead = time.get<double>() - SystemTime() - usual_[i].skew;
    if (std::abs(ahead) > kWrongTime) co_return "the clock of " + from + " is wrong";
    const Json disk = co_await Ask(i, "disk", kPatience);
    if (disk.value("error", "") != "") co_return from + " cannot write: " + DumpJson(disk["error"]);
    const std::string question = "ping/" + to + "/" + std::to_string(kPings) + "/0";
    const Json pings = co_await Ask(i, question, kPatience);
    const bool well = pings.is_object() && pings["answers"] == kPings && pings["overtaken"] == 0 &&
                      pings["ms"] < kLongRoundTrip + usual_[i].round_trip;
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
