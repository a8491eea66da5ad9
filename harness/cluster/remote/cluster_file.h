// The file of --cluster: the machines of a test, and how to run a command on each of them.
// docs/reference/cluster-files.md describes the format.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/format.h"
#include "harness/base/json.h"

namespace cleave {

struct Machine {
  std::string name = {};                 // "n1": by its place in the file, so that schedules fit
  std::string label = {};                // for messages: "ssh db1", "podman container c1"
  std::vector<std::string> exec = {};    // runs the words that follow on the machine
  std::string container = {};            // "": it is no container that `engine` knows
  std::vector<std::string> engine = {};  // {"podman"}, {"sudo", "docker"}
  std::string address = {};              // numeric; "": ConnectMachines asks the machine
  std::optional<bool> sudo = {};         // not set: if it works without a password
  std::string directory = "/var/tmp";    // the agent makes its own folder in it
  std::string agent = {};                // the path of an agent that is there; "": upload one
  /// An object if the store runs already, which says how to find it. Otherwise null.
  Json running = nullptr;
  bool private_network = false;  // nobody else can reach it, so its ports need no guard
  // For the question, from a look at the machine. "": unknown.
  std::string process = {};     // what "running" names, with its command line
  std::string url = {};         // of --connect, without secrets
  bool url_is_checked = false;  // it is known to lead to this machine
  Json pod = nullptr;           // as Kubernetes has listed it
  // What faults strike: see node_addresses.h and ForwardsOfContainer.
  std::vector<std::string> addresses = {};
  Json forwards = Json::array();
  int direct_port = 0;    // of its server, if clients come through a load balancer
  std::string role = {};  // "coordinator", "proxy" or "api-server"; "": it is a node of the store
  bool spared = false;    // such a member, of which faults strike only the links

  /// "n1 (ssh db1)".
  std::string Title() const { return Format("{} ({})", name, label); }
  /// It gets no agent. The others drop what they exchange with its `forwards`.
  bool IsPeer() const { return exec.empty() && !role.empty(); }
};

struct ClusterFile {
  std::vector<Machine> machines = {};
  std::string controller = {};  // its address as the machines see it; "": found out
  bool whole_project = false;   // of Compose, without "services"
  std::vector<std::string> left_out = {};  // its containers that are not the store
  std::string open_question = {};          // about that choice, for the confirmation
  /// What faults reach and clients do not use. Peers come last. A run numbers them after its nodes.
  std::vector<Machine> members = {};
  std::vector<Machine> peers = {};  // those of a run's members that `machines` lacks

  /// The store runs already, on all machines.
  bool running() const { return !machines.front().running.is_null(); }
};

/// Touches no machine, but asks the container engine for the containers of a Compose project.
/// Throws UsageError for a wrong file, and std::runtime_error if the engine fails.
ClusterFile ReadClusterFile(const std::filesystem::path& path);

}  // namespace cleave
