// See commands_plan.h.
#include "workloads/own/commands/commands_plan.h"

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/text.h"
#include "harness/record/logins/shell_secrets.h"
#include "harness/record/request/test_request.h"
#include "targets/described/own_workloads.h"
#include "workloads/own/commands/command_record.h"

namespace cleave {
namespace {

void RefuseOptionsOfOperations(const TestOptions& options) {
  const TestRequest usual;
  for (const char* name : {"ops", "ballast", "burst", "key-count", "ops-per-key", "value-size",
                           "beside", "consistency", "failovers", "max-rto", "max-rpo", "max-lag"}) {
    const TestOption& option = TestOptionNamed(name);
    if (option.Text(options) == option.Text(usual.options())) continue;
    throw UsageError(
        Format("--{} does not work with --run, because Cleave neither makes nor sees the "
               "operations of your command",
               option.name));
  }
}

/// Cleave's own workloads ask for the strongest level, but a user's test expects its server's.
void ChooseUsualIsolation(const TargetInfo& target, TestOptions* options) {
  const auto flag = std::ranges::find(target.flags, "isolation", &TargetFlag::name);
  if (flag == target.flags.end() || target.connect.schemes.empty()) return;
  const char* const level =
      target.connect.schemes.front().starts_with("postgres") ? "read-committed" : "repeatable-read";
  if (std::ranges::contains(flag->values, level)) options->target_flags.emplace(flag->name, level);
}

}  // namespace

std::shared_ptr<const WorkloadFile> FindCommands(const TargetInfo& target,
                                                 const std::string& word) {
  if (word != kCommandsWorkload && !ListedCommandsOf(target).contains(word)) return nullptr;
  WorkloadFile file = {.path = word, .check = WorkloadFile::kCommands};
  file.has_ops = file.has_client = true;
  return std::make_shared<const WorkloadFile>(std::move(file));
}

void FitOptionsToCommands(const TargetInfo& target, TestOptions* options) {
  const bool listed = ListedCommandsOf(target).contains(options->workload);
  if (!listed && WithoutBlanksAround(options->run).empty()) {
    if (options->workload != kCommandsWorkload &&
        (options->setup + options->run + options->check).empty() && options->folder.empty() &&
        !options->once && !options->endless)
      return;
    throw UsageError(
        "--run is missing: the shell line that works with the store. --setup, --check, --folder, "
        R"(--once and --endless need it, and so does a target file without a "client")");
  }
  if (!listed && options->workload != kCommandsWorkload) {
    throw UsageError(
        Format("--run is the workload, so leave out --workload {}", options->workload));
  }
  if (options->once && options->endless) {
    throw UsageError("--once waits for the end of --run, and --endless does not: choose one");
  }
  RefuseOptionsOfOperations(*options);
  ChooseUsualIsolation(target, options);
  options->rate = 0;
  if (listed && options->folder.empty()) return;
  if (options->folder.empty()) options->folder = ".";
  if (std::error_code none; !is_directory(options->folder, none)) {
    throw UsageError(
        Format("there is no folder {} for the commands: name another one with --folder",
               options->folder.string()));
  }
  options->folder = canonical(options->folder);
}

void TakeCommands(const TargetInfo& target, TestOptions* options) {
  const auto all = ListedCommandsOf(target);
  if (const auto listed = all.find(options->workload); listed != all.end()) {
    if (options->setup.empty()) options->setup = listed->second.setup;
    if (options->run.empty()) options->run = listed->second.run;
    if (options->check.empty()) options->check = listed->second.check;
    if (options->folder.empty()) options->folder = target.file.parent_path();
  }
  if (options->run.empty()) return;
  for (const std::string& line : {options->setup, options->run, options->check}) {
    AddSecretsOfShellLine(line);
  }
  AddSecretsOfEnvironment();
  const std::vector<NodeRole> roles = RolesOfNodes(target.roles, options->nodes);
  options->concurrency =
      roles.empty() ? options->nodes
                    : static_cast<int>(std::ranges::count(roles, true, &NodeRole::clients));
}

std::vector<std::string> ActionsOfCommands(const TestOptions& options) {
  std::vector<std::string> actions;
  for (const auto role :
       {RecordedCommand::kSetup, RecordedCommand::kRun, RecordedCommand::kCheck}) {
    const RecordedCommand command = {.role = role, .line = WithoutSecrets(LineOf(role, options))};
    if (!command.line.empty()) actions.push_back(Format("execute {}", command.Subject()));
  }
  if (actions.empty()) return actions;
  actions.push_back(
      Format("give these commands the store's address and your login, in {}. Cleave CANNOT limit "
             "their load or what they write, and cannot remove it",
             options.folder.string()));
  return actions;
}

}  // namespace cleave
