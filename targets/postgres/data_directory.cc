// See data_directory.h.
#include "targets/postgres/data_directory.h"

#include <chrono>

#include "targets/data_directory.h"

namespace cleave {
namespace {

/// When the program was built. It is part of the name of the kept copy, because a server may refuse
/// the data of another build of the same version.
std::string BuildTime(const std::filesystem::path& program) {
  const auto time = std::chrono::file_clock::to_sys(std::filesystem::last_write_time(program));
  return std::to_string(std::chrono::floor<std::chrono::seconds>(time).time_since_epoch().count());
}

}  // namespace

asio::awaitable<void> MakePostgresData(Node& node, std::filesystem::path data,
                                       PostgresInstallation installation) {
  const std::filesystem::path& programs = installation.programs;
  Program initdb;
  initdb.argv = {programs / "initdb", "-D",   data,       "-U", "postgres", "--auth", "trust",
                 "--encoding",        "UTF8", "--locale", "C"};
  initdb.log = "initdb.log";
  initdb.not_root = true;
  const std::string name =
      "postgres-" + installation.version + "-" + BuildTime(programs / "postgres");
  co_await MakeDataDirectory(node, data, name, initdb);
}

}  // namespace cleave
