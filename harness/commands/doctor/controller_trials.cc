// See controller_trials.h. One perl program is both a client and its server on loopback, so it
// knows what became of its request.
#include "harness/commands/doctor/controller_trials.h"

#include <fcntl.h>

#include <map>
#include <optional>

#include "harness/base/child_process.h"
#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "nemesis/clients/diverted_clients.h"
#include "nemesis/command/command_guard.h"

namespace cleave {
namespace {

constexpr const char* kClientAndServer = R"(
  use strict; use IO::Socket::INET; use Time::HiRes 'time';
  alarm 20; $SIG{PIPE} = 'IGNORE';
  sub saw { print @_; exit }
  my $listener = IO::Socket::INET->new(LocalAddr => '127.0.0.1', Listen => 1) or die $!;
  my $client = IO::Socket::INET->new('127.0.0.1:' . $listener->sockport) or saw 'cannot connect';
  my ($server, $begin) = (scalar $listener->accept, time);
  print $client "request\n";
  defined <$server> or saw 'loses its connection before its request arrives';
  my $late = time - $begin >= 0.2;
  print $server "answer\n";
  defined <$client> or saw 'gets no answer to a request that arrived';
  saw 'gets an answer', $late ? ' to a request that arrived 200 ms late' : '';
)";

struct ClientTrial {
  const char *parameters, *noticed;
};

const ClientTrial& ClientTrialOf(const std::string& fault) {
  static const std::map<std::string, ClientTrial> trials = {
      {"answer-lost", {R"({"nodes":["n1"],"percent":100})", "gets no answer"}},
      {"request-delayed", {R"({"nodes":["n1"],"percent":100,"ms":201})", "gets an answer to"}},
      {"client-reset", {R"({"nodes":["n1"],"percent":100})", "loses its connection"}},
      {"client-cut", {R"({"nodes":["n1"]})", "cannot connect"}}};
  return trials.at(fault);
}

std::string WhatAClientNotices(ClientLink& link) {
  int ends[2];
  Checked(pipe2(ends, O_CLOEXEC), "pipe");
  ScopedFd from(ends[0]), to(ends[1]);
  const ChildOptions options = {{"/usr/bin/env", "perl", "-e", kClientAndServer},
                                MinimalEnvironment("/"),
                                "/",
                                from.get(),
                                to.get(),
                                to.get()};
  std::optional<ChildProcess> client;
  link.StartPrograms([&] { client.emplace(options); });
  to.Close();
  std::string words;
  for (char c = 0; read(from.get(), &c, 1) == 1;) words += c;
  return words;
}

asio::awaitable<void> HealWithProof(TrialCluster& cluster, std::string fault) {
  const std::string f = "stop-" + fault;
  const Json none;
  const Completion stop = co_await cluster.Do(f, none);
  const Json evidence = stop.value.value("evidence", Json::object());
  if (evidence.value("effective", false) && evidence.value("healed", false)) co_return;
  throw std::runtime_error(Format("its evidence says: {}", DumpJson(stop.value)));
}

asio::awaitable<std::string> TryFaultCommands(TrialCluster& cluster) {
  const std::string folder = "\"${TMPDIR:-/tmp}/cleave-trial-$PPID\"", f = "start-command";
  CommandGuard guard({"mkdir -p " + folder, Format("rmdir {}", folder), "test -d " + folder,
                      std::chrono::seconds(15)});
  cluster.context().commands = &guard;
  const Json none;
  co_await cluster.Do(f, none);
  co_await HealWithProof(cluster, "command");
  cluster.context().commands = nullptr;
  co_return "three commands made a folder, found it and removed it";
}

asio::awaitable<std::string> TryClientFault(TrialCluster& cluster, std::string fault) {
  asio::io_context io;
  DivertedClients clients(io);
  cluster.context().clients = clients.relay();
  const ClientTrial& trial = ClientTrialOf(fault);
  const Json parameters = ParseJson(trial.parameters);
  const std::string f = "start-" + fault, client = "a client of n1 ";
  co_await cluster.Do(f, parameters);
  const std::string during = WhatAClientNotices(*clients.LinkOf("n1"));
  if (!during.starts_with(trial.noticed))
    throw std::runtime_error(Format("not felt: {}{}", client, during));
  co_await HealWithProof(cluster, fault);
  cluster.context().clients = nullptr;
  const std::string after = WhatAClientNotices(*clients.LinkOf("n1"));
  if (!after.starts_with("gets an answer"))
    throw std::runtime_error(Format("not healed: {}{}", client, after));
  co_return Format("{}{}; healed", client, during);
}

}  // namespace

asio::awaitable<std::string> TryOnController(TrialCluster& cluster, std::string fault) {
  return fault == "command" ? TryFaultCommands(cluster) : TryClientFault(cluster, std::move(fault));
}

}  // namespace cleave
