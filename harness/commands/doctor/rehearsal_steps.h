// The steps of a rehearsal. Each gets a store whose nodes are ready, and adds its findings.
#pragma once

#include <map>

#include "harness/commands/doctor/rehearsal.h"
#include "harness/run/clients/node_clients.h"
#include "harness/run/nodes/server_logs.h"
#include "targets/described/running.h"

namespace cleave {

struct RehearsedStore {
  using Clock = std::chrono::steady_clock;

  const Plan& plan;
  Cluster& cluster;
  DescribedStore& store;
  std::vector<Node*> serving;  // the nodes that have clients
  Rehearsal& result;
  std::map<std::string, ServerLogs>& logs;  // by node
  Clock::time_point began = Clock::now();
  mutable std::optional<Clock::duration> first_service = std::nullopt;  // after `began`
  Target* whole = &store;  // In a stack, `store` has only the role with the clients.

  NodeClients ClientsFor(const std::string& type, std::chrono::nanoseconds timeout) const;
  /// Until when to wait for a leader. The first one may take the file's "start_timeout".
  Clock::time_point EndOfElection() const;
  void NoteService() const { first_service = first_service.value_or(Clock::now() - began); }
};

/// The function of a transaction's steps that write; "" if the data type has no such transactions.
std::string WritingStepOf(const std::string& type);

/// Sends a read or a write of one key. To the data types of transactions it goes as a transaction
/// of one step, and the last element of a list stands for the key's value.
asio::awaitable<Completion> AskAsRegister(NodeClients& clients, Node& node, std::string type,
                                          Op op);

/// Sends each function of the clients to each node, and compares the reads with the writes.
/// After the restart, it only looks whether the nodes still share their writes.
asio::awaitable<void> RehearseClients(const RehearsedStore& rehearsed);

/// Asks each node for the leader and the dump, and sends the harmless actions.
asio::awaitable<void> RehearseProbes(const RehearsedStore& rehearsed);

asio::awaitable<void> RehearseFacts(const RehearsedStore& rehearsed);

}  // namespace cleave
