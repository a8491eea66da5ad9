// See compose_project.h.
#include "harness/cluster/remote/compose_project.h"

#include <map>
#include <set>
#include <sstream>

#include "harness/base/format.h"
#include "harness/base/split.h"
#include "harness/base/words.h"
#include "harness/cluster/remote/agent_command.h"
#include "harness/cluster/remote/container_engine.h"
#include "harness/run/nodes/command.h"
#include "harness/run/run_until_done.h"

namespace cleave {
namespace {

using ListedContainers = std::map<std::string, std::string>;  // the name of each id

asio::awaitable<void> ListContainers(std::vector<std::string> argv, ListedContainers* found) {
  const std::string mark = "container";  // The engine's warnings are in the same output.
  argv.emplace_back("--format");
  argv.push_back(mark + "={{.ID}}={{.Names}}");
  const ChildOptions command = UserCommand(argv);
  const CommandResult result = co_await RunCommand(command, std::chrono::seconds(30));
  argv.resize(argv.size() - 2);
  if (!result.succeeded) {
    throw std::runtime_error(Format("`{}` {}: {}", Join(argv, " "), result.ending, result.output));
  }
  for (const std::string& line : SplitLines(result.output)) {
    std::istringstream fields(line);
    std::string first, id, names;
    std::getline(std::getline(std::getline(fields, first, '='), id, '='), names);
    if (first != mark) continue;
    // The key "links" adds names such as "app/db".
    for (const std::string& name : SplitAt(names, ',')) {
      if (!name.contains('/')) (*found)[id] = name;
    }
  }
}

ListedContainers ContainersWith(std::vector<std::string> argv,
                                const std::vector<std::string>& filters) {
  argv.insert(argv.end(), {"ps", "--all", "--no-trunc"});
  for (const std::string& filter : filters) argv.push_back("--filter=" + filter);
  asio::io_context io;
  ListedContainers found;
  RunUntilDone(io, ListContainers(argv, &found));
  return found;
}

}  // namespace

std::string InstalledEngine() {
  return FindUserProgram("docker").empty() && !FindUserProgram("podman").empty() ? "podman"
                                                                                 : "docker";
}

std::vector<std::string> ContainersOfProject(const std::vector<std::string>& engine,
                                             const std::string& project,
                                             const std::vector<std::string>& services) {
  const std::string label = "label=com.docker.compose.",
                    own = Format("{}project={}", label, project);
  ListedContainers left_out = ContainersWith(engine, {own, label + "oneoff=True"});
  if (services.empty()) {
    for (const auto& job : ContainersWith(engine, {own, "status=exited", "exited=0"})) {
      if (!IsInFault(job.first)) left_out.insert(job);
    }
  }
  std::set<std::string> all;
  for (const std::string& service : services.empty() ? std::vector<std::string>(1) : services) {
    ListedContainers found = ContainersWith(
        engine, {own, service.empty() ? own : Format("{}service={}", label, service)});
    std::erase_if(found, [&](const auto& each) { return left_out.contains(each.first); });
    if (found.empty()) {
      throw std::runtime_error(Format(
          "{} has no container of the Compose project {}{}", Join(engine, " "), project,
          service.empty()
              ? " that runs\n  `docker compose ls` lists the projects"
              : Format(" and its service {}\n  `docker compose ps` lists the services", service)));
    }
    for (const auto& each : found) all.insert(each.second);
  }
  return {all.begin(), all.end()};
}

}  // namespace cleave
