// A way to break the cluster, and the proof that it broke.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/cluster.h"
#include "harness/run/faults/server_holds.h"
#include "harness/run/faults/store_timeouts.h"
#include "harness/run/generator.h"
#include "harness/run/target.h"

namespace cleave {

/// What can be seen of a fault, as JSON: {"cut": ["n1>n3"], "dropped": 41, "effective": true}.
using Evidence = Json;

class ActionBoard;
class ClientClocks;
class ClientRelay;
class CommandGuard;
class NodeClients;
class NodesTime;
struct LeaderStormStage;
class StoreView;
struct StrikeStage;

inline constexpr char kProxyRole[] = "proxy";

struct FaultContext {
  Cluster& cluster;
  Target& target;
  Random& random;  // the nemesis's stream
  /// These exist only if a fault of the run needs them.
  ClientRelay* clients = nullptr;
  CommandGuard* commands = nullptr;
  ActionBoard* actions = nullptr;
  /// Time 0 of the history.
  std::chrono::steady_clock::time_point epoch = {};
  /// Starts to copy the data of nodes that have lost power, and returns evidence. May be empty.
  std::function<Evidence(const std::vector<Node*>&)> save_data = nullptr;
  /// The role of each node at the end of the cluster that is not the store's: a coordinator or a
  /// proxy. No shape chooses these.
  std::map<std::string, std::string> members = {};
  /// Asks the run's LeaderWatch, so that the history has the answer too. May be empty.
  std::function<asio::awaitable<std::optional<std::string>>()> ask_for_leader = nullptr;
  /// See TestSetup::mark. May be empty.
  std::function<void(const std::string& what, Json value)> mark = nullptr;
  std::filesystem::path directory = {};  // of the run; may be empty
  /// Whether every second server that is killed at random comes back with its old process id.
  bool like_containers = false;
  StoreTimeouts timeouts = {};
  /// A fault calls this for as long as it holds back a line of the node's log. May be empty.
  std::function<void(const Node& node)> delays_log = nullptr;
  /// Both are nullptr outside a test. The clients speak the workload's data type.
  NodeClients* node_clients = nullptr;
  StoreView* view = nullptr;
  /// Healing calls this before it stops servers that may still run. May be empty.
  std::function<asio::awaitable<void>(std::vector<Node*>)> before_restart = nullptr;
  LeaderStormStage* leader_storm = nullptr;  // only in a run with a fault that kSendsRequests
  ClientClocks* client_clocks = nullptr;     // only in a run that skews them
  StrikeStage* strikes = nullptr;            // only in a run with a fault that kStrikesRequests
  NodesTime* time = nullptr;                 // nullptr outside a test
  /// During the faults, servers start only through this.
  ServerHolds holds = {};

  asio::awaitable<std::optional<std::string>> Leader() const {
    return ask_for_leader ? ask_for_leader() : target.Leader();
  }
  int StoreNodes() const { return static_cast<int>(cluster.nodes().size() - members.size()); }
  std::vector<std::string> Coordinators() const {
    std::vector<std::string> names;
    for (const auto& [name, role] : members) {
      if (role != kProxyRole) names.push_back(name);
    }
    return names;
  }
};

/// Breaks the cluster in one way, and proves it.
/// Heal may be called twice, or without Inject, because a test heals everything on every way out.
class Fault {
 public:
  virtual ~Fault() = default;
  /// Chooses what `parameters` leave open and returns them in full, so that replaying them does
  /// exactly the same: {"shape": "halves"} → {"shape": "halves", "groups":
  /// [["n1","n2"],["n3","n4","n5"]]}.
  virtual asio::awaitable<Json> Choose(FaultContext& context, Json parameters) = 0;
  virtual asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) = 0;
  virtual asio::awaitable<void> Heal(FaultContext& context) = 0;
  /// What can be seen right now. While injected, "effective" says whether the fault is felt
  /// (packets dropped, pid gone, state T); after Heal, "healed" whether nothing of it is left.
  virtual asio::awaitable<Evidence> Observe(FaultContext& context) = 0;
};

/// Faults of packets and clocks take no node away from the others. Actions strike nothing,
/// and neither does a fault in the background.
enum class Strikes { kNodes, kLinks, kPackets, kClocks, kNothing };

/// What the rest of Cleave must know of a fault. A row joins its traits with |.
enum FaultTrait : unsigned {
  kSparesRunningStore = 1 << 0,  // it may strike a user's store: it harms no data and no machine
  kNeedsNoMachine = 1 << 1,      // it works on the controller
  kSilencesNodes = 1 << 2,       // requests stay unanswered, and no connection closes
  kEndsServers = 1 << 3,         // they start again with the data that they left
  kHealsByRestart = 1 << 4,      // its healing may restart a server
  kMayCrashAll = 1 << 5,         // its shape "all" is chosen even beside other faults
  kCutsClients = 1 << 6,         // no client of the nodes that it strikes gets an answer
  kKillsServers = 1 << 7,        // they get no time to save anything
  kMayLoseItsDisks = 1 << 8,     // the nodes that it strikes may lose what they have synced
  kMayLoseAnyDisk = 1 << 9,      // so may every node
  kMayFitChecksums = 1 << 10,    // if it does, wrong data may reach every disk
  kInBackground = 1 << 11,       // it goes on beside all other faults, and has rests of its own
  kOnlySharpens = 1 << 12,       // beside other faults, it needs no proof of its effect
  kNeedsLocalCluster = 1 << 13,  // it must see the messages of all links in one place
  kNeedsAllMembers = 1 << 14,    // a store that has shrunk need not survive it
  kLeavesDamage = 1 << 15,       // its effect may outlast its healing
  kForcesElections = 1 << 16,    // it is a storm, which lasts for the whole run
  kHasFallback = 1 << 17,        // it does less if the machine lacks FaultInfo::also_needs
  kSendsRequests = 1 << 18,      // it takes the place of the clients
  kStrikesRequests = 1 << 19,    // it follows the clients' requests
};

/// Which exits of a server a fault excuses: see docs/reference/runs.md.
enum class Excuses {
  kNothing,
  kGivingUp,   // all but memory errors, on the nodes that it strikes
  kStopping,   // those of a server that was told to stop, on any node
  kItsNodes,   // every exit there, for the rest of the run
  kEveryNode,  // the same everywhere, because wrong data may spread
};

/// How a server shows that it ends because of a fault. It decides a warning, and never a verdict.
struct ExitSigns {
  std::string words = {};  // a regular expression for its log, in lower case
  int signal = 0;          // by which it ends without a word
};

/// A row of nemesis/registry.cc.
struct FaultInfo {
  std::string name;     // "partition": operations start-partition, stop-partition
  std::string package;  // "network": --nemesis network names all faults of a package
  std::string summary;
  std::vector<std::string> shapes;  // of the "shape" parameter: --nemesis partition:halves
  std::function<std::unique_ptr<Fault>()> make;
  Strikes strikes = Strikes::kNodes;
  /// The mechanism of `cleave doctor` that it needs beyond those of every run.
  std::string needs = "";
  /// A second package that names it, e.g. "crash".
  std::string also_in = "";
  /// These shapes are never chosen at random, because a correct store need not survive them.
  std::vector<std::string> only_named = {};
  /// It is no part of a package, because a correct store need not survive it, or not every target
  /// can.
  bool only_by_name = false;
  /// At any time, at most one of its nodes is away.
  bool one_by_one = false;
  unsigned traits = 0;
  Excuses excuses = Excuses::kNothing;
  ExitSigns exit_signs = {};
  std::string also_needs = {};  // a second mechanism

  /// The rows of those selectors that differ from the fault: see ResolveFault in registry.h. Each
  /// is complete, and has the fault's name. Only such a row has the next three members.
  std::vector<FaultInfo> selectors = {};
  std::string selector = {};
  std::string implied_by = {};  // a parameter that chooses the row, and says what it must strike
  bool separate = false;        // it has its own `make`, and its own turns among random faults

  bool Has(unsigned any_trait) const { return (traits & any_trait) != 0; }
  /// What --nemesis calls this row: "kill" or "storm:leaders".
  std::string Word() const { return selector.empty() ? name : name + ":" + selector; }
};

}  // namespace cleave
