// Whether the nodes of a described store serve. The first start has three stages: every node passes
// the probe "up", the command "setup" runs once, and every node passes "ready".
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "harness/run/nodes/command.h"
#include "targets/described/described_commands.h"
#include "targets/described/description.h"

namespace cleave {

class Readiness {
 public:
  /// `values` has the placeholders of each node. All three must outlive this object.
  Readiness(const UserDescription& description, const DescribedCommands& commands,
            const std::map<std::string, Placeholders>& values)
      : description_(description), commands_(commands), values_(values) {}

  /// Throws if the URL of a probe has no port.
  void RequirePorts() const;
  /// Until this is called, the store counts as set up. "setup" gets the placeholders of `first`.
  void NeedsSetup(const Node& first) { first_ = &first; }

  /// Probes once. The setup runs in the background meanwhile, so the caller's limits and signals
  /// hold for it too. Throws with its output if it has failed.
  asio::awaitable<bool> Ready(const Node& node);
  std::string WhyNot(const Node& node) const;
  /// Whether the last probe of the node must not be sent again.
  bool Forbidden(const Node& node) const;

  /// Runs "setup" although no server runs yet, and waits for it.
  asio::awaitable<void> SetUpFirst(const Node& first);
  /// Takes the values of "from_setup" from the answer of "setup". Throws if one is missing.
  void TakeSetupAnswer(const ProbeAnswer& answer);
  /// Nothing until "setup" has succeeded.
  const std::optional<Placeholders>& setup_values() const { return setup_values_; }
  /// Probes by "up", and returns why that failed, or "". It may outlive this object.
  asio::awaitable<std::string> WhyNotUp(const Node& node) const;

 private:
  struct LastProbe {
    std::string failure;                         // "": it succeeded
    bool forbidden = false;
    std::chrono::steady_clock::time_point next;  // of a command, at the earliest
  };

  bool AwaitsSetup() const { return first_ != nullptr && !description_.setup.empty() && !set_up_; }
  /// Throws unless it has succeeded.
  void EndSetup(const ProbeAnswer& answer);
  /// What the command has written to its log so far.
  ProbeAnswer LoggedSetup() const;
  void AdvanceSetup();
  void AdvanceRemoteSetup(const asio::any_io_executor& executor);
  std::filesystem::path SetupLog() const { return first_->log_directory() / "setup.log"; }

  asio::awaitable<bool> Passes(const Node& node, const NodeProbe& probe);

  const UserDescription& description_;
  const DescribedCommands& commands_;
  const std::map<std::string, Placeholders>& values_;
  const Node* first_ = nullptr;
  std::map<std::string, LastProbe> last_;  // by node
  std::set<std::string> up_;
  std::optional<ChildProcess> setup_;
  std::shared_ptr<ProbeAnswer> remote_setup_;  // without an ending while it runs
  ProbeAnswer setup_refused_;                  // the last failure of its requests
  bool set_up_ = false;
  std::optional<Placeholders> setup_values_;
};

}  // namespace cleave
