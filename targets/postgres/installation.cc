// See installation.h.
#include "targets/postgres/installation.h"

#include <algorithm>
#include <cstdlib>
#include <sstream>
#include <stdexcept>

#include "harness/run/nodes/on_node.h"
#include "targets/common/node_programs.h"
#include "targets/common/programs.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

bool HasProgram(const FileFacts& folder, const char* name) {
  return std::ranges::count(folder.entries, name) > 0;
}

/// Debian has a folder for each version. Other systems have the programs in PATH.
asio::awaitable<fs::path> NewestInstalled(Node& node) {
  const fs::path debian = "/usr/lib/postgresql";
  int newest = 0;
  fs::path programs;
  const FileFacts versions = co_await LookOn(node, debian);
  for (const std::string& entry : versions.entries) {
    const int version = std::atoi(entry.c_str());
    const fs::path folder = debian / entry / "bin";
    const FileFacts facts = co_await LookOn(node, folder);
    if (version <= newest || !HasProgram(facts, "postgres")) continue;
    newest = version;
    programs = folder;
  }
  if (newest > 0) co_return programs;
  const fs::path in_path = co_await FindProgramOn(node, "postgres", "postgres", "");
  const FileFacts server = co_await LookOn(node, in_path);
  co_return server.resolved.parent_path();
}

void RequirePrograms(const FileFacts& folder, const std::string& where) {
  for (const char* name : {"postgres", "initdb"}) {
    if (HasProgram(folder, name)) continue;
    throw std::runtime_error("there is no program `" + std::string(name) + "` in " + where +
                             ": --bin takes the folder that holds PostgreSQL's programs, such as "
                             "/usr/lib/postgresql/VERSION/bin");
  }
}

/// `postgres -C` prints a setting and starts nothing, but refuses a value that this build lacks.
asio::awaitable<bool> AcceptsSetting(Node& node, fs::path programs, std::string setting) {
  Program ask;
  ask.argv = {programs / "postgres", "-C", "port", "-D", "/", "--config_file=/dev/null", "-c"};
  ask.argv.push_back(setting);
  ask.log = "settings.log";
  ask.not_root = true;
  try {
    co_await RunToEnd(node, ask);
  } catch (const std::runtime_error&) {
    co_return false;
  }
  co_return true;
}

}  // namespace

asio::awaitable<PostgresInstallation> FindPostgres(Node& node, std::string folder) {
  PostgresInstallation found;
  found.programs = folder;
  if (folder.empty()) found.programs = co_await NewestInstalled(node);
  const FileFacts facts = co_await LookOn(node, found.programs);
  RequirePrograms(facts, found.programs.string() + OnMachine(node));
  found.has_basebackup = HasProgram(facts, "pg_basebackup");
  Program ask;
  ask.argv = {found.programs / "postgres", "--version"};
  ask.log = "version.log";
  ask.not_root = true;
  std::string answer;
  try {
    answer = co_await RunToEnd(node, ask);
  } catch (const std::runtime_error& error) {
    throw std::runtime_error(
        std::string(error.what()) +
        "\nPostgreSQL runs without root's rights: every user must be able to "
        "read its programs and libraries, and to enter the folders above them");
  }
  std::istringstream words(answer);  // such as "postgres (PostgreSQL) 15.20 (Debian …)"
  std::string name;
  words >> name >> name >> found.version;
  found.major = std::atoi(found.version.c_str());
  const std::string syncfs = "recovery_init_sync_method=syncfs";
  found.has_syncfs = co_await AcceptsSetting(node, found.programs, syncfs);
  co_return found;
}

void RequireReplication(const PostgresInstallation& installation) {
  constexpr int kFirst = 14;  // the first version that has in_hot_standby, which clients ask for
  if (installation.major < kFirst) {
    throw std::runtime_error("a primary and its standby need PostgreSQL 14 or later, not " +
                             installation.version);
  }
  if (!installation.has_basebackup) {
    throw std::runtime_error("a standby needs pg_basebackup, which is not in " +
                             installation.programs.string());
  }
}

}  // namespace cleave
