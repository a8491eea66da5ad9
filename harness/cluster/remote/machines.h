// The links to all machines of a cluster file.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/cluster/remote/agent_link.h"

namespace cleave {

struct Machines {
  std::vector<std::unique_ptr<AgentLink>> links = {};
  std::vector<std::string> controller = {};   // its addresses, as the machines see it
  std::vector<std::string> ssh_clients = {};  // where the logins came from, e.g. a jump host
  std::vector<Machine> peers = {};            // they follow the links as nodes
  Json facts = Json::object();                // of each node, for test.json
};

/// Starts an agent on each machine, finds the addresses, and opens the sessions. The agents try the
/// `mechanisms` (FaultInfo::needs) that they know. Throws with what failed on which machines.
asio::awaitable<void> ConnectMachines(asio::io_context& io, const ClusterFile& file,
                                      std::vector<std::string> mechanisms, Machines* machines);

/// Tells all agents the present addresses and forwards of all nodes.
void SendPaths(Machines& machines);

/// Ends the agents. Adds a warning for each machine on which something may be left.
asio::awaitable<void> CloseMachines(Machines& machines, std::vector<std::string>* warnings);

/// Does `work` on all links at once and waits for all. Throws with the texts of all failures.
asio::awaitable<void> ForEachLink(Machines& machines,
                                  std::function<asio::awaitable<void>(AgentLink&)> work);

}  // namespace cleave
