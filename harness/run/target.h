// A store under test: how to start it on a node, when it is ready, and its clients.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "harness/base/safety_answer.h"
#include "harness/run/client.h"
#include "harness/run/cluster.h"
#include "harness/run/nodes/roles.h"
#include "harness/run/target_traits.h"

namespace cleave {

class DescribedStore;
class FactTeller;
class GroupTeller;
class MembershipRules;
class ReplicaProbe;
class ResponseKeeper;
class TargetPart;
class TermRecorder;
struct TestOptions;

struct InstallCommand {
  std::vector<std::string> command;
  std::filesystem::path folder;  // where it runs
  std::string store = {};        // it may install into the ProgramsFolder of this store
};

/// Packages of conda-forge, which `cleave install` puts into the ProgramsFolder of `store`.
struct CondaPackages {
  std::string store;
  std::vector<std::string> packages;
};

/// Where `cleave install --release` finds other releases of a store. All of these packages are
/// fetched in that version. Targets that name the same `store` share what was fetched.
struct ReleaseSources {
  std::string store = {};  // "": the target has no --release
  std::vector<std::string> debian = {}, conda = {};
};

/// Code of the store that a short run rarely enters, and the trace that it leaves on a node.
struct RarePath {
  std::string name;       // "snapshot-transfer"
  std::string text = {};  // a regular expression for a line; "": the file only has to exist
  std::string file = {};  // a regular expression for a path in the data; "": the node's logs
};

/// What the command line says about the target. `flags` holds the target's own flags
/// ("serializable" → "true", "wait" → "1"). A flag that takes a value is absent if it was not
/// given.
struct TargetOptions {
  std::string bug;  // "" for none
  std::map<std::string, std::string> flags;
  uint64_t seed = 0;
  /// The data type that the clients speak, from one of the target's offers.
  std::string interface;
  /// The target makes no tables: a migration brings them.
  bool empty = false;
  /// Only for TargetInfo::connect: the URL of each node. Empty: its address, with the usual port.
  std::vector<std::string> urls = {};
  /// Only for TargetInfo::connect: the name of the run's own schema or key prefix, of [a-z0-9_].
  std::string scope = {};
  /// Only for TargetInfo::connect: how many clients work, and for how many nanoseconds (0: no
  /// limit).
  int clients = 0;
  int64_t time_limit = 0;
  /// Only for TargetInfo::connect: the user has been told what a look at the store has found.
  bool looked = false;
  /// An application uses the store, and expects the defaults of the store's own manual.
  bool for_application = false;

  /// The value of a flag that may not have been given.
  std::string Flag(const std::string& name, const std::string& otherwise) const {
    const auto flag = flags.find(name);
    return flag == flags.end() ? otherwise : flag->second;
  }
};

/// The run, as a target sees it that does something by itself while clients work, e.g. moves data.
struct RunNotes {
  /// Writes an event of the nemesis into the history. No effect once the nodes have stopped.
  std::function<void(const std::string& what, Json value)> record;
  /// Ends the main phase: the target has nothing more to show.
  std::function<void()> end_main_phase;
};

/// Something that an operator does to a store while it serves: see
/// docs/reference/admin-operations.md.
struct StoreAction {
  /// What becomes of the node's server when the action is over.
  enum Then { kNothing, kStart, kReplace };

  std::string name, summary;
  std::string on = {};     // "leader", "follower" or a role; "": any node with clients
  int nodes = 1;           // the fewest that it needs
  bool undo = false;       // it has a second step, which undoes the first
  bool disrupts = false;   // it takes a node away from the others for a while
  std::string group = {};  // random faults run one action of a group at a time
  Then then = kNothing;
  /// The data types whose promise it would break, such as "log" for one that drops old records.
  std::vector<std::string> not_with = {};
  bool on_running_store = false;  // the target of ConnectInfo can do it, too
  std::chrono::milliseconds timeout{30'000};
  bool changes_members = false;  // it is MembershipAction(), which never calls Target::Act
  bool moves = false;            // a shard from one replica group to another
};

/// Asks a cluster to add a node to its members, or to remove it.
struct MemberChange {
  enum Step { kLeave, kJoin };

  Step step;
  Node& node;
  Node& leader;  // gets the request; it may only believe that it leads, and may be `node`
};

/// A new method also needs its line in forwarding_target.h.
class Target {
 public:
  virtual ~Target() = default;
  /// What the server says its version is, for test.json; "" if it is unknown, e.g. before Prepare.
  virtual std::string Version() const { return ""; }
  /// What test.json should say about the target beyond its options, with its "name"; null: nothing.
  virtual Json Description() const { return nullptr; }
  /// What people who read the verdict should know, one line each, e.g. how often answers made no
  /// sense. Called once the nodes have stopped.
  virtual std::vector<std::string> Warnings() const { return {}; }
  /// Called before the first start: checks the installation and writes configuration. If something
  /// is missing, throws with a message that says what, and how to install it.
  virtual asio::awaitable<void> Prepare(Cluster& cluster) = 0;
  /// Called for each of `parts`, once those before it are ready.
  virtual asio::awaitable<void> BeforeFirstStart() { co_return; }
  /// Starts the server on a node: the first time, and again after a kill.
  virtual asio::awaitable<void> Start(Node& node) = 0;
  /// Starts the server of a node whose disk is new and empty, and makes the node a member of the
  /// cluster again. Only called if TargetInfo::replaces_nodes.
  virtual asio::awaitable<void> Replace(Node& node) { return Start(node); }
  /// From its next start on, the node's server has the options of --upgrade, or the usual ones
  /// again: see two_configurations.h.
  virtual void SetUpgraded(const Node& node, bool /*upgraded*/) {
    throw std::logic_error(node.name() + " has no other options to start with");
  }
  /// Shuts the server down cleanly, or kills it after the grace period.
  virtual asio::awaitable<void> Stop(Node& node, std::chrono::milliseconds grace) {
    return node.Stop(grace);
  }
  /// Removes what the run has put into a store that was running before. Called on every way out,
  /// also if Prepare threw. Throws with what is left, and how to remove it.
  virtual asio::awaitable<void> CleanUp() { co_return; }
  /// Probes once whether this node serves operations now. Returns within a second, unless a
  /// description allows more. Throws only before the first operation, if the setup has failed.
  virtual asio::awaitable<bool> Ready(Node& node) = 0;
  /// What the last probe of this node said, if it failed; otherwise "".
  virtual std::string WhyNotReady(const Node&) const { return ""; }
  /// Whether the store is wrong if this node is not ready again after every fault was healed. Not
  /// if something else than the store decides that: the commands of a migration, or an operator.
  virtual bool MustRecover(const Node&) const { return true; }
  /// Whether the clients of every node connect to the leader. Their answers then say nothing about
  /// the server of their own node.
  virtual bool ClientsFollowLeader() const { return false; }
  /// Called once, when all nodes are ready and before the first operation. Throws with the reason
  /// if the test cannot begin.
  virtual asio::awaitable<void> BeforeClients(RunNotes) { co_return; }
  /// Called when the main phase has ended. Returns whether its clients are to be closed, so that
  /// probes find free connections. New processes then make the final reads.
  virtual bool AfterClients() { return false; }
  /// Which of TargetInfo::steps goes on now; "" for none.
  virtual std::string Step() const { return ""; }
  /// The name of the leader, if the target has one and knows it. A store with several replica
  /// groups tells their leaders through group_teller.
  virtual asio::awaitable<std::optional<std::string>> Leader() = 0;
  /// Where the clients of this node find the leader, if the node has an opinion of its own. During
  /// a partition, two nodes may name different leaders. Only called if ClientsFollowLeader.
  virtual asio::awaitable<std::optional<std::string>> LeaderSeenFrom(const Node&) {
    co_return std::nullopt;
  }
  /// The nodes that lack entries which the others have dropped, so that only a snapshot helps them.
  /// Nodes that do not answer are left out. Only called if TargetInfo::knows_snapshots.
  virtual asio::awaitable<std::vector<std::string>> NeedSnapshot() {
    co_return std::vector<std::string>();
  }
  /// Does one of TargetInfo::actions on the node, or undoes it, while faults come and go. Returns
  /// what the store said, and throws if it did not succeed. It is cancelled at its timeout.
  virtual asio::awaitable<std::string> Act(const StoreAction& action, Node&, bool /*undo*/) {
    throw std::logic_error("this target cannot do " + action.name);
  }
  /// Whether the node claims to lead, as a deposed leader may still do.
  virtual asio::awaitable<bool> Leads(Node& node) {
    const std::optional<std::string> leader = co_await Leader();
    co_return leader == node.name();
  }
  /// Returns what the store said once the change is committed, also if an earlier request has made
  /// it. If it throws, the outcome is unknown. Only called if an action `changes_members`.
  virtual asio::awaitable<std::string> ChangeMembers(MemberChange) {
    throw std::logic_error("this target cannot change its members");
  }
  /// The node has left, and is about to lose its disk. From now on its server must not found a
  /// cluster when it starts. `members` are the nodes of the cluster once it has joined again.
  virtual void PrepareToJoin(const Node&, const std::vector<std::string>& /*members*/) {}
  /// A new connection for a process. Connecting may be left to the first Invoke.
  virtual std::unique_ptr<Client> Open(Node& node, int32_t process) = 0;
  /// How other programs reach the store on this node. HOST is an address, and DATA the data
  /// directory of the server. A target may also have a PORT, a USER without a password, and the
  /// folder BIN with the programs of its version. Called after Prepare.
  virtual std::map<std::string, std::string> Access(const Node& node) const {
    return {{"HOST", node.address()}, {"DATA", node.data_directory()}};
  }

  virtual TargetTraits Traits() const { return {}; }
  /// Gives the target the run's only recorder, for the terms that it sees while it looks for the
  /// leader. Called once, before the first operation.
  virtual void ReportTermsTo(const std::shared_ptr<TermRecorder>&) {}
  /// These are the parts that only some targets have. Each lives as long as the target. Ask for
  /// them here, because a cast does not see through a wrapper.
  virtual const MembershipRules* membership_rules() const { return nullptr; }
  virtual ReplicaProbe* replica_probe() { return nullptr; }
  virtual GroupTeller* group_teller() { return nullptr; }
  virtual const FactTeller* fact_teller() const { return nullptr; }
  virtual const ResponseKeeper* response_keeper() const { return nullptr; }
  virtual const DescribedStore* described_store() const { return nullptr; }
  /// The target of each role in TargetInfo::stack. They start in this order.
  virtual std::vector<const TargetPart*> parts() const { return {}; }
};

/// A data type that a target's clients speak, with its functions: {"register", {"read", "write",
/// "cas"}}.
struct Offer {
  std::string interface;
  std::vector<std::string> functions;
  std::string promises = {};  // replaces TargetInfo::promises for this data type
  /// Replaces both, if the promise depends on the target's flags.
  std::function<std::string(const TargetOptions& options)> promises_with = nullptr;
  std::string refusal = {};  // why no workload may use this data type; "": any may
};

/// A switch, unless it has values, a number or a folder.
struct TargetFlag {
  std::string name;  // "serializable", given as --serializable
  std::string summary;
  /// The values that it accepts, the default first: --isolation serializable.
  std::vector<std::string> values = {};
  /// "N" for a flag that takes a whole number from 1: --name N. "VERSION" for --release.
  std::string number = {};
  /// For each of the values, the only number of nodes on which the target then runs. This replaces
  /// TargetInfo::nodes. Empty if the number does not depend on the value.
  std::vector<int> nodes = {};
  /// "DIR" for a flag that takes an existing folder: --name DIR. The target gets its absolute path.
  /// A flag without values, number and folder is a switch.
  std::string folder = {};
  /// Whether servers of one cluster may have different values of it, as in a rolling upgrade.
  bool may_differ = false;
  /// "TEXT" or "PATH" for a setting that takes any value. `values` then holds only the default.
  std::string any = {};
  /// Values of a setting with which the promise holds too. `cleave explore` combines them, and
  /// --small-thresholds takes the first.
  std::vector<std::string> tries = {};
  /// The only workload with which it may be given. That workload gets it in WorkloadOptions::flags.
  std::string workload = {};
};

struct TargetBug {
  std::string name;
  std::string summary;
};

/// How a target tests a store that is running already: see docs/connect.md.
struct ConnectInfo {
  /// Empty: it cannot. The target's Start(node) calls node.Start with an empty program.
  std::function<std::unique_ptr<Target>(const TargetOptions& options)> make = {};
  std::vector<std::string> schemes = {};  // of its URLs, the usual one first; empty: any
  std::vector<std::string> flags = {};    // those of TargetInfo::flags that need no own server
  std::string writes = {};                // what a run does to the store: see ConnectActions
  bool only = false;                      // the target cannot start a store
  /// Why a run with these options is impossible; "" if it is possible. Connects to nothing.
  std::function<std::string(const TargetOptions& options)> why_not = {};
  /// Whether somebody must bootstrap the store after a majority of its servers has ended.
  SafetyAnswer needs_bootstrap = SafetyAnswer::CannotTell("Cleave does not know this store");
};

/// What the command line knows of a target: see targets/registry.h.
struct TargetInfo {
  std::string name;
  std::string summary;
  std::vector<Offer> offers;
  std::vector<TargetBug> bugs;
  std::vector<TargetFlag> flags;
  std::function<std::unique_ptr<Target>(const TargetOptions& options)> make;
  /// The Debian packages that provide the target; empty if it is built in.
  std::vector<std::string> packages;
  /// The only number of nodes on which it runs; 0: any.
  int nodes = 0;
  /// The consistency level that runs are judged by, unless --consistency names another one.
  std::string promises = "linearizable";
  /// The workload, unless --workload names another one.
  std::string workload = "register";
  /// Whether a node that lost its disk can join the cluster again: --nemesis replace.
  bool replaces_nodes = false;
  /// Whether it can say which nodes need a snapshot: see Target::NeedSnapshot.
  bool knows_snapshots = false;
  /// Whether a run has faults although --nemesis names none.
  bool faults = true;
  /// The usual time between faults, in nanoseconds; 0: it depends on the length of the run.
  int64_t nemesis_interval = 0;
  /// What the target does one after the other while clients work: --during STEP.
  std::vector<std::string> steps = {};
  /// Empty: all nodes do the same.
  std::vector<NodeRole> roles = {};
  std::vector<StoreAction> actions = {};
  /// The JSON file that describes it; empty for a target that is compiled in. Its flags are then
  /// settings, given as --set NAME=VALUE.
  std::filesystem::path file = {};
  /// Where schedules of faults for it are; empty: nowhere.
  std::filesystem::path schedules = {};
  /// Throws with the file's hint if something that the file needs is not installed.
  std::function<void()> require_installed = {};
  /// The commands that get what no Debian package has.
  std::vector<InstallCommand> install = {};
  /// Installed if `packages` cannot be had, or if `require_installed` still throws after them.
  std::vector<CondaPackages> conda = {};
  /// What is wrong with `file`. Only the name is known then.
  std::string problem = {};
  /// A store must survive the faults of the packages. These faults, each with an optional shape,
  /// are added to them and taken from them.
  std::vector<std::string> survives = {}, avoid = {};
  /// Further options with which the promise holds, for `cleave explore`: "--datagrams".
  std::vector<std::string> variants = {};
  /// Options that some runs of a search get, beside a variant. They may change the promise.
  std::vector<std::string> rare_variants = {};
  /// The file with the requests of the workload api; empty: there is none. The registry looks for
  /// a relative one in TargetsFolder.
  std::filesystem::path api = {};
  ConnectInfo connect = {};
  ReleaseSources releases = {};
  std::vector<RarePath> paths = {};
  /// Whether the promise holds on one node too, so that `cleave explore` tries that.
  bool single_node = false;
  /// Nanoseconds until all nodes must be ready for the first time; 0: the usual time.
  int64_t start_timeout = 0;
  /// Variants for the runs of single workloads, by their names: options, each with its weight. None
  /// of them changes what `fixed` has.
  using WeightedVariants = std::vector<std::pair<std::string, double>>;
  std::map<std::string, std::function<WeightedVariants(const TestOptions& fixed)>>
      workload_variants = {};
  /// The command of the store's own client, for --on-failure hold. It may contain {ip}, and the
  /// names of Target::Access in lower case: {port}, {url}.
  std::vector<std::string> console = {};
  /// For the fault storm: see docs/storms.md.
  struct Storms {
    bool in_search = false;    // the store elects its leaders
    std::string variant = {};  // the options for its shortest timers
  };
  Storms storms = {};
  /// What a plan may know of Target::Traits before it makes the target.
  TargetTraits traits = {};
  /// The default of --nodes, if any number is allowed; 0: the usual one.
  int default_nodes = 0;
  /// Makes this row for other values of the flags. Empty if no flag changes it.
  std::function<TargetInfo(const std::map<std::string, std::string>& flags)> with_flags = {};
  /// What was read from `file`, with the keys that the flags choose. The file may change meanwhile.
  Json content = {};
  /// Empty unless the target joins an application and its stores. `roles` has the same nodes.
  std::vector<StackRole> stack = {};
};

}  // namespace cleave
