// See node_programs.h.
#include "targets/common/node_programs.h"

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/run/nodes/on_node.h"
#include "targets/common/programs.h"

namespace cleave {

namespace fs = std::filesystem;

asio::awaitable<fs::path> FirstProgramOn(Node& node, std::vector<fs::path> paths) {
  for (const fs::path& path : paths) {
    const FileFacts facts = co_await LookOn(node, path);
    if (facts.executable) co_return path;
  }
  co_return fs::path();
}

asio::awaitable<std::string> ProgramsFolderOn(Node& node, std::string store) {
  const std::string cache = co_await VariableOn(node, "XDG_CACHE_HOME");
  const std::string home = co_await VariableOn(node, "HOME");
  const std::string user = co_await VariableOn(node, "SUDO_USER");
  const std::vector<fs::path> caches = {cache, home + "/.cache", Format("/home/{}/.cache", user)};
  for (const fs::path& folder : caches) {
    if (!folder.is_absolute()) continue;
    std::string programs = folder / "cleave/programs" / store;
    const bool exists = co_await ExistsOn(node, programs);
    if (exists) co_return programs;
  }
  co_return std::string();
}

asio::awaitable<fs::path> FindProgramOn(Node& node, std::string name, std::string target,
                                        std::string folder) {
  if (!node.site().remote) co_return FindProgram(name, target, folder);
  const std::string path = co_await VariableOn(node, "PATH");
  const std::string fetched = co_await ProgramsFolderOn(node, target);
  const std::string all =
      (fetched.empty() ? "" : fetched + "/bin:") + path + ":" + MinimalEnvironment({}).at("PATH");
  fs::path found = co_await FirstProgramOn(node, PlacesOfProgram(name, folder, all));
  if (!found.empty()) co_return found;
  if (!folder.empty()) {
    throw std::runtime_error(
        Format("there is no program `{}` in {}{}: --bin names a folder on the nodes", name, folder,
               OnMachine(node)));
  }
  throw std::runtime_error(
      Format("{} is not installed{}: install it there, or name its folder there with --bin", name,
             OnMachine(node)));
}

asio::awaitable<std::string> VersionLineOn(Node& node, fs::path program) {
  constexpr std::chrono::seconds kLimit{30};
  ChildOptions ask = {};
  ask.argv = {"/bin/sh", "-c", "\"$0\" --version 2>/dev/null", fs::absolute(program)};
  ask.environment = MinimalEnvironment("/");
  ask.directory = "/";
  const CommandResult said = co_await RunOn(node, ask, kLimit);
  co_return said.output.substr(0, said.output.find('\n'));
}

std::string WordAfter(const std::string& label, const std::string& line) {
  const size_t found = line.find(label);
  if (found == std::string::npos) return "";
  const size_t word = found + label.size();
  return line.substr(word, line.find_first_of(" \r\n", word) - word);
}

asio::awaitable<void> ProgramOnNodes::Find(Cluster& cluster, std::string name, std::string target,
                                           std::string folder) {
  for (const auto& node : cluster.nodes()) {
    fs::path found = co_await FindProgramOn(*node, name, target, folder);
    paths_[node->name()] = std::move(found);
  }
}

asio::awaitable<std::string> ProgramOnNodes::Version(Cluster& cluster, std::string label) const {
  std::set<std::string> versions;
  for (const auto& node : cluster.nodes()) {
    const std::string line = co_await VersionLineOn(*node, On(*node));
    versions.insert(WordAfter(label, line));
    if (!node->site().remote) break;
  }
  versions.erase("");
  co_return Join(std::vector<std::string>(versions.begin(), versions.end()), " and ");
}

std::string OnMachine(const Node& node) {
  return node.site().remote ? Format(" on {} ({})", node.name(), node.address()) : "";
}

std::set<std::string> AdmittedAddresses(const Cluster& cluster) {
  std::set<std::string> addresses;
  for (const auto& node : cluster.nodes()) {
    const NodeSite site = node->site();
    addresses.insert(site.admitted.begin(), site.admitted.end());
  }
  return addresses;
}

std::string BeforePort(const std::string& address) {
  return !address.contains(':') ? address : Format("[{}]", address);
}

}  // namespace cleave
