// See server.h.
#include "targets/mariadb/server.h"

#include "harness/base/random.h"
#include "harness/record/logins/store_url.h"
#include "harness/run/nodes/free_port.h"
#include "harness/run/nodes/on_node.h"
#include "targets/common/data_directory.h"
#include "targets/common/node_programs.h"
#include "targets/common/programs.h"
#include "targets/sql/client.h"

namespace cleave {

namespace fs = std::filesystem;

namespace {

/// The default is about 100 MB. The data directory is copied for each run, so it should be small.
std::string SmallRedoLog(const MariadbPrograms& programs) {
  return programs.mysql ? "--loose-innodb-redo-log-capacity=16M" : "--innodb-log-file-size=16M";
}

asio::awaitable<MariadbPrograms> FindMariadbOn(Node& node, std::string target, std::string folder) {
  MariadbPrograms programs;
  programs.mysql = target == "mysql";
  programs.folder = folder;
  const std::string name = programs.mysql ? "mysqld" : "mariadbd";
  programs.server = co_await FindProgramOn(node, name, target, folder);
  const std::string said = co_await VersionLineOn(node, programs.server);
  programs.version = WordAfter(" Ver ", said);
  if (!programs.mysql) {
    programs.install = co_await FindProgramOn(node, "mariadb-install-db", target, folder);
  } else if (programs.version.find("MariaDB") != std::string::npos) {
    throw NotInstalled(programs.server.string() + OnMachine(node) + " is MariaDB. MySQL", target);
  }
  const FileFacts server = co_await LookOn(node, programs.server);
  const fs::path prefix = server.resolved.parent_path().parent_path();
  const bool whole = co_await ExistsOn(node, prefix / "share");
  if (!folder.empty() && whole) programs.base = prefix;
  co_return programs;
}

std::string AccountStatements(const MariadbPrograms& programs) {
  const std::string user = kMariadbUser;
  std::set<std::string> hosts = programs.admitted;
  if (hosts.empty()) hosts.insert("%");  // the network is private
  std::string sql = programs.mysql ? "SET sql_log_bin = 0;\n" : "FLUSH PRIVILEGES;\n";
  for (const std::string& host : hosts) {
    const std::string account = user + "@'" + host + "'";
    sql += "CREATE USER " + account + ";\nGRANT ALL ON *.* TO " + account + " WITH GRANT OPTION;\n";
  }
  return sql + "CREATE DATABASE " + user + ";\n";
}

Program InstallProgram(const Node& node, const MariadbPrograms& programs, const std::string& sql) {
  Program install;
  if (programs.mysql) {
    install.argv = {programs.server, "--no-defaults", "--initialize-insecure",
                    "--init-file=" + sql};
  } else {
    install.argv = {
        programs.install, "--no-defaults",       "--auth-root-authentication-method=normal",
        "--skip-test-db", "--skip-name-resolve", "--extra-file=" + sql};
  }
  install.argv.push_back("--datadir=" + MariadbDataDirectory(node).string());
  install.argv.push_back(SmallRedoLog(programs));
  // Otherwise the script looks for the server where its build was meant to be installed.
  if (!programs.base.empty()) install.argv.push_back("--basedir=" + programs.base.string());
  install.log = "install.log";
  install.not_root = true;
  install.environment["TMPDIR"] = node.data_directory();  // for the reason of --tmpdir below
  return install;
}

}  // namespace

asio::awaitable<void> MariadbOnNodes::Find(Cluster& cluster, std::string target,
                                           std::string folder) {
  std::set<std::string> versions;
  for (const auto& node : cluster.nodes()) {
    co_await RequireFreePort(*node, kMariadbPort);
    MariadbPrograms found = co_await FindMariadbOn(*node, target, folder);
    found.admitted = AdmittedAddresses(cluster);
    if (versions.insert(found.version).second) {
      version_ += (version_.empty() ? "" : " and ") + found.version;
    }
    programs_[node->name()] = std::move(found);
  }
}

fs::path MariadbDataDirectory(const Node& node) { return node.data_directory() / "mariadb"; }

asio::awaitable<void> MakeMariadbData(Node& node, MariadbPrograms programs) {
  const fs::path data = MariadbDataDirectory(node);
  const bool exists = co_await ExistsOn(node, data);
  if (exists) co_return;
  const fs::path account = node.data_directory() / "account.sql";
  co_await WriteOn(node, account, AccountStatements(programs));
  const std::string name = (programs.mysql ? "mysql-" : "mariadb-") + programs.version;
  const Program install = InstallProgram(node, programs, account);
  co_await MakeDataDirectory(node, data, name, install);
  // This file has the server's UUID. Two copies with the same one cannot replicate.
  if (programs.mysql) co_await RemoveOn(node, data / "auto.cnf");
}

Program MariadbProgram(const Node& node, const MariadbPrograms& programs) {
  Program program;
  program.argv = {programs.server, "--no-defaults",
                  "--datadir=" + MariadbDataDirectory(node).string(),
                  "--bind-address=" + node.address(), "--port=" + std::to_string(kMariadbPort),
                  "--skip-name-resolve",
                  // The pid file is in the data directory and there is no socket file, because
                  // nodes share the machine's other folders.
                  "--pid-file=mariadbd.pid", "--socket=",
                  // Temporary tables are named after the process id. Each node counts its processes
                  // by itself, so servers that share /tmp take each other's files and crash.
                  "--tmpdir=" + MariadbDataDirectory(node).string(), SmallRedoLog(programs),
                  // Short, because a client that waits for a lock does nothing else.
                  "--innodb-lock-wait-timeout=1",
                  // A connection that a client gave up at its deadline stays open until its wait
                  // for a lock ends.
                  "--max-connections=1000"};
  program.environment = WithBinFolder({}, programs.folder);  // for the scripts that it calls
  // MySQL's second protocol would listen on all addresses.
  if (programs.mysql) program.argv.emplace_back("--loose-mysqlx=OFF");
  program.log = programs.mysql ? "mysql.log" : "mariadb.log";
  program.not_root = true;
  return program;
}

void KeepBinaryLog(const Node& node, Program* program) {
  // Replication needs a different id for each server.
  const int64_t id = Random::For(0, node.address()).Between(1, INT32_MAX);
  for (const std::string& setting :
       {std::string("--log-bin=binlog"), "--server-id=" + std::to_string(id),
        std::string("--binlog-format=ROW"),
        // Otherwise the log may miss the last commits after a crash.
        std::string("--sync-binlog=1")}) {
    program->argv.push_back(setting);
  }
}

std::map<std::string, std::string> MariadbAccess(const Node& node, const TargetOptions& options) {
  const std::string user = kMariadbUser;
  return {{"URL", "mysql://" + user + "@" + HostAndPort(node.address(), kMariadbPort) + "/" + user},
          {"DATABASE", user},
          {"PASSWORD", ""},
          {"ISOLATION", IsolationOf(options, "repeatable-read")},
          {"HOST", node.address()},
          {"PORT", std::to_string(kMariadbPort)},
          {"USER", kMariadbUser},
          {"DATA", MariadbDataDirectory(node)}};
}

void IsolateOwnClients(const TargetOptions& options, Program* program) {
  if (!options.empty || options.interface == "rows") return;
  const char* const usual = options.for_application ? "repeatable-read" : "serializable";
  program->argv.push_back("--transaction-isolation=" + options.Flag("isolation", usual));
}

MariadbServer MariadbServerOf(const Node& node, const TargetOptions& options) {
  MariadbServer server;
  server.address = node.address();
  server.isolation = IsolationOf(options, "repeatable-read");
  return server;
}

}  // namespace cleave
