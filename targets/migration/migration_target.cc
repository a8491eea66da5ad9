// See migration_target.h.
#include "targets/migration/migration_target.h"

#include "harness/run/generator.h"
#include "harness/run/run_until_done.h"
#include "targets/common/programs.h"
#include "targets/described_targets.h"
#include "targets/migration/migration_commands.h"
#include "targets/migration/migration_run.h"

namespace cleave {
namespace {

/// Checks on this machine what every run checks first. Starts no server.
void RequireInstalled(const std::shared_ptr<const Migration>& migration) {
  for (const TargetInfo* store : {&migration->source, &migration->destination}) {
    if (store->require_installed) store->require_installed();
  }
  const std::shared_ptr<const MigrationDescription> description(migration, &migration->description);
  Placeholders values = ValuesOf(*description, {});
  values["data"] = std::filesystem::temp_directory_path();
  values[kApplication] = "";
  asio::io_context io;
  RunUntilDone(io, CheckCommands(description, values));
}

}  // namespace

TargetInfo MigrationTarget(const std::filesystem::path& file, std::span<const TargetInfo> stores) {
  const std::shared_ptr<const Migration> migration = FindStores(ReadMigration(file), stores);
  const MigrationDescription& description = migration->description;
  TargetInfo info;
  info.name = description.name;
  info.summary = description.summary;
  info.offers = {migration->Offers()};
  info.flags = description.settings;
  AddBinFlag(&info, false);
  info.packages = description.packages;
  AddInstallation(migration->source, &info);
  AddInstallation(migration->destination, &info);
  info.roles = migration->Roles();
  info.nodes = FewestNodes(info.roles);
  info.promises = description.promises;
  info.workload = kRows;
  info.faults = false;
  info.nemesis_interval = 3 * kSecond;
  info.steps = description.StepsWithClients();
  info.file = description.file;
  info.content = description.json;
  info.make = [migration](const TargetOptions& options) {
    return MakeMigrationRun(migration, options);
  };
  info.require_installed = [migration] { RequireInstalled(migration); };
  return info;
}

}  // namespace cleave
