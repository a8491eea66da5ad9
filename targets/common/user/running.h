// Tests a described store that is running already.
#pragma once

#include "harness/base/child_process.h"
#include "harness/run/nodes/replica_probe.h"
#include "targets/common/user/description.h"

namespace cleave {

/// The target of user_target.cc, which runs the clients and the probes.
class DescribedStore : public Target, public ReplicaProbe, public FactTeller {
 public:
  /// A command with the placeholders of this node, for the controller. Call Prepare first.
  virtual ChildOptions CommandAbout(const Node& node, const std::string& field,
                                    const Command& command) const = 0;
  /// Runs a command about this node, or sends its request. Throws only when it is cancelled, or if
  /// the program is missing.
  virtual asio::awaitable<CommandResult> Ask(const std::string& field, const Command& command,
                                             const Node& node,
                                             std::chrono::milliseconds limit) const = 0;
  /// For a "setup" that the caller has run. Throws if a value of "from_setup" is missing.
  virtual void TakeSetupOutput(const std::string& output) = 0;
  /// Replaces `connected` of MakeDescribedStore, for the commands that start from now on.
  virtual void Connect(std::vector<Placeholders> connected) = 0;
};

/// `connected` has placeholders for each node. They replace the usual ones.
std::unique_ptr<DescribedStore> MakeDescribedStore(UserDescription description,
                                                   const TargetOptions& options,
                                                   std::vector<Placeholders> connected);

/// The placeholders that --connect fills. Left out are those that the file defines itself.
std::vector<std::string> ConnectPlaceholders(const UserDescription& description);

ConnectInfo DescribedConnect(const UserDescription& description);

}  // namespace cleave
