// See migration_commands.h.
#include "targets/migration/migration_commands.h"

#include "targets/migration/migration.h"
#include "targets/migration/procedure.h"
#include "targets/programs.h"

namespace cleave {
namespace {

constexpr std::chrono::milliseconds kAskTime{900};

}  // namespace

Placeholders ValuesOf(const MigrationDescription& description, const TargetOptions& options) {
  Placeholders values = {{"dir", description.file.parent_path()}};
  for (const TargetFlag& setting : description.settings) {
    values[setting.name] = options.Flag(setting.name, setting.values.front());
  }
  return values;
}

asio::awaitable<void> CheckCommands(std::shared_ptr<const MigrationDescription> description,
                                    Placeholders values, std::string folder) {
  const DescribedCommands commands(
      description->file, WithBinFolder(description->environment, folder), description->hint);
  values.emplace("ip", "");
  for (const MigrationStep& step : description->Commands()) {
    commands.Argv(step.name, step.command, values);
  }
  co_await commands.RequireCheck(description->check, values);
}

MigrationCommands::MigrationCommands(std::shared_ptr<const MigrationDescription> description,
                                     const TargetOptions& options, const StoreSide& source,
                                     const StoreSide& destination)
    : description_(std::move(description)),
      folder_(BinFolder(options, description_->settings)),
      commands_(description_->file, WithBinFolder(description_->environment, folder_),
                description_->hint),
      source_(source),
      destination_(destination),
      values_(ValuesOf(*description_, options)) {}

void MigrationCommands::SetPlaces(const std::filesystem::path& work,
                                  const std::string& application) {
  values_["data"] = work;
  values_[kApplication] = application;
}

Placeholders MigrationCommands::ValuesOn(const Node& node) const {
  Placeholders values = values_;
  values["ip"] = node.address();
  return values;
}

std::map<std::string, std::string> MigrationCommands::Environment(
    const Placeholders& values) const {
  auto environment = commands_.EnvironmentOf(values);
  environment["WORK"] = values_.at("data");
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
  const Placeholders values = ValuesOn(node);
  Program program;
  program.argv = commands_.Argv(field, command, values);
  program.environment = Environment(values);
  for (const auto& [name, value] : more) program.environment[name] = value;
  program.log = kProcedureLog;
  return program;
}

asio::awaitable<std::optional<std::string>> MigrationCommands::Ask(
    std::string field, std::vector<std::string> command) const {
  ChildOptions child = commands_.OnController(field, command, values_);
  child.environment = Environment(values_);
  CommandResult said = co_await RunCommand(child, kAskTime);
  if (!said.succeeded) co_return std::nullopt;
  co_return std::move(said.output);
}

std::unique_ptr<Client> MigrationCommands::OpenApplication(const Node& node) {
  const Placeholders values = ValuesOn(node);
  const ChildOptions child = commands_.OnController("client", description_->client, values);
  return clients_.Open({node.name(),
                        child.argv,
                        Environment(values),
                        child.directory,
                        node.log_directory() / "client.log",
                        kRows,
                        {}});
}

}  // namespace cleave
