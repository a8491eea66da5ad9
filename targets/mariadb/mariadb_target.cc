// MariaDB or MySQL as a target: one server on the only node. It restarts on its data directory,
// where InnoDB recovers by itself. No setting makes it less safe than it is by default.
#include "targets/mariadb/mariadb_target.h"

#include "targets/common/programs.h"
#include "targets/common/tuning/tuning.h"
#include "targets/mariadb/clients.h"
#include "targets/mariadb/server.h"
#include "targets/releases/releases.h"
#include "targets/sql/client.h"
#include "targets/sql/maintenance.h"
#include "targets/sql/predicates/offer.h"

namespace cleave {
namespace {

/// A server that does not answer within this time is not ready.
constexpr std::chrono::milliseconds kMariadbReadyTimeout{900};

std::vector<Tuning> MariadbTuning() {
  std::vector<Tuning> settings = kInnodbTuning;
  settings.push_back({"max-binlog-size", "a binary log of this size is rotated", {"16384"}});
  settings.push_back({"innodb-snapshot-isolation", "ON refuses writes past a snapshot", {}});
  settings.push_back({"innodb-flush-method", "how InnoDB writes its files, such as fsync", {}});
  return settings;
}

class Mariadb : public Target {
 public:
  Mariadb(const TargetOptions& options, std::string name)
      : options_(options), name_(std::move(name)) {}

  std::string Version() const override { return programs_.version(); }

  asio::awaitable<void> Prepare(Cluster& cluster) override {
    co_await programs_.Find(cluster, name_, BinFolder(options_));
    server_ = cluster.nodes()[0]->name();
  }

  asio::awaitable<void> Start(Node& node) override {
    co_await MakeMariadbData(node, programs_.On(node));
    Program program = MariadbProgram(node, programs_.On(node));
    IsolateOwnClients(options_, &program);
    const std::string binary_log = options_.Flag("binary-log", "off");
    if (options_.interface == "rows" || binary_log != "off") KeepBinaryLog(node, &program);
    if (binary_log == "unsynced") program.argv.push_back("--sync-binlog=0");
    if (options_.interface == "rows" && programs_.On(node).mysql) {
      // MariaDB always has global transaction ids.
      program.argv.insert(program.argv.end(), {"--gtid-mode=ON", "--enforce-gtid-consistency=ON"});
    }
    for (const auto& [name, value] : GivenTuning(options_, MariadbTuning())) {
      program.argv.push_back("--" + name + "=" + value);
    }
    // A migration and the end of a fault may start it at the same time.
    if (!node.Running()) co_await node.Start(program);
  }

  asio::awaitable<bool> Ready(Node& node) override {
    try {
      const auto connection =
          co_await MariadbConnection::Open(MariadbServerOf(node, options_), kMariadbReadyTimeout);
      co_await connection->Run("SELECT 1");
      const bool makes_tables = !options_.empty && !has_tables_;
      if (makes_tables) co_await MakeMariadbTables(*connection, options_.interface);
      has_tables_ = true;
      co_return true;
    } catch (const std::exception&) {
      co_return false;
    }
  }

  asio::awaitable<std::optional<std::string>> Leader() override { co_return server_; }

  asio::awaitable<std::string> Act(const StoreAction& action, Node& node, bool undo) override {
    const MariadbServer server = MariadbServerOf(node, options_);
    const auto connection = co_await MariadbConnection::Open(server);
    co_return co_await MaintainSql(*connection, action.name, undo);
  }

  std::unique_ptr<Client> Open(Node& node, int32_t) override {
    MariadbServer server = MariadbServerOf(node, options_);
    server.abandoned = abandoned_;
    return MakeMariadbClient(options_.interface, server);
  }

  std::map<std::string, std::string> Access(const Node& node) const override {
    std::map<std::string, std::string> access = MariadbAccess(node, options_);
    access["BIN"] = programs_.On(node).server.parent_path();
    return access;
  }

 private:
  const TargetOptions options_;
  const std::string name_;  // of the target
  MariadbOnNodes programs_;
  std::string server_;  // the node's name
  const std::shared_ptr<AbandonedSessions> abandoned_ = std::make_shared<AbandonedSessions>();
  bool has_tables_ = false;
};

/// MariaDB, with or without its setting for snapshot isolation.
TargetInfo InnodbTarget(const std::string& snapshot_setting) {
  TargetInfo info;
  info.name = "mariadb";
  info.summary = "MariaDB: one server";
  info.offers = SqlOffers();
  info.flags = {IsolationFlag(),
                {"binary-log",
                 "a log of all changes, as for replicas: synced at each commit, or by the kernel",
                 {"off", "synced", "unsynced"}}};
  AddBinFlag(&info, false);
  AddReleaseFlag(&info, {"mariadb", {"mariadb-server"}, {}});
  AddTuning(&info, MariadbTuning());
  // Only a file that was rotated names its successor.
  info.paths = {{"log-rotation", "binlog[.]000002", "binlog[.]000001$"},
                {"crash-recovery", "Starting (XA )?crash recovery"}};
  info.make = [](const TargetOptions& options) {
    return std::make_unique<Mariadb>(options, "mariadb");
  };
  info.connect = MariadbConnect();
  info.rare_variants = {"--value-size 20000 --rate 100"};
  info.api = "mariadb/api.py";
  // At REPEATABLE READ only plain selects use the snapshot.
  OfferPredicates(&info,
                  {{"serializable", "strict-serializable", 3},
                   {"repeatable-read", "", 3},
                   {"read-committed", "", 3},
                   {"read-uncommitted", "read-uncommitted"}},
                  snapshot_setting);
  info.packages = {"mariadb-server", "python3-pymysql"};
  info.nodes = 1;
  info.actions = MariadbActions();
  // Without a synced binary log, clients can read commits that a crash takes back.
  info.avoid = {"defaults"};
  info.variants = {"--binary-log synced"};
  info.console = {"mysql", "-h", "{ip}", "-P", "{port}", "-u", "{user}", "{database}"};
  return info;
}

}  // namespace

TargetInfo MariadbTarget() { return InnodbTarget("innodb-snapshot-isolation"); }

TargetInfo MysqlTarget() {
  TargetInfo info = InnodbTarget("");
  info.name = "mysql";
  info.summary = "Oracle's MySQL: one server";
  // MySQL keeps and syncs a binary log by default.
  info.avoid.clear();
  info.variants.clear();
  info.api.clear();
  std::erase_if(info.flags, [](const TargetFlag& flag) {
    return flag.name == "binary-log" || flag.name == "innodb-snapshot-isolation";
  });
  info.make = [](const TargetOptions& options) {
    return std::make_unique<Mariadb>(options, "mysql");
  };
  // Debian has no package, and Ubuntu's would remove MariaDB.
  info.packages = {};
  info.releases = {"mysql", {}, {"mysql-server"}};
  info.conda = {{"mysql", {"mysql-server", "mysql-client"}}};
  info.require_installed = [] {
    const auto server = std::filesystem::canonical(FindProgram("mysqld", "mysql"));
    if (server.filename() == "mariadbd") throw NotInstalled("MySQL", "mysql");
  };
  return info;
}

}  // namespace cleave
