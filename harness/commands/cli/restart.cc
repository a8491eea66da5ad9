// cleave restart: starts the store of a run again from a copy of its data.
#include <iostream>

#include "harness/base/consent.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/words.h"
#include "harness/commands/cli/commands.h"
#include "harness/commands/cli/rerun.h"
#include "harness/commands/cli/suites/suite_rows.h"
#include "harness/commands/cli/test_arguments.h"
#include "harness/commands/shrink/test_words.h"
#include "harness/controller/scene/restart_store.h"
#include "harness/record/data_folder.h"
#include "harness/record/request/run_place.h"
#include "reports/sections/destroyed.h"

namespace cleave {
namespace {

constexpr char kDataAtEnd[] = "end";

int RestartRun(const RerunArguments& arguments, std::string from) {
  namespace fs = std::filesystem;
  Original original = ReadOriginal(arguments.run, "");
  std::vector<std::string> copies;
  const fs::path data = DataOfRun(original.directory);
  if (fs::is_directory(data / "nodes/n1/data")) copies.emplace_back(kDataAtEnd);
  for (const SavedCopy& copy : SavedCopies(original.directory)) copies.push_back(copy.name);
  const TestOptions recorded = ParseTestWords(original.words).options();
  if (copies.empty() || !IsLocal(recorded)) {
    throw UsageError(
        Format("{} has no data of its servers. Only runs on local nodes keep it, on the machine "
               "where they ran. A valid run keeps it only with --keep-data",
               arguments.run));
  }
  if (from.empty()) from = copies.back();
  if (!std::ranges::contains(copies, from)) throw UsageError(UnknownWord("copy", from, copies));
  // A stored run may come from anybody.
  RequireConsent({"start servers on the run's data, whose configuration can execute commands"},
                 arguments.yes);
  original.replay.schedule.faults.clear();
  const Rerun rerun = PrepareRerun("restart", arguments, &original);
  TestRequest request = RequestOfScenario(original.request, original.replay, "");
  request.Add(TestOptionOf(&TestOptions::nemesis), "none");
  const Plan plan = PlanOfRequest(request);
  if (!IsLocal(plan.options)) {
    throw UsageError("restart starts local nodes: leave out --connect and --cluster");
  }
  std::cerr << "cleave: starting " << plan.target->name << " from the copy " << from
            << " (the run has " << Join(copies) << ")\n  The logs are in "
            << (rerun.output / "nodes").string() << ", and the run stays as it is.\n";
  const fs::path nodes = from == kDataAtEnd ? fs::path("nodes") : fs::path("saved") / from;
  return RestartStore(plan, original.directory, data / nodes, fs::absolute(rerun.output));
}

}  // namespace

void AddRestart(CLI::App& app, Action* action) {
  CLI::App* command =
      app.add_subcommand("restart", "Start the store of a run again from a copy of its data");
  auto arguments = std::make_shared<RerunArguments>();
  auto from = std::make_shared<std::string>();
  command->add_option("run", arguments->run, "the directory of a run, such as store/latest")
      ->required();
  command->add_option("changes", arguments->changes,
                      "after --: options of `cleave test` that replace the run's, such as --bin");
  command
      ->add_option("--from", *from,
                   "violation, power-loss-N, or end for the data as the run left it (default: the "
                   "newest saved copy)")
      ->type_name("COPY");
  command
      ->add_option("--output", arguments->output,
                   "a new or empty directory (default: store/restart/<UTC time>)")
      ->type_name("DIR");
  command->add_flag("--yes,-y", arguments->yes, "do not ask before trusting the run's files");
  command->footer(
      R"(Prints commands for a shell, a client and a debugger on each node, and waits for Enter.
Exit: 0 after Enter, 130 after Ctrl-C, 254 bad usage, 255 the environment failed.

Examples:
  cleave restart store/latest
  cleave restart store/latest --from power-loss-2 -- --bin /opt/debug/bin)");
  command->callback([action, arguments, from] {
    *action = [arguments, from] { return RestartRun(*arguments, *from); };
  });
}

}  // namespace cleave
