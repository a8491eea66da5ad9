// See compose_project.h.
#include "harness/remote/compose_project.h"

#include <set>
#include <sstream>

#include "harness/base/words.h"
#include "harness/remote/agent_command.h"
#include "harness/run/command.h"
#include "harness/run/run_until_done.h"

namespace cleave {
namespace {

asio::awaitable<void> ListContainers(std::vector<std::string> argv, std::set<std::string>* names) {
  const std::string mark = "container=";  // The engine's warnings are in the same output.
  argv.emplace_back("--format");
  argv.push_back(mark + "{{.Names}}");
  const ChildOptions command = UserCommand(argv);
  const CommandResult result = co_await RunCommand(command, std::chrono::seconds(30));
  if (!result.succeeded) {
    throw std::runtime_error("`" + Join(argv, " ") + "` " + result.ending + ": " + result.output);
  }
  std::istringstream lines(result.output);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with(mark)) names->insert(line.substr(mark.size()));
  }
}

}  // namespace

std::string InstalledEngine() {
  return FindUserProgram("docker").empty() && !FindUserProgram("podman").empty() ? "podman"
                                                                                 : "docker";
}

std::vector<std::string> ContainersOfProject(const std::vector<std::string>& engine,
                                             const std::string& project,
                                             std::vector<std::string> services) {
  if (services.empty()) services.emplace_back();
  asio::io_context io;
  std::set<std::string> all;
  for (const std::string& service : services) {
    const std::string filter = "--filter=label=com.docker.compose.";
    std::vector<std::string> argv = engine;
    argv.insert(argv.end(), {"ps", "--all", filter + "project=" + project});
    if (!service.empty()) argv.push_back(filter + "service=" + service);
    std::set<std::string> names;
    RunUntilDone(io, ListContainers(argv, &names));
    if (names.empty()) {
      throw std::runtime_error(Join(engine, " ") + " has no container of the Compose project " +
                               project + (service.empty() ? "" : " and its service " + service));
    }
    all.merge(names);
  }
  return {all.begin(), all.end()};
}

}  // namespace cleave
