// See described_commands.h.
#include "targets/described/described_commands.h"

#include <unistd.h>

#include <sstream>
#include <stdexcept>

#include "harness/base/child_mounts.h"
#include "harness/base/environment.h"
#include "harness/base/read_file.h"
#include "harness/base/unprivileged.h"
#include "harness/run/clients/client_clocks.h"
#include "harness/run/nodes/command.h"
#include "harness/run/store_missing.h"
#include "targets/described/requests/send_probe.h"

namespace cleave {
namespace {

asio::awaitable<ProbeAnswer> AnswerOfCommand(asio::awaitable<CommandResult> command) {
  CommandResult result = co_await std::move(command);
  ProbeAnswer answer;
  if (result.exit_code > 0) answer.kind = ProbeAnswer::kNo;
  if (result.succeeded) answer.kind = ProbeAnswer::kYes;
  if (result.late) answer.kind = ProbeAnswer::kLate;
  answer.ending = std::move(result.ending);
  answer.output = std::move(result.output);
  co_return answer;
}

/// The page of a clock that was never changed is all zeros. Until then, a command for one request
/// is spared the second process that would give it that clock.
bool HasOwnTime(const std::filesystem::path& logs) {
  const auto clock = ClientClockIn(logs.parent_path().parent_path(), logs.filename());
  return ContentOfFile(clock).find_first_not_of('\0') != std::string::npos;
}

}  // namespace

void DescribedCommands::SendRequests(std::map<std::string, std::string> variables) {
  variables_ = std::move(variables);
  // Clients may outlive this object.
  const auto setting = [commands = *this](const std::string& field, Command words,
                                          const Placeholders& node) {
    for (std::string& word : words) word = WithoutPlaceholders(word);
    ChildOptions child = commands.OnController(field, words, node);
    if (field.starts_with("client") && node.contains("logs") && HasOwnTime(node.at("logs"))) {
      GiveClientItsClock(node.at("logs"), &child);
    }
    return child;
  };
  sender_ = std::make_shared<RequestSender>(file_.parent_path(), setting);
}

Placeholders DescribedCommands::WithVariables(Placeholders values) const {
  for (const auto& [name, value] : Fill(variables_, values)) values[name] = value;
  return values;
}

asio::awaitable<ProbeAnswer> DescribedCommands::Ask(const Node& node, const NodeProbe& probe,
                                                    const Placeholders& values,
                                                    std::chrono::milliseconds limit,
                                                    ProbeAnswer earlier) const {
  if (probe.forms)
    return SendProbe(sender_, probe, WithVariables(values), limit, std::move(earlier));
  return AnswerOfCommand(
      Run(node, probe.field, OnNode(node, probe.field, probe.command, values), limit));
}

void DescribedCommands::Fail(const std::string& words) const {
  throw std::runtime_error(file_.string() + ": " + words);
}

std::vector<std::string> DescribedCommands::Argv(const std::string& field,
                                                 const std::vector<std::string>& command,
                                                 const Placeholders& values) const {
  std::vector<std::string> argv = Fill(command, values);
  std::vector<std::filesystem::path> tried;
  if (argv[0].find('/') != std::string::npos) {
    tried.push_back((file_.parent_path() / argv[0]).lexically_normal());
  } else {
    // The fetched Python has the client's libraries, which one in the folder of --bin may lack.
    if (argv[0] == "python3" && environment_.contains("CLEAVE_PROGRAMS")) {
      tried.emplace_back(EnvironmentOf(values).at("CLEAVE_PROGRAMS") + "/bin/python3");
    }
    std::istringstream folders(EnvironmentOf(values).at("PATH"));
    for (std::string folder; std::getline(folders, folder, ':');) {
      tried.push_back(std::filesystem::path(folder) / argv[0]);
    }
  }
  for (const std::filesystem::path& program : tried) {
    const bool may_be_built = expects_builds_ && argv[0].find('/') != std::string::npos;
    if (access(program.c_str(), X_OK) != 0 && !may_be_built) continue;
    argv[0] = program;
    return argv;
  }
  if (tried.size() == 1 && access(tried[0].c_str(), F_OK) == 0) {
    Fail("\"" + field + "\": " + tried[0].string() + " is not executable: use chmod +x");
  }
  const std::string program =
      tried.size() == 1 ? tried[0].string() : argv[0] + " in " + EnvironmentOf(values).at("PATH");
  throw StoreMissing(
      file_.string() + ": \"" + field + "\": there is no program " + program + Hint(),
      StoreMissing::kProgram);
}

std::map<std::string, std::string> DescribedCommands::EnvironmentOf(
    const Placeholders& values) const {
  auto environment = MinimalEnvironment(home_.empty() ? values.at("data") : home_.string());
  for (const auto& [name, value] : Fill(environment_, values)) environment[name] = value;
  return environment;
}

ChildOptions DescribedCommands::OnController(const std::string& field,
                                             const std::vector<std::string>& command,
                                             const Placeholders& values) const {
  std::map<std::string, std::string> environment = EnvironmentOf(values);
  if (!home_.empty()) {
    const bool apart = field.starts_with("client") && !clients_see_node_files_;
    environment[kViewVariable] = apart ? kClientsView : values.at("node");
  }
  std::vector<std::string> argv = Argv(field, command, values);
  if (environment.erase(kAsUserVariable) > 0 && IdsOutside().user != 0) {
    const OutsideIds ids = IdsOutside();
    argv.insert(argv.begin(), {"/usr/bin/unshare", "--map-user=" + std::to_string(ids.user),
                               "--map-group=" + std::to_string(ids.group), "--"});
  }
  return {std::move(argv), std::move(environment), file_.parent_path(), -1, -1, -1};
}

asio::awaitable<void> DescribedCommands::RequireCheck(const std::vector<std::string>& check,
                                                      const Placeholders& values) const {
  if (check.empty()) co_return;
  const CommandResult result =
      co_await RunCommand(OnController("check", check, values), kCheckTime);
  if (result.succeeded) co_return;
  const std::string said = result.output.substr(0, result.output.find_last_not_of("\r\n") + 1);
  const std::string words =
      "\"check\" " + result.ending + (said.empty() ? "" : ": " + said) + Hint();
  // A check that hangs or crashes has not said that the store is missing.
  if (result.exit_code > 0) throw StoreMissing(file_.string() + ": " + words);
  Fail(words);
}

}  // namespace cleave
