// cleave heal: undoes what a killed agent has left on other machines.
#include "harness/remote/heal.h"

#include <iostream>

#include "harness/cli/commands.h"

namespace cleave {

void AddHeal(CLI::App& app, Action* action) {
  CLI::App* command = app.add_subcommand("heal", "Undo what a killed agent has left on a cluster");
  auto file = std::make_shared<std::string>();
  command->add_option("--cluster", *file, "the run's cluster file")->type_name("FILE")->required();
  command->add_flag("--yes")->description("no effect: healing never asks");
  command->footer(
      "Exit: 0 healed, 254 bad usage, 255 a machine is not healed.\n\n"
      "Example:\n  cleave heal --cluster hosts.json");
  command->callback([action, file] {
    *action = [file] { return HealMachines(ReadClusterFile(*file), std::cout) ? 0 : 255; };
  });
}

}  // namespace cleave
