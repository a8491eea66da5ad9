// A Galera cluster as a target. A node that was killed first asks InnoDB for its last position.
// Then it joins the nodes that run. When all nodes were killed, it waits until all are back, and
// Galera continues from the node with the newest position (pc.recovery). If that fails, an operator
// helps.
#include <algorithm>
#include <filesystem>

#include "harness/run/nodes/on_node.h"
#include "harness/run/spawn.h"
#include "targets/common/node_programs.h"
#include "targets/common/programs.h"
#include "targets/common/transactions.h"
#include "targets/common/tuning/tuning.h"
#include "targets/mariadb/clients.h"
#include "targets/mariadb/galera_operator.h"
#include "targets/mariadb/galera_state.h"
#include "targets/mariadb/mariadb_target.h"
#include "targets/mariadb/server.h"
#include "targets/releases/releases.h"
#include "targets/sql/client.h"
#include "targets/sql/maintenance.h"
#include "targets/sql/predicates/offer.h"

namespace cleave {
namespace {

constexpr std::chrono::milliseconds kGaleraReadyTimeout{900};

/// Galera's library: the one that came with the server, or else the system's.
asio::awaitable<std::string> FindProvider(Node& node, std::filesystem::path server) {
  static constexpr const char* kFolders[] = {"lib/galera", "lib64/galera", "lib", "lib64"};
  const std::filesystem::path prefixes[] = {server.parent_path().parent_path(), "/usr"};
  for (const std::filesystem::path& prefix : prefixes) {
    for (const char* folder : kFolders) {
      std::string library = prefix / folder / "libgalera_smm.so";
      const bool exists = co_await ExistsOn(node, library);
      if (exists) co_return library;
    }
  }
  throw NotInstalled("galera" + OnMachine(node), "galera");
}

/// The settings that differ from Galera's defaults.
std::string ProviderOptions(const Node& node, const std::string& cache) {
  return "gmcast.listen_addr=tcp://" + BeforePort(node.address()) + ":4567" +
         // A node that starts first waits this long for the others.
         ";pc.wait_prim_timeout=PT300S" +
         // Shorter than the defaults of 1, 5, 15 and 7.5 s, because the faults of a test are short.
         ";evs.keepalive_period=PT0.5S;evs.suspect_timeout=PT2S;evs.inactive_timeout=PT5S" +
         ";evs.install_timeout=PT5S" +
         // Each node preallocates this file. The default is 128 MB.
         ";gcache.size=" + (cache.empty() ? "32M" : cache);
}

class Galera : public Target {
 public:
  explicit Galera(const TargetOptions& options)
      : options_(options), flush_(options.Flag("flush-log-at-trx-commit", "1")) {}

  std::string Version() const override { return programs_.version(); }

  asio::awaitable<void> Prepare(Cluster& cluster) override {
    cluster_ = &cluster;
    co_await programs_.Find(cluster, "galera", BinFolder(options_));
    for (const auto& node : cluster.nodes()) {
      co_await FindProgramOn(*node, "rsync", "galera", "");
      const std::string provider = co_await FindProvider(*node, programs_.On(*node).server);
      providers_[node->name()] = provider;
      members_ += (members_.empty() ? "" : ",") + BeforePort(node->address());
      names_.push_back(node->name());
    }
  }

  asio::awaitable<void> Start(Node& node) override { return Start(node, false); }

  /// The operator comes after the first start, because a slow start needs no help.
  asio::awaitable<void> BeforeClients(RunNotes) override {
    GaleraOperator::Hands hands;
    hands.waits = [this](Node& node) { return Waits(node); };
    hands.position = [this](Node& node) { return Transactions(node); };
    hands.start = [this](Node& node, bool first) { return Start(node, first); };
    const auto watch = [](std::shared_ptr<GaleraOperator> watching) -> asio::awaitable<void> {
      co_await watching->Watch();
    };
    const auto executor = co_await asio::this_coro::executor;
    Spawn(executor, "Galera's operator",
          watch(std::make_shared<GaleraOperator>(*cluster_, std::move(hands))));
  }

  /// Without a position in the cluster's history, the node copies all data from another one.
  asio::awaitable<void> Replace(Node& node) override {
    co_await MakeMariadbData(node, programs_.On(node));
    co_await node.Start(Member(node));
  }

  asio::awaitable<bool> Ready(Node& node) override {
    try {
      const auto connection = co_await MariadbConnection::Open(ServerOf(node), kGaleraReadyTimeout);
      if (co_await Status(*connection, "wsrep_ready") != "ON") co_return false;
      if (co_await Status(*connection, "wsrep_cluster_status") != "Primary") co_return false;
      if (!has_tables_) co_await MakeMariadbTables(*connection, options_.interface);
      has_tables_ = true;
      co_await connection->Run("SELECT value FROM kv LIMIT 1");
      co_return true;
    } catch (const std::exception&) {
      co_return false;
    }
  }

  /// A node that has returned may stay outside the cluster until somebody restarts it: see
  /// README.md.
  bool MustRecover(const Node&) const override { return false; }

  asio::awaitable<std::optional<std::string>> Leader() override {
    co_return std::nullopt;  // all nodes are equal
  }

  asio::awaitable<std::string> Act(const StoreAction& action, Node& node, bool undo) override {
    const MariadbServer server = MariadbServerOf(node, options_);
    const auto connection = co_await MariadbConnection::Open(server);
    co_return co_await MaintainSql(*connection, action.name, undo);
  }

  std::unique_ptr<Client> Open(Node& node, int32_t) override {
    MariadbServer server = ServerOf(node);
    server.abandoned = abandoned_;
    return MakeMariadbClient(options_.interface, server);
  }

  std::map<std::string, std::string> Access(const Node& node) const override {
    return MariadbAccess(node, options_);
  }

 private:
  /// Does nothing when the server runs already: the operator or the end of a fault may have started
  /// it. `first`: it begins the cluster, and does not look for the others.
  asio::awaitable<void> Start(Node& node, bool first) {
    if (node.Running()) co_return;
    const std::filesystem::path data = MariadbDataDirectory(node);
    std::string position = FirstGaleraPosition();
    const bool was_member = co_await ExistsOn(node, data / "gvwstate.dat");
    if (node.Running()) co_return;
    if (was_member) {
      position = co_await Recover(node);
    } else {
      co_await MakeMariadbData(node, programs_.On(node));
      co_await WriteGaleraState(node, data, IndexOf(node), static_cast<int>(names_.size()));
    }
    Program program = Member(node);
    program.argv.push_back("--wsrep-start-position=" + position);
    // Left by a kill: another process may have the same number now. Then Galera's script takes it
    // for a copy that still goes on, and the node never joins.
    co_await RemoveOn(node, data / "wsrep_sst.pid");
    co_await RemoveOn(node, data / "rsync_sst.pid");
    if (first) {
      co_await AllowGaleraBootstrap(node, data);
      program.argv.emplace_back("--wsrep-new-cluster");
    }
    if (!node.Running()) co_await node.Start(program);
  }

  /// Whether the server waits for the others. While it does that after its start, it accepts no
  /// connection.
  asio::awaitable<bool> Waits(Node& node) {
    try {
      const MariadbServer server = MariadbServerOf(node, options_);
      const auto connection = co_await MariadbConnection::Open(server, kGaleraReadyTimeout);
      const std::string status = co_await Status(*connection, "wsrep_cluster_status");
      co_return status != "Primary";
    } catch (const StoreError& error) {
      co_return error.symbol == "connection-refused" || error.symbol == "not-prepared";
    } catch (const std::exception&) {
      co_return false;
    }
  }

  /// How many transactions a stopped node has; -1 if it was killed while it copied another node.
  asio::awaitable<int64_t> Transactions(Node& node) {
    const bool copied = co_await ExistsOn(node, MariadbDataDirectory(node) / "sst_in_progress");
    if (copied) co_return -1;
    const std::string position = co_await Recover(node);
    co_return std::stoll(position.substr(position.find(':') + 1));
  }

  MariadbServer ServerOf(const Node& node) const {
    MariadbServer server = MariadbServerOf(node, options_);
    server.sync_wait = std::stoi(options_.Flag("sync-wait", "1"));
    return server;
  }

  int IndexOf(const Node& node) const {
    return static_cast<int>(std::find(names_.begin(), names_.end(), node.name()) - names_.begin());
  }

  Program Member(const Node& node) const {
    Program program = MariadbProgram(node, programs_.On(node));
    IsolateOwnClients(options_, &program);
    program.ports = {4444, 4567, 4568};  // full state transfer, replication, incremental transfer
    // Galera aborts on purpose when a state transfer breaks off, or when it cannot join.
    for (const char* words :
         {"Need to abort", "mariadbd: Terminated.", "[ERROR] Aborting", "SST failed"}) {
      program.exits.push_back({.log = words});
    }
    for (const std::string& setting :
         {std::string("--wsrep-on=ON"), "--wsrep-provider=" + providers_.at(node.name()),
          std::string("--wsrep-cluster-name=cleave"), "--wsrep-cluster-address=gcomm://" + members_,
          "--wsrep-node-name=" + node.name(), "--wsrep-node-address=" + BeforePort(node.address()),
          std::string("--wsrep-sst-method=rsync"),
          "--wsrep-provider-options=" + ProviderOptions(node, options_.Flag("gcache-size", "")),
          // Galera requires these two.
          std::string("--binlog-format=ROW"), std::string("--innodb-autoinc-lock-mode=2"),
          "--innodb-flush-log-at-trx-commit=" + flush_}) {
      program.argv.push_back(setting);
    }
    if (options_.Flag("binary-log", "off") == "synced") {
      // Without the second option, a node logs only the writes of its own clients.
      program.argv.insert(program.argv.end(),
                          {"--log-bin=binlog", "--log-slave-updates", "--sync-binlog=1"});
    }
    for (const auto& [name, value] : GivenTuning(options_, kInnodbTuning)) {
      program.argv.push_back("--" + name + "=" + value);
    }
    return program;
  }

  /// Asks InnoDB for the position of its last transaction. After a kill the cluster's files do not
  /// contain it. Without it, the node would copy all data from another node.
  asio::awaitable<std::string> Recover(Node& node) {
    co_await RemoveClosedCoordinatorLog(node, MariadbDataDirectory(node));
    Program program = Member(node);
    program.argv.push_back("--wsrep-recover");
    program.log = "recover.log";
    const std::string log = co_await RunToEnd(node, program);
    co_return RecoveredGaleraPosition(log);
  }

  static asio::awaitable<std::string> Status(MariadbConnection& connection, std::string name) {
    const SqlResult result = co_await connection.Run("SHOW STATUS LIKE '" + name + "'");
    co_return result.rows.empty() ? "" : result.rows[0].at(1).value_or("");
  }

  const TargetOptions options_;
  const std::shared_ptr<AbandonedSessions> abandoned_ = std::make_shared<AbandonedSessions>();
  const std::string flush_;  // innodb_flush_log_at_trx_commit
  MariadbOnNodes programs_;
  std::map<std::string, std::string> providers_;  // by node
  Cluster* cluster_ = nullptr;
  std::string members_;             // all addresses, with commas
  std::vector<std::string> names_;  // the nodes' names
  bool has_tables_ = false;
};

}  // namespace

TargetInfo GaleraTarget() {
  TargetInfo info;
  info.name = "galera";
  info.summary = "MariaDB with Galera: three nodes that all take writes";
  info.offers = UsualOffers();
  info.flags = {IsolationFlag(),
                {"sync-wait",
                 "wsrep_sync_wait: a node catches up before 1 reads, 2 UPDATE, 4 INSERT (sums)",
                 {"1", "0", "3", "7"}},
                {.name = "flush-log-at-trx-commit",
                 .summary = "innodb_flush_log_at_trx_commit: 1 syncs at each commit, 0 and 2 once "
                            "a second",
                 .values = {"1", "0", "2"},
                 .may_differ = true},
                {"binary-log", "a log of all changes, synced at each commit", {"off", "synced"}}};
  info.variants = {"--binary-log synced"};
  AddBinFlag(&info, false);
  AddReleaseFlag(&info, {"mariadb", {"mariadb-server"}, {}});
  AddTuning(&info, kInnodbTuning);
  AddTuning(&info, {{"gcache-size", "what a node may miss without a full copy", {"128K"}}});
  info.paths = {{"incremental-transfer", "IST received"},
                {"cache-overrun", "not found from cache, falling back to SST"},
                {"crash-recovery", "Starting crash recovery"}};
  info.make = [](const TargetOptions& options) { return std::make_unique<Galera>(options); };
  info.connect = GaleraConnect();
  info.rare_variants = {"--value-size 20000 --rate 100"};
  info.api = "mariadb/api.py";
  // SERIALIZABLE holds only among the transactions of one node.
  OfferPredicates(&info, {{"serializable", "", 3},
                          {"repeatable-read", "", 3},
                          {"read-committed", "", 3},
                          {"read-uncommitted", "read-uncommitted"}});
  // The server's package depends on Galera's.
  info.packages = {"mariadb-server", "rsync", "python3-pymysql"};
  info.nodes = 3;
  info.replaces_nodes = true;
  info.actions = GaleraActions();
  info.console = {"mysql", "-h", "{ip}", "-P", "{port}", "-u", "{user}", "{database}"};
  return info;
}

}  // namespace cleave
