// A look at a machine before the user is asked. It uploads nothing, writes nothing and uses no
// sudo: a shell reads /proc, and the container's engine inspects. What cannot be seen stays empty,
// and the agent reports later why a machine cannot be used.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "harness/base/child_process.h"
#include "harness/base/scoped_fd.h"
#include "harness/cluster/remote/cluster_file.h"
#include "harness/cluster/remote/container_ends.h"
#include "harness/run/nodes/socket_table.h"

namespace cleave {

class MachineInspection {
 public:
  /// Begins to log in, so that several machines do so at once.
  explicit MachineInspection(Machine machine);
  /// Fills the members below.
  void Look();
  /// The machine's TCP sockets at this moment.
  std::vector<ListedSocket> Sockets();
  /// Whether one of its processes is seen to hold this socket of its network.
  bool Holds(const ListedSocket& socket);
  const Machine& machine() const { return machine_; }

  std::vector<std::string> addresses;  // without loopback
  std::vector<PublishedPort> published;
  std::string service;  // of Compose
  std::string image, status;      // of a container; the image without its tag
  std::vector<uint16_t> exposed;  // the ports that its image or its Compose file names
  bool borrows_network = false;   // from another container
  std::string no_inspection;      // why the engine has not described the container
  bool blind = false;             // Sockets has seen nothing
  std::string pid;      // that "running" names
  std::string command;  // of that process or of the container, shortened and without secrets

 private:
  std::string Ask(const std::string& script);
  void AskEngine();

  Machine machine_;
  int first_process_ = 0;  // a container's pid 1 as the controller sees it; 0: it does not
  std::unique_ptr<ChildProcess> shell_;
  ScopedFd line_;  // closed first, because a shell behind sudo ends only with its input
};

using MachineInspections = std::vector<std::unique_ptr<MachineInspection>>;
MachineInspections LookAt(const std::vector<Machine>& machines);

}  // namespace cleave
