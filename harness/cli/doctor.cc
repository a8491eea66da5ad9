// cleave doctor: tests which mechanisms work on this machine, and says how to enable the others.
// With --faults it tries the faults that need them.
#include <iostream>

#include "harness/cli/commands.h"
#include "harness/cluster/probe/probe.h"
#include "harness/controller/doctor/fault_trials.h"
#include "harness/controller/doctor/remote_doctor.h"

namespace cleave {

void AddDoctor(CLI::App& app, Action* action) {
  CLI::App* command =
      app.add_subcommand("doctor", "Say what works on this machine, and how to enable the rest");
  const auto faults = std::make_shared<bool>(false);
  command->add_flag("--faults", *faults,
                    "try every fault on a small cluster instead, and say what a program on a node "
                    "noticed of it; takes up to half a minute");
  const auto cluster = std::make_shared<std::string>();
  const auto yes = std::make_shared<bool>(false);
  command->add_option("--cluster", *cluster, "examine the machines that this file names")
      ->type_name("FILE");
  command->add_flag("--yes,-y", *yes, "do not ask before using them");
  command->footer(
      "Tests each mechanism in a child process, and changes nothing on this machine.\n"
      "Exit: 0 when a test can run here, or when every fault that is possible here took effect\n"
      "and healed; 255 when not.\n\nExamples:\n  cleave doctor\n  cleave doctor --faults\n"
      "  cleave doctor --faults --cluster cluster.json");
  command->callback([action, faults, cluster, yes] {
    *action = [faults, cluster, yes] {
      if (!cluster->empty()) return ExamineCluster(*cluster, *faults, *yes);
      if (*faults) return TryFaults();
      const std::vector<ProbeResult> probes = Probe();
      std::cout << FormatProbes(probes);
      bool able = true;
      for (const ProbeResult& probe : probes) able = able && (probe.works || !probe.used);
      return able ? 0 : 255;
    };
  });
}

}  // namespace cleave
