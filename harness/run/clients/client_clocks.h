// The wall clock of a node's client programs. Many drivers stamp their writes themselves, so a skew
// of the servers alone does not reach those timestamps.
#pragma once

#include <filesystem>

#include "harness/base/child_mounts.h"
#include "harness/base/child_process.h"
#include "harness/run/cluster.h"
#include "harness/run/nodes/private_files.h"

namespace cleave {

/// `cleave internal-with-clock FILE PROGRAM [ARGUMENT…]` runs the program on the clock in the file.
inline constexpr char kWithClockCommand[] = "internal-with-clock";
/// The selector of the fault clock, and its parameter, that include the clients.
inline constexpr char kWithClients[] = "clients";

/// FaultContext::client_clocks.
class ClientClocks {
 public:
  virtual ~ClientClocks() = default;
  virtual void Set(const std::string& node, const ClockShift& shift) = 0;
  /// How many processes of the node's clients read this clock now.
  virtual int Readers(const std::string& node) const = 0;
};

inline std::filesystem::path ClientClockIn(const std::filesystem::path& run,
                                           const std::string& node) {
  return run / "clients" / node / "clock";
}

/// The folder that has the nodes' folders and the clients' clocks.
inline std::filesystem::path HomeOfNodes(const Node& node) {
  return node.log_directory().parent_path().parent_path();
}

/// Changes nothing unless the run has made a clock for the clients of the node with these logs.
inline void GiveClientItsClock(const std::filesystem::path& logs, ChildOptions* child) {
  std::filesystem::path run = logs.parent_path().parent_path();
  if (!exists(ClientClockIn(run, logs.filename()))) return;
  if (child->environment.contains(kViewVariable)) run = kRunInView;
  child->argv.insert(child->argv.begin(),
                     {"/proc/self/exe", kWithClockCommand, ClientClockIn(run, logs.filename())});
}

}  // namespace cleave
