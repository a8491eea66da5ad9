// See init_stack.h.
#include "harness/commands/init/stack/init_stack.h"

#include <iostream>

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/commands/doctor/rehearsal.h"
#include "harness/commands/init/draft_file.h"
#include "harness/commands/init/stack/draft_stack.h"
#include "harness/controller/run_plan.h"
#include "harness/project/rehearsal_stage.h"
#include "reports/screen/wrapped.h"
#include "targets/described/description_reader.h"

namespace cleave {
namespace {

Draft DraftOfStack(const std::string& name, const ReadmeCommands& commands) {
  Draft draft = {std::filesystem::current_path(), {}};
  draft.json = {{"name", name}, {"private_files", true}};
  draft.comments["private_files"] =
      "The commands run in your folder, but change none of your files.";
  commands.compose.empty() ? DraftFromProcfile(commands.procfile, &draft)
                           : DraftFromCompose(commands.compose, commands.without, &draft);
  draft.comments["data_paths"] = "The commands link these paths of the containers to your files.";
  draft.comments["differences"] = "Each verdict repeats these.";
  draft.comments["roles"] =
      "They start in this order. With two nodes, one can take over from the other.";
  draft.offers = {
      "Say what to test: see docs/applications.md. For a queue of jobs:",
      R"("client": {"queue": {"enqueue": {"method": "POST",)",
      R"(                                 "url": "http://{ip}:{port}/jobs/{value}"}}},)",
      R"json("effects": {"dequeue": "done job ([0-9]+)"},)json"};
  return draft;
}

}  // namespace

int InitStack(const std::string& name, const ReadmeCommands& commands,
              const std::function<Plan(const std::string& file)>& plan_of) {
  const std::string file = name + ".json";
  RequireFreeName(file);
  const Draft draft = DraftOfStack(name, commands);
  for (const std::string& note : draft.notes) std::cout << Wrapped(Format("note:  {}\n", note));
  AssumeDescriptionFile(file, draft.json);
  const Plan plan = plan_of(file);
  // `cleave install` needs the file if a store is missing.
  SaveDraft(file, draft.Text(), false);
  std::cout << "wrote " << file << std::endl;
  RequireMachine(plan);
  std::cout << "Starting all roles, for a dry run of the file." << std::endl;
  return OnRehearsalStage([&](const std::filesystem::path& folder) {
    const Rehearsal seen = Rehearse(plan, folder);
    SaveDraft(file, draft.Text(), seen.Fits());
    const std::string cleave = "\n  " + CleaveAsCalled();
    std::cout << "\n" << ScreenOf(seen) << "\n";
    if (!seen.Fits()) {
      std::cout << "Fix the problem there, and make a dry run:" << cleave << " doctor " << file
                << std::endl;
      return kEnvironment;
    }
    std::cout << "Now give the file a \"client\", as docs/applications.md shows, and test it:"
              << cleave << " test " << file
              << "\nOr run a test that you have while the roles fail:" << cleave << " test " << file
              << " --run 'COMMAND'" << std::endl;
    return 0;
  });
}

}  // namespace cleave
