// See installation.h.
#include "targets/postgres/installation.h"

#include <unistd.h>

#include <cstdlib>
#include <sstream>
#include <stdexcept>

#include "targets/programs.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

bool HasProgram(const fs::path& folder, const char* name) {
  return access((folder / name).c_str(), F_OK) == 0;
}

/// Debian has a folder for each version. Other systems have the programs in PATH.
fs::path NewestInstalled() {
  int newest = 0;
  fs::path programs;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator("/usr/lib/postgresql", error)) {
    const int version = std::atoi(entry.path().filename().c_str());
    const fs::path folder = entry.path() / "bin";
    if (version <= newest || !HasProgram(folder, "postgres")) continue;
    newest = version;
    programs = folder;
  }
  return newest > 0 ? programs : fs::canonical(FindProgram("postgres", "postgres")).parent_path();
}

void RequirePrograms(const fs::path& folder) {
  for (const char* name : {"postgres", "initdb"}) {
    if (HasProgram(folder, name)) continue;
    throw std::runtime_error("there is no program `" + std::string(name) + "` in " +
                             folder.string() +
                             ": --bin takes the folder that holds PostgreSQL's programs, such as "
                             "/usr/lib/postgresql/VERSION/bin");
  }
}

}  // namespace

asio::awaitable<PostgresInstallation> FindPostgres(Node& node, std::string folder) {
  PostgresInstallation found;
  found.programs = folder.empty() ? NewestInstalled() : fs::path(folder);
  RequirePrograms(found.programs);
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
  co_return found;
}

void RequireReplication(const PostgresInstallation& installation) {
  constexpr int kFirst = 14;  // the first version that has in_hot_standby, which clients ask for
  if (installation.major < kFirst) {
    throw std::runtime_error("a primary and its standby need PostgreSQL 14 or later, not " +
                             installation.version);
  }
  if (!HasProgram(installation.programs, "pg_basebackup")) {
    throw std::runtime_error("a standby needs pg_basebackup, which is not in " +
                             installation.programs.string());
  }
}

}  // namespace cleave
