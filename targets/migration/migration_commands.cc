// See migration_commands.h.
#include "targets/migration/migration_commands.h"

#include "targets/common/cache.h"
#include "targets/common/programs.h"
#include "targets/described/described_environment.h"
#include "targets/migration/migration.h"
#include "targets/migration/procedure.h"

namespace cleave {
namespace {

constexpr std::chrono::milliseconds kAskTime{900};

}  // namespace

Placeholders ValuesOf(const MigrationDescription& description, const TargetOptions& options) {
  Placeholders values = {{"dir", description.file.parent_path()}};
  for (const auto& [name, port] : description.ports) values[name] = std::to_string(port);
  for (const TargetFlag& setting : description.settings) {
    values[setting.name] = options.Flag(setting.name, setting.values.front());
  }
  return values;
}

namespace {

/// A step may use the libraries that `cleave install` has fetched for either store.
std::map<std::string, std::string> EnvironmentOfSteps(const MigrationDescription& description,
                                                      const std::string& bin) {
  auto environment = DescribedEnvironment(description.environment, description.name, bin);
  for (const std::string& store : {description.source, description.destination}) {
    const std::filesystem::path modules = ProgramsFolder(store) / "node_modules";
    if (std::error_code none; modules.is_absolute() && exists(modules, none)) {
      environment["NODE_PATH"] += ":" + WithoutPlaceholders(modules);
    }
  }
  return environment;
}

}  // namespace

asio::awaitable<void> CheckCommands(std::shared_ptr<const MigrationDescription> description,
                                    Placeholders values, std::string folder) {
  const DescribedCommands commands(description->file, EnvironmentOfSteps(*description, folder),
                                   description->hint);
  values.emplace("ip", "");
  for (const MigrationStep& step : description->Commands()) {
    commands.Argv(step.name, step.command, values);
  }
  co_await commands.RequireCheck(description->check, values);
}

MigrationCommands::MigrationCommands(std::shared_ptr<const MigrationDescription> description,
                                     const TargetOptions& options, const TargetPart& source,
                                     const TargetPart& destination)
    : description_(std::move(description)),
      folder_(BinFolder(options, description_->settings)),
      commands_(description_->file, EnvironmentOfSteps(*description_, folder_), description_->hint),
      source_(source),
      destination_(destination),
      values_(ValuesOf(*description_, options)) {}

void MigrationCommands::SetPlaces(const Node& first, const std::string& application) {
  first_ = &first;
  values_["data"] = first.site().remote ? first.log_directory() : first.data_directory();
  values_[kApplication] = application;
}

asio::awaitable<void> MigrationCommands::Deploy(Node& node,
                                                std::set<std::filesystem::path> stores) {
  const MigrationDescription& file = *description_;
  const Placeholders values = ValuesOn(node);
  if (!file.client.empty()) commands_.Argv("client", file.client, values);
  if (!file.application.empty() && file.ports.empty() && !node.site().admitted.empty()) {
    commands_.Fail(
        "\"ports\" must name the ports of the application, such as {\"port\": 7000}, so that other "
        "machines can close them to strangers");
  }
  Deployment what = {.store = file.name, .bin = folder_, .environment = file.environment};
  for (const MigrationStep& step : file.Commands()) what.programs[step.name] = step.command;
  what.programs["check"] = file.check;
  what.programs.erase("client");
  // The other nodes may be cut off from the application, and the controller is not.
  what.programs.erase("ready");
  what.uploads = std::move(stores);
  co_await commands_.Deploy(node, what, values);
  co_await commands_.RequireCheckOn(node, file.check, values);
}

Placeholders MigrationCommands::ValuesOn(const Node& node) const {
  Placeholders values = values_;
  values["ip"] = node.address();
  return values;
}

std::map<std::string, std::string> MigrationCommands::WithStores(
    std::map<std::string, std::string> environment) const {
  environment["WORK"] = first_->data_directory();
  for (const auto& [prefix, side] :
       {std::pair{"SOURCE_", &source_}, {"DESTINATION_", &destination_}}) {
    for (const auto& [name, value] : side->target().Access(*side->nodes()[0])) {
      environment[prefix + name] = value;
    }
  }
  return environment;
}

Program MigrationCommands::On(const Node& node, const std::string& field,
                              const std::vector<std::string>& command,
                              const std::map<std::string, std::string>& more) const {
  const ChildOptions child = commands_.OnNode(node, field, command, ValuesOn(node));
  Program program;
  program.argv = child.argv;
  program.environment = WithStores(child.environment);
  for (const auto& [name, port] : description_->ports) program.ports.push_back(port);
  for (const auto& [name, value] : more) program.environment[name] = value;
  program.log = kProcedureLog;
  return program;
}

asio::awaitable<std::optional<std::string>> MigrationCommands::Ask(
    std::string field, std::vector<std::string> command) const {
  ChildOptions child = commands_.OnNode(*first_, field, command, values_);
  child.environment = WithStores(child.environment);
  CommandResult said = co_await commands_.Run(*first_, field, child, kAskTime);
  if (!said.succeeded) co_return std::nullopt;
  co_return std::move(said.output);
}

std::unique_ptr<Client> MigrationCommands::OpenApplication(const Node& node) {
  const Placeholders values = ValuesOn(node);
  const ChildOptions child = commands_.OnController("client", description_->client, values);
  return clients_.Open({node.name(),
                        child.argv,
                        WithStores(child.environment),
                        child.directory,
                        node.log_directory() / "client.log",
                        kRows,
                        {}});
}

}  // namespace cleave
