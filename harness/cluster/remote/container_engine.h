// What Cleave asks of podman or docker. Only the engine can pause or kill a container's pid 1, and
// the agent inside shares that fate. So a guard process beside the controller heals these faults.
#pragma once

#include <optional>

#include "harness/base/child_process.h"
#include "harness/base/scoped_fd.h"
#include "harness/cluster/remote/cluster_file.h"
#include "harness/run/asio.h"

namespace cleave {

/// Runs `ENGINE container VERB NAME`, and returns its output. Throws with the engine's words.
asio::awaitable<std::string> AskEngine(const Machine& machine, const char* verb);
/// The object that `inspect` prints.
asio::awaitable<Json> InspectContainer(const Machine& machine);
/// Whether that object has the network of another container.
bool BorrowsNetwork(const Json& container);

/// The guard injects the fault, and heals it when its input ends or is silent. So the controller's
/// death takes the same path as an ordinary heal, and cannot come between two steps.
class EngineFault {
 public:
  /// `deed` is "pause", "kill" or "stop"; the last kills after `grace`. `id` is the container's.
  /// Guards that heal without the controller start their containers in the order of addresses.
  EngineFault(const Machine& machine, const std::string& id, const std::string& deed,
              std::chrono::seconds grace);
  /// Heals. After some seconds it leaves that to the guard, which outlives this process.
  ~EngineFault();

  /// These wait for the engine, and throw with its words.
  asio::awaitable<void> Injected() { return Said("injected"); }
  asio::awaitable<void> Heal();
  /// Call it every second. Returns false if the guard has ended.
  bool Beat();

 private:
  asio::awaitable<void> Said(const char* word);

  std::string title_;
  ScopedFd beats_, output_;
  std::unique_ptr<ChildProcess> guard_;
};

/// Whether a guard of this user has paused or ended the container, and not healed it yet.
bool IsInFault(const std::string& id);

/// Heals the container if a guard of this user was killed in the middle of a fault. Returns what it
/// did, or "". A container that somebody else has paused or stopped is left alone.
asio::awaitable<std::string> HealContainer(const Machine& machine);

}  // namespace cleave
