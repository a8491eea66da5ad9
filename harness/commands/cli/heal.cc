// cleave heal: undoes what a killed run has left on other machines, and in a running store.
#include "harness/cluster/remote/heal.h"

#include <iostream>

#include "harness/base/suggest.h"
#include "harness/commands/cli/commands.h"
#include "harness/plan/running/heal_store.h"
#include "harness/plan/running/remote_plan.h"

namespace cleave {
namespace {

/// The machines come first, because the store may be paused or killed.
int HealMachinesAndStore(const std::string& cluster, const StoreHealing& store) {
  if (store.urls.empty() && (cluster.empty() || !store.target.empty() || !store.ended.empty())) {
    throw UsageError(cluster.empty() ? "heal needs --cluster FILE, --connect URL or both"
                                     : "a target and --ended need --connect URL");
  }
  bool healed = true;
  if (!cluster.empty()) {
    const ClusterFile& file = ClusterFileAt(cluster);
    healed = HealMachines(file, std::cout);
    if (file.running() && store.urls.empty()) {
      std::cout << "The store's keys and tables were not looked at: add --connect URL.\n";
    }
  }
  if (!store.urls.empty()) healed = HealStore(store, std::cout) && healed;
  return healed ? 0 : 255;
}

}  // namespace

void AddHeal(CLI::App& app, Action* action) {
  CLI::App* command =
      app.add_subcommand("heal", "Undo what a killed run has left on a cluster or in a store");
  auto file = std::make_shared<std::string>();
  auto store = std::make_shared<StoreHealing>();
  command->add_option("target", store->target, "the kind of store, if the URL does not tell it");
  command->add_option("--cluster", *file, "the run's cluster file")->type_name("FILE");
  command
      ->add_option("--connect", store->urls,
                   "list what runs have in this store, and remove that of dead ones")
      ->type_name("URL");
  command->add_option("--ended", store->ended, "a run that has ended, although Cleave cannot tell")
      ->type_name("NAME")
      ->allow_extra_args(false);
  command->add_flag("-y,--yes", store->yes, "do not ask before removing keys and tables");
  command->footer(
      "Exit: 0 healed, 254 bad usage or no consent, 255 a machine or the store is not healed.\n\n"
      "Examples:\n  cleave heal --cluster hosts.json\n"
      "  cleave heal --connect postgresql://me@db1/scratch");
  command->callback([action, file, store] {
    store->cluster = *file;
    *action = [file, store] { return HealMachinesAndStore(*file, *store); };
  });
}

}  // namespace cleave
