// See server.h.
#include "targets/mariadb/server.h"

#include <fstream>

#include "targets/data_directory.h"
#include "targets/programs.h"
#include "targets/sql/client.h"

namespace cleave {

namespace fs = std::filesystem;

MariadbPrograms FindMariadb(const std::string& target, const std::string& folder) {
  MariadbPrograms programs;
  programs.server = FindProgram("mariadbd", target, folder);
  programs.install = FindProgram("mariadb-install-db", target, folder);
  programs.version = VersionAfter(" Ver ", programs.server);
  programs.folder = folder;
  return programs;
}

fs::path MariadbDataDirectory(const Node& node) { return node.data_directory() / "mariadb"; }

asio::awaitable<void> MakeMariadbData(Node& node, MariadbPrograms programs) {
  const fs::path data = MariadbDataDirectory(node);
  if (fs::exists(data)) co_return;
  const std::string user = kMariadbUser;
  const fs::path account = node.data_directory() / "account.sql";
  // Everyone who reaches the server may log in, because the node's network is private.
  std::ofstream(account) << "FLUSH PRIVILEGES;\n"
                         << "CREATE USER " << user << "@'%';\n"
                         << "GRANT ALL ON *.* TO " << user << "@'%' WITH GRANT OPTION;\n"
                         << "CREATE DATABASE " << user << ";\n";
  Program install;
  install.argv = {programs.install,
                  "--no-defaults",
                  "--datadir=" + data.string(),
                  "--auth-root-authentication-method=normal",
                  "--skip-test-db",
                  "--skip-name-resolve",
                  "--innodb-log-file-size=16M",
                  "--extra-file=" + account.string()};
  // Otherwise the script looks for the server where its build was meant to be installed.
  const fs::path prefix = fs::canonical(programs.server).parent_path().parent_path();
  if (!programs.folder.empty() && fs::exists(prefix / "share")) {
    install.argv.push_back("--basedir=" + prefix.string());
  }
  install.log = "install.log";
  install.not_root = true;
  install.environment["TMPDIR"] = node.data_directory();  // for the reason of --tmpdir below
  co_await MakeDataDirectory(node, data, "mariadb-" + programs.version, install);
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
                  "--tmpdir=" + MariadbDataDirectory(node).string(),
                  // The default is 96 MB. The data directory is copied for each run, so it should
                  // be small.
                  "--innodb-log-file-size=16M",
                  // Short, because a client that waits for a lock does nothing else.
                  "--innodb-lock-wait-timeout=1",
                  // A connection that a client gave up at its deadline stays open until its wait
                  // for a lock ends.
                  "--max-connections=1000"};
  program.environment = WithBinFolder({}, programs.folder);  // for the scripts that it calls
  program.log = "mariadb.log";
  program.not_root = true;
  return program;
}

void KeepBinaryLog(const Node& node, Program* program) {
  // Replication needs a different id for each server.
  const uint32_t id = asio::ip::make_address_v4(node.address()).to_uint();
  for (const std::string& setting :
       {std::string("--log-bin=binlog"), "--server-id=" + std::to_string(id),
        std::string("--binlog-format=ROW"),
        // Otherwise the log may miss the last commits after a crash.
        std::string("--sync-binlog=1")}) {
    program->argv.push_back(setting);
  }
}

std::map<std::string, std::string> MariadbAccess(const Node& node) {
  return {{"HOST", node.address()},
          {"PORT", std::to_string(kMariadbPort)},
          {"USER", kMariadbUser},
          {"DATA", MariadbDataDirectory(node)}};
}

MariadbServer MariadbServerOf(const Node& node, const TargetOptions& options) {
  MariadbServer server;
  server.address = node.address();
  server.isolation = IsolationOf(options, "repeatable-read");
  return server;
}

}  // namespace cleave
