// cleave doctor: tests which mechanisms work on this machine, and says how to enable the others.
// With --faults it tries the faults that need them.
#include <iostream>

#include "harness/cli/commands.h"
#include "harness/cluster/probe.h"
#include "harness/controller/fault_trials.h"

namespace cleave {

void AddDoctor(CLI::App& app, Action* action) {
  CLI::App* command =
      app.add_subcommand("doctor", "Say what works on this machine, and how to enable the rest");
  const auto faults = std::make_shared<bool>(false);
  command->add_flag("--faults", *faults,
                    "try every fault on a small cluster instead, and say what a program on a node "
                    "noticed of it; takes up to half a minute");
  command->footer(
      "Tests each mechanism in a child process, and changes nothing on this machine.\n"
      "Exit: 0 when a test can run here, or when every fault that is possible here took effect\n"
      "and healed; 255 when not.\n\nExamples:\n  cleave doctor\n  cleave doctor --faults");
  command->callback([action, faults] {
    *action = [faults] {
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
