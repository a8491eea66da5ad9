// See data_directory.h.
#include "targets/postgres/data_directory.h"

#include "harness/run/nodes/on_node.h"
#include "targets/common/data_directory.h"

namespace cleave {

asio::awaitable<void> MakePostgresData(Node& node, std::filesystem::path data,
                                       PostgresInstallation installation) {
  const std::filesystem::path& programs = installation.programs;
  Program initdb;
  initdb.argv = {programs / "initdb", "-D",   data,       "-U", "postgres", "--auth", "trust",
                 "--encoding",        "UTF8", "--locale", "C"};
  initdb.log = "initdb.log";
  initdb.not_root = true;
  // The time of the build is part of the name of the kept copy, because a server may refuse the
  // data of another build of the same version.
  const FileFacts server = co_await LookOn(node, programs / "postgres");
  const std::string name =
      "postgres-" + installation.version + "-" + std::to_string(server.modified);
  co_await MakeDataDirectory(node, data, name, initdb);
}

}  // namespace cleave
