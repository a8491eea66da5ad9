// See play_scripts.h.
#include "harness/commands/cli/sql/play_scripts.h"

#include "harness/base/write_file.h"
#include "harness/commands/cli/test_arguments.h"
#include "harness/controller/run_plan.h"
#include "harness/verdict/judge.h"
#include "workloads/sql/script_file.h"

namespace cleave {

TestRequest RequestOfScripts(const TestRequest& request, const std::filesystem::path& file,
                             const std::vector<predicates::Script>& scripts) {
  size_t sessions = 1;
  for (const auto& script : scripts) sessions = std::max(sessions, script.transactions.size());
  return request.With(
      ParseTestChanges({"--workload", "sql", "--features", "", "--script", file, "--nemesis",
                        "none", "--concurrency", std::to_string(sessions), "--time-limit", "10m"}));
}

std::optional<ScriptRun> PlayScripts(const TestRequest& request,
                                     const std::vector<predicates::Script>& scripts,
                                     const std::vector<std::string>& levels, int times,
                                     const std::filesystem::path& directory) {
  std::filesystem::create_directories(directory);
  const std::filesystem::path file = directory / "scripts.json";
  WriteFile(file, ScriptFileText(scripts, times));
  Plan plan = PlanOfTestRequest(RequestOfScripts(request, file, scripts));
  plan.options.store = directory;
  plan.options.online = false;  // An anomaly of one script must not keep the others from playing.
  plan.brief = true;
  const PlanOutcome outcome = RunPlan(plan);
  if (outcome.interrupted) return std::nullopt;
  if (outcome.exit_code == kEnvironment) throw std::runtime_error("the scripts did not run");
  const RecordedRun run = ReadRun(directory / "latest");
  ScriptRun all{std::vector<ScriptResult>(scripts.size()),
                run.test ? run.test->target_version : ""};
  const auto level = [&](int table) { return levels.at((table - 1) / times); };
  for (PlayedScript& played : JudgeScripts(run.history, level)) {
    ScriptResult& result = all.results.at((played.table - 1) / times);
    result.finished += played.finished;
    result.violated += played.anomaly.has_value();
    if (result.shown.anomaly || (result.shown.finished && !played.anomaly)) continue;
    result.shown = std::move(played);
  }
  return all;
}

}  // namespace cleave
