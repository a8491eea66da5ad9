// Keeps a cluster as it is while the user looks into its nodes from another terminal.
#pragma once

#include <functional>
#include <string>

#include "harness/base/scoped_fd.h"
#include "harness/plan/plan.h"

namespace cleave {

/// The user's side of the controller's namespaces. It must be made before they are entered.
class Outside {
 public:
  Outside();
  /// The number under which the user sees this process of the controller's namespace.
  std::string PidOf(pid_t pid) const;
  /// Whether the controller has another user namespace than the user.
  bool HasOtherUsers() const;
  /// Whether Enter was pressed, or standard input has ended. Consumes what was typed.
  bool Entered() const;

 private:
  ScopedFd proc_;
  ino_t users_;
  pid_t group_;
};

struct HeldCluster {
  const Plan& plan;
  const Outside& outside;
  Cluster& cluster;
  const Target& target;
  std::filesystem::path directory;  // has the script `enter` during the hold
};

/// Prints the commands for each node, and waits for Enter or `over`. Starts no process.
asio::awaitable<void> HoldCluster(const HeldCluster& held, std::function<bool()> over);

/// A hold that MayDisturbOthers ends after this time, because somebody may have forgotten it.
inline constexpr std::chrono::minutes kLongestSharedHold{15};

}  // namespace cleave
