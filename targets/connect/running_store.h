// What all targets share that test a store which is running already: see docs/connect.md.
// Invariant: they write and remove only what has TargetOptions::scope in its name.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/record/logins/store_url.h"
#include "harness/run/faults/moving_node.h"
#include "harness/run/nodes/replica_probe.h"
#include "harness/run/target.h"
#include "targets/connect/findings.h"
#include "targets/connect/leftover.h"
#include "targets/connect/store_harm.h"

namespace cleave {

/// Servers are numbered like the nodes of the cluster, from 0.
class RunningStore : public Target, public ReplicaProbe {
 public:
  explicit RunningStore(TargetOptions options) : options_(std::move(options)) {}

  std::string Version() const override { return version_; }
  std::vector<std::string> Warnings() const override;
  /// Looks at the store, makes the run's scope, and waits until every server shows it.
  asio::awaitable<void> Prepare(Cluster& cluster) override;
  asio::awaitable<void> Start(Node& node) override;
  asio::awaitable<bool> Ready(Node& node) override;
  std::string WhyNotReady(const Node& node) const override { return not_ready_[IndexOf(node)]; }
  asio::awaitable<std::optional<std::string>> Leader() override;
  ReplicaProbe* replica_probe() override { return this; }
  asio::awaitable<bool> Follows(Node& node) override;
  bool Leaderless() const override { return direct_ ? direct_->leaderless_ : leaderless_; }
  /// Behind a load balancer: `direct` is the same store with URLs that have no host. It writes
  /// nothing. Call this before Prepare.
  void AskNodesThrough(std::shared_ptr<RunningStore> direct) { direct_ = std::move(direct); }
  /// The target as the user has named it, for the advice to heal.
  void CallTarget(std::string word) { target_word_ = std::move(word); }
  asio::awaitable<void> BeforeClients(RunNotes notes) override;
  bool AfterClients() override;
  asio::awaitable<void> CleanUp() override;
  /// The URL with its parts, and the PREFIX of the run's keys.
  std::map<std::string, std::string> Access(const Node& node) const override;

  // These take the place of a run, and need TargetOptions::urls. Call one of them, once.

  /// Writes nothing. Returns what a user should know before agreeing, as actions of Cleave. Throws
  /// StoreRefused if a run would do harm.
  asio::awaitable<std::vector<std::string>> Look();
  /// Everything in the store that has the name of a run, alive or dead. Needs ListsLeftovers.
  asio::awaitable<std::vector<Leftover>> FindLeftovers();
  /// TargetOptions::scope must be that of the leftover. Throws like CleanUp.
  asio::awaitable<void> RemoveLeftover(Leftover leftover);

  /// What this kind of store may suffer, for the confirmation; "" if it is sure to come back whole.
  virtual std::string RiskOf(Upset upset) const;
  /// Whether its servers can be asked for their harm.
  virtual bool TellsHarm() const { return false; }
  /// Takes the place of a run, but may be called many times. `nodes` give the URLs that have no
  /// host their addresses, and may be nullptr. Writes nothing. Throws if the server is silent.
  asio::awaitable<StoreHarm> AskForHarm(Cluster* nodes, size_t server, Upset upset);

  /// The addresses beside the user's URLs that a run sends requests to, as actions of Cleave. Call
  /// Look first if that is possible. `facts`: the run asks for them.
  virtual std::vector<std::string> OtherAddresses(bool /*facts*/) const { return {}; }

  /// What the checks so far could not tell, as actions of Cleave.
  std::vector<std::string> OpenQuestions() const;
  virtual bool ListsLeftovers() const { return true; }
  /// For a store that lists nothing. Empty if it cannot remove a run by its name either.
  virtual std::optional<Leftover> LeftoverNamed(const std::string& /*scope*/) const { return {}; }
  /// Where FindLeftovers has looked: "keys that begin with /scratch/cleave_".
  virtual std::string SearchedWords() const { return ""; }

 protected:
  using Fits = std::function<asio::awaitable<bool>(size_t server)>;

  /// The parameters of URLs that are meant for Cleave. Configure does not get them.
  virtual std::vector<std::string> OwnParameters() const { return {}; }
  /// What a user can do about an error, beginning with a separator; or "".
  virtual std::string AdviceFor(const StoreError&) const { return ""; }
  /// Makes Remove work on the data of another run.
  virtual void Adopt(const Leftover&) {}
  /// The server's URL has got another host or port, because its node has moved.
  virtual void Moved(size_t /*server*/) {}

  // The coroutines throw with the reason. They are cancelled if they take too long.

  /// Completes the URL of the next server, and reads the files and variables that its login needs.
  virtual void Configure(StoreUrl& url) = 0;
  /// Logs in for the first time, and checks that the server can be tested. Writes nothing.
  virtual asio::awaitable<void> Greet(size_t server) = 0;
  /// Adds to findings_ what a run would disturb through the clients of this server. Writes nothing.
  virtual asio::awaitable<void> Inspect(size_t server);
  /// Of this very server, whatever its role. Needs no Greet.
  virtual asio::awaitable<StoreHarm> HarmTo(size_t /*server*/, Upset) { co_return StoreHarm(); }
  /// Of the server that these clients write to.
  virtual asio::awaitable<DataRoom> RoomOf(size_t /*server*/) { co_return DataRoom(); }
  /// A client's connection that has been served once; nullptr if the store has no limit on them.
  virtual asio::awaitable<std::shared_ptr<void>> HoldConnection(size_t /*server*/) {
    co_return nullptr;
  }
  /// Adds some of the leftovers. Returns true once it has found all.
  virtual asio::awaitable<bool> ListLeftovers(std::vector<Leftover>* /*found*/) { co_return true; }
  /// The run's first write. After a definite StoreError nothing is removed.
  virtual asio::awaitable<void> Claim() = 0;
  /// Stores the OwnerRecord, and makes the tables, if there are any.
  virtual asio::awaitable<void> Furnish() { co_return; }
  /// Whether the server shows what Claim and Furnish wrote. Throws if it does not serve.
  virtual asio::awaitable<bool> SeesScope(size_t server) = 0;
  /// The term in which the server leads, from 1; 0 if it does not.
  virtual asio::awaitable<int64_t> LeadingTerm(size_t /*server*/) { co_return 0; }
  /// Whether a server that answers gets the leader's writes, as far as it tells.
  virtual asio::awaitable<bool> Replicates(size_t server);
  /// Removes some of the run's data. Returns true once nothing is left.
  virtual asio::awaitable<bool> Remove(size_t server) = 0;
  /// "the keys that begin with cleave_…/".
  virtual std::string ScopeWords() const = 0;

  /// Calls `is_primary` for one server after the other until it returns true. It begins with the
  /// server that last worked for the clients of `own`. Throws a definite StoreError.
  asio::awaitable<void> FindPrimary(size_t own, Fits is_primary);
  asio::awaitable<void> FindReplica(size_t own, Fits is_replica);
  bool ReadsOnReplica() const { return OwnParameter("reads") == "replica"; }
  /// If ReadsOnReplica, a client of `reader` gets the operations that only read.
  std::unique_ptr<Client> WithReadsOnReplica(
      std::unique_ptr<Client> client, const std::function<std::unique_ptr<Client>()>& reader) const;
  /// For a client that keeps a copy of the URLs: it fails once a node has moved, and so is opened
  /// again. It also fails while somebody else may have its server's address.
  std::unique_ptr<Client> UntilMoved(size_t server, std::unique_ptr<Client> client) const;
  /// Throws StoreError while somebody else may have the server's address.
  void RequirePresent(size_t server) const;
  /// Throws StoreRefused if the run's clients would not fit.
  void RequireConnections(const ConnectionRoom& room);
  /// A client that finds fewer free after its login gives its connection back.
  int64_t ConnectionsToLeave() const { return main_phase_ended_ ? 1 : to_leave_; }
  bool MainPhaseEnded() const { return main_phase_ended_; }
  /// The value of one of OwnParameters, or "".
  std::string OwnParameter(const std::string& name) const;
  size_t IndexOf(const Node& node) const;
  /// As behind a load balancer. No answer then tells which node has given it.
  bool HasOneUrlForAll() const;
  /// The node that answers at the server's URL; "" if it is unknown. Behind a load balancer it is
  /// known by an identity, which LeadingTerm must note if `tells_identities_`.
  std::string NodeBehind(size_t server, const std::string& identity = "") const;
  void NoteIdentity(size_t server, const std::string& identity);
  bool NeedsIdentities() const { return direct_ != nullptr; }

  const TargetOptions options_;
  Cluster* cluster_ = nullptr;
  std::vector<StoreUrl> urls_;
  std::string version_;
  StoreFindings findings_;
  std::chrono::seconds patience_{8};  // for each step of Prepare and CleanUp
  std::chrono::nanoseconds probe_time_ = std::chrono::milliseconds(900);
  bool tells_identities_ = false;

 private:
  void ReadUrls();
  void TakeOwnParameters(StoreUrl& url);
  std::string Explained(const StoreError& error) const;
  std::string HealCommand() const;
  std::string HealAdvice() const;
  asio::awaitable<void> FindServer(size_t* last, Fits fits, StoreError none);
  asio::awaitable<void> LookUp(size_t server);
  asio::awaitable<void> Reach(size_t server);
  asio::awaitable<void> MakeScope();
  asio::awaitable<void> AwaitScope(size_t server);

  // See running/leaders.cc.
  asio::awaitable<void> PrepareDirect();
  asio::awaitable<void> AskForTerm(size_t server, std::shared_ptr<std::vector<int64_t>> terms);

  // See running/follow_nodes.cc.
  void FollowNodes();
  void Follow(size_t server, const NodeEnd& first);

  // See running/look.cc.
  asio::awaitable<void> ReachAll();
  asio::awaitable<void> InspectAll();
  size_t ServersWithClients() const;
  int64_t ConnectionsNeeded() const;
  std::string LackOfConnections(int64_t free, const std::string& why) const;
  asio::awaitable<void> TryConnections(size_t server);
  asio::awaitable<void> RequireRoom(size_t server);
  void RefuseAddressOfReplicas();
  asio::awaitable<void> WatchRoom(size_t server, RunNotes notes);
  void EndEarly(const RunNotes& notes, const std::string& why);

  std::string target_word_ = "TARGET";
  std::map<std::string, std::string> own_parameters_;
  std::vector<size_t> primaries_, replicas_;  // for each node: the server that is tried first
  std::vector<size_t> with_limit_;            // the servers whose room is watched
  std::vector<std::string> warnings_;
  std::shared_ptr<std::function<void()>> follow_;
  std::set<size_t> vacant_;  // see NodeEnd
  int64_t moves_ = 0;
  std::shared_ptr<RunningStore> direct_;
  std::map<std::string, size_t> identities_;
  std::vector<int64_t> leads_since_;  // the question at which each server began to lead; 0: none
  int64_t questions_ = 0;
  bool leaderless_ = false;
  int64_t to_leave_ = 1;
  bool limit_is_known_ = false, main_phase_ended_ = false;
  bool address_has_replicas_ = false;  // one address has led to a replica, and then to the primary
  std::vector<std::string> not_ready_;
  bool claimed_ = false, prepared_ = false;
};

}  // namespace cleave
