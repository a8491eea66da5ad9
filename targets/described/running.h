// Tests a described store that is running already.
#pragma once

#include "harness/base/child_process.h"
#include "harness/run/nodes/replica_probe.h"
#include "targets/described/description.h"

namespace cleave {

class TableClients;

class ResponseAccount;

/// A target that sends the requests of a file.
class ResponseKeeper {
 public:
  virtual ~ResponseKeeper() = default;
  /// nullptr until the target has been prepared.
  virtual ResponseAccount* responses() const = 0;
};

/// The target of user_target.cc, which runs the clients and the probes.
class DescribedStore : public Target,
                       public ReplicaProbe,
                       public FactTeller,
                       public ResponseKeeper {
 public:
  ReplicaProbe* replica_probe() override { return this; }
  const FactTeller* fact_teller() const override { return this; }
  const ResponseKeeper* response_keeper() const override { return this; }
  const DescribedStore* described_store() const override { return this; }

  virtual const UserDescription& file() const = 0;
  /// A command with the placeholders of this node, for the controller. Call Prepare first.
  virtual ChildOptions CommandAbout(const Node& node, const std::string& field,
                                    const Command& command) const = 0;
  /// Like Open. If "client" is a table, the client is one of this data type.
  virtual std::unique_ptr<Client> OpenFor(Node& node, const std::string& type) = 0;
  /// The clients that have requests with "retry"; nullptr if none was opened.
  virtual const TableClients* retrying_clients() const = 0;
  /// See DescribedCommands::Ask.
  virtual asio::awaitable<ProbeAnswer> Ask(const NodeProbe& probe, const Node& node,
                                           std::chrono::milliseconds limit,
                                           const ProbeAnswer* earlier = nullptr) const = 0;
  /// Whether the node's last "ready" must not be sent again.
  virtual bool RefusesProbe(const Node& node) const = 0;
  /// For a "setup" that the caller has run. Throws if a value of "from_setup" is missing.
  virtual void TakeSetupAnswer(const ProbeAnswer& answer) = 0;
  /// Replaces `connected` of MakeDescribedStore, for the commands that start from now on.
  virtual void Connect(std::vector<Placeholders> connected) = 0;
};

/// `connected` has placeholders for each node. They replace the usual ones.
std::unique_ptr<DescribedStore> MakeDescribedStore(UserDescription description,
                                                   const TargetOptions& options,
                                                   std::vector<Placeholders> connected);

/// Checks on this machine what every run checks first. Starts no server.
void RequireDescribedInstalled(const std::shared_ptr<const UserDescription>& description);

/// The placeholders that --connect fills. Left out are those that the file defines itself.
std::vector<std::string> ConnectPlaceholders(const UserDescription& description);

ConnectInfo DescribedConnect(const UserDescription& description);

}  // namespace cleave
