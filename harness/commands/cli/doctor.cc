// cleave doctor: tests which mechanisms work on this machine, and says how to enable the others.
// With --faults it tries the faults that need them, and with a target file it rehearses that.
#include <iostream>

#include "harness/base/suggest.h"
#include "harness/cluster/probe/probe.h"
#include "harness/commands/cli/commands.h"
#include "harness/commands/cli/target_arguments.h"
#include "harness/commands/cli/test_arguments.h"
#include "harness/commands/doctor/fault_trials.h"
#include "harness/commands/doctor/file_survey.h"
#include "harness/commands/doctor/rehearsal.h"
#include "harness/commands/doctor/rehearse_durability.h"
#include "harness/commands/doctor/remote_doctor.h"
#include "harness/controller/run_plan.h"
#include "harness/plan/mechanisms.h"
#include "harness/plan/plan_files.h"
#include "harness/project/rehearsal_stage.h"
#include "targets/described/own_workloads.h"

namespace cleave {
namespace {

int RehearseFile(const std::string& file, const TestRequest& options) {
  if (RequireTarget(file)->connect.only) {
    throw UsageError(file + R"( has no "start", and a dry run starts its own servers)");
  }
  std::vector<std::string> words = {file, "--nemesis", "none"};
  // A file without a client is for the commands of --run, which a dry run does not start.
  if (RequireTarget(file)->workload == kCommandsWorkload)
    words.insert(words.end(), {"--run", "true"});
  const Plan plan = PlanOfTestRequest(ParseTestWords(words).With(options));
  if (plan.target->file.empty() || !plan.target->steps.empty()) {
    throw UsageError(file + " is no target file of a store, so a dry run is not possible");
  }
  RequireMachine(plan);
  const bool has_fuse = WhyMachineLacks("FUSE").empty();
  const auto rehearse = [&plan, has_fuse](const std::filesystem::path& folder) {
    // The survey comes first, because a server may write a file only if it is missing.
    std::optional<Rehearsal::Finding> stray;
    const bool of_store = plan.target->stack.empty();
    if (of_store && !PrivateFilesOf(plan)) stray = FindStrayFiles(plan, folder / "survey");
    Rehearsal rehearsal = Rehearse(plan, folder);
    if (stray) rehearsal.findings.push_back(*stray);
    if (of_store && has_fuse && rehearsal.Fits())
      RehearseDurability(plan, folder / "slow", &rehearsal);
    std::cout << ScreenOf(rehearsal) << std::flush;
    return rehearsal.Fits() ? 0 : kEnvironment;
  };
  return OnRehearsalStage(rehearse, SharedPathsOf(plan));
}

}  // namespace

void AddDoctor(CLI::App& app, Action* action) {
  CLI::App* command =
      app.add_subcommand("doctor", "Say what works on this machine, or dry-run a target file");
  const auto faults = std::make_shared<bool>(false);
  command->add_flag("--faults", *faults,
                    "try every fault on a small cluster instead, and say what a program on a node "
                    "noticed of it; takes up to half a minute");
  const auto cluster = std::make_shared<std::string>();
  const auto yes = std::make_shared<bool>(false);
  command->add_option("--cluster", *cluster, "examine the machines that this file names")
      ->type_name("FILE");
  command->add_flag("--yes,-y", *yes, "do not ask before using them");
  const auto file = std::make_shared<std::string>();
  CLI::Option* const rehearsed =
      command->add_option("file", *file,
                          "a target file: start its store, send each request, and show how the "
                          "responses are understood");
  rehearsed->excludes("--faults", "--cluster");
  const auto request = std::make_shared<TestRequest>();
  for (const TestOption& row : TestOptionsWithTargets()) {
    const bool of_store =
        row.name == "nodes" || row.name == "set" || row.name == "bin" || row.name == "release";
    if (of_store) AddTestOption(command, row, request.get())->needs(rehearsed);
  }
  command->get_option("--bin")->description("look for the file's programs in this folder first");
  command->footer(
      "Tests each mechanism in a child process. With a target file, it runs that file's\n"
      "commands, which can change your files only if it has \"private_files\": false.\n"
      "Exit: 0 when a test can run here, or when every fault that is possible here took effect\n"
      "and healed, or when the file matches its store; 255 when not.\n\n"
      "Examples:\n  cleave doctor\n  cleave doctor mystore.json\n  cleave doctor --faults\n"
      "  cleave doctor --faults --cluster cluster.json");
  command->callback([action, faults, cluster, yes, file, request] {
    *action = [faults, cluster, yes, file, request] {
      if (!file->empty()) return RehearseFile(*file, *request);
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
