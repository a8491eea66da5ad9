// The part of DescribedCommands that runs commands on other machines.
#include <algorithm>
#include <sstream>

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/run/nodes/on_node.h"
#include "targets/common/node_programs.h"
#include "targets/common/programs.h"
#include "targets/common/upload.h"
#include "targets/described/described_commands.h"
#include "targets/described/described_groups.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

bool AnyWordHas(const std::vector<std::string>& words, const std::string& part) {
  const auto has = [&](const std::string& word) { return word.contains(part); };
  return std::ranges::any_of(words, has);
}

/// The folder itself only if the words use it, because a description may lie among files that have
/// nothing to do with it. A word that begins with ../NAME adds that neighbour.
std::set<fs::path> UploadsFor(const std::vector<std::string>& words, const fs::path& folder) {
  std::set<fs::path> uploads;
  for (std::string word : words) {
    if (word.starts_with("{dir}/")) word.erase(0, word.find('/') + 1);
    if (!word.starts_with("../")) continue;
    fs::path neighbour = folder;
    for (const fs::path& part : fs::path(word).lexically_normal()) {
      neighbour /= part;
      if (part == ".." || part.empty()) continue;
      if (std::error_code none; fs::exists(neighbour, none))
        uploads.insert(neighbour.lexically_normal());
      break;
    }
  }
  bool used = !uploads.empty() || AnyWordHas(words, "{dir}");
  for (const auto& entry : fs::directory_iterator(folder)) {
    const std::string name = entry.path().filename();
    for (const std::string& word : words) {
      std::istringstream parts(word);  // of a line for a shell
      for (std::string part; parts >> part;) {
        part = fs::path(part).lexically_normal();
        used = used || part.substr(0, part.find_first_of("/;")) == name;
      }
    }
  }
  if (used) uploads.insert(folder);
  return uploads;
}

/// Whether the command runs the client's own file, or another script of the folder by the client's
/// interpreter. Then it needs the client's libraries, which only the controller must have. A shell
/// has no libraries, and its scripts call the store's tools.
bool RunsTheClient(const std::vector<std::string>& command, const std::vector<std::string>& client,
                   const fs::path& folder) {
  if (AnyWordHas(command, "{data}") || AnyWordHas(command, "{logs}")) return false;
  for (size_t i = 0; i < std::min(command.size(), client.size()); ++i) {
    std::error_code none;
    const std::string& word = command[i];
    const bool own = word.starts_with("{dir}/") ||
                     (!word.starts_with('/') && fs::is_regular_file(folder / word, none));
    if (word != client[i]) return own && i > 0 && !client[0].ends_with("sh");
    if (own) return true;
  }
  return false;
}

}  // namespace

asio::awaitable<void> DescribedCommands::Deploy(Node& node, Deployment what, Placeholders values) {
  const fs::path folder = file_.parent_path();
  for (const auto& [field, command] : what.questions) {
    if (command.empty() || RunsTheClient(command, what.client, folder)) continue;
    what.programs[field] = command;
  }
  std::vector<std::string> words;
  for (const auto& [name, value] : what.environment) words.push_back(value);
  for (const auto& [field, command] : what.programs) {
    words.append_range(command);
  }
  what.uploads.merge(UploadsFor(words, folder));
  for (const fs::path& path : what.uploads) co_await Upload(node, path);

  Remote& remote = remotes_[node.name()];
  remote.node = &node;
  remote.paths = what.paths;
  remote.folder = what.uploads.contains(folder) ? UploadedPath(node, folder) : node.site().scratch;
  what.environment.emplace("PATH", MinimalEnvironment({}).at("PATH"));
  const std::string fetched = co_await ProgramsFolderOn(node, what.store);
  if (!fetched.empty()) {
    what.environment["CLEAVE_PROGRAMS"] = WithoutPlaceholders(fetched);
    what.environment["PATH"].insert(0, WithoutPlaceholders(fetched) + "/bin:");
  }
  remote.environment = WithBinFolder(what.environment, what.bin);
  for (const auto& [field, command] : what.programs) {
    if (command.empty()) continue;
    remote.programs[field] = "";
    const ChildOptions asked = OnNode(node, field, command, values);
    const std::string program = co_await FindOn(node, field, asked);
    remote.programs[field] = program;
  }
}

asio::awaitable<std::string> DescribedCommands::FindOn(Node& node, std::string field,
                                                       ChildOptions asked) const {
  const std::string& name = asked.argv[0];
  std::vector<fs::path> places = {asked.directory / name};
  if (!name.contains('/'))
    places = PlacesOfProgram(name, "", asked.environment.at("PATH"));
  const fs::path found = co_await FirstProgramOn(node, places);
  // A run may do without an action, and one that needs it says what is missing.
  if (found.empty() && field != "check" && !field.starts_with("actions.")) {
    Fail(Format("\"{}\": there is no executable program {}{}{}", field, name, OnMachine(node),
                Hint()));
  }
  co_return found.lexically_normal().string();
}

Node* DescribedCommands::RemoteFor(const Node& node, const std::string& field) const {
  const auto remote = remotes_.find(node.name());
  const bool there = remote != remotes_.end() && remote->second.programs.contains(field);
  return there ? remote->second.node : nullptr;
}

Placeholders DescribedCommands::ValuesOn(const Node& node, Placeholders values) const {
  const auto remote = remotes_.find(node.name());
  if (remote == remotes_.end()) return values;
  values["dir"] = remote->second.folder;
  values["data"] = node.data_directory();
  values["logs"] = node.site().logs;
  for (const auto& [name, path] : remote->second.paths) values[name] = path;
  return values;
}

ChildOptions DescribedCommands::OnNode(const Node& node, const std::string& field,
                                       const std::vector<std::string>& command,
                                       Placeholders values) const {
  if (RemoteFor(node, field) == nullptr) return OnController(field, command, values);
  const Remote& remote = remotes_.at(node.name());
  values = ValuesOn(node, values);
  ChildOptions child = {
      Fill(command, values), Fill(remote.environment, values), remote.folder, -1, -1, -1};
  child.environment.merge(MinimalEnvironment(node.data_directory()));
  if (!remote.programs.at(field).empty()) child.argv[0] = remote.programs.at(field);
  return child;
}

asio::awaitable<CommandResult> DescribedCommands::Run(const Node& node, std::string field,
                                                      ChildOptions command,
                                                      std::chrono::milliseconds limit) const {
  Node* const remote = RemoteFor(node, field);
  const size_t most_output = field == kFieldOfGroups ? kLongestPageOfGroups : kUsualOutput;
  if (remote == nullptr) co_return co_await RunCommand(command, limit, most_output);
  CommandResult result;
  try {
    result = co_await RunOn(*remote, command, limit, most_output);
  } catch (const std::runtime_error& error) {  // a probe must not throw
    result.ending = Format("did not run: {}", error.what());
  }
  co_return result;
}

asio::awaitable<void> DescribedCommands::RequireCheckOn(const Node& node,
                                                        const std::vector<std::string>& check,
                                                        const Placeholders& values) const {
  if (check.empty()) co_return;
  const ChildOptions child = OnNode(node, "check", check, values);
  const CommandResult result = co_await Run(node, "check", child, kCheckTime);
  if (result.succeeded) co_return;
  try {
    co_await RequireCheck(check, values);
  } catch (const std::runtime_error&) {
    const std::string said = result.output.substr(0, result.output.find_last_not_of("\r\n") + 1);
    Fail(Format("\"check\" fails on this machine, and{} it {}{}{}", OnMachine(node), result.ending,
                said.empty() ? "" : ": " + said, Hint()));
  }
}

}  // namespace cleave
