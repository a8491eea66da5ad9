// cleave shrink: turns a failed run into a small schedule that fails often.
#include <unistd.h>

#include <iostream>
#include <sstream>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/commands/cli/commands.h"
#include "harness/commands/cli/replay_states.h"
#include "harness/commands/cli/rerun.h"
#include "harness/commands/cli/run_of_search.h"
#include "harness/commands/cli/sql/play_scripts.h"
#include "harness/commands/cli/suites/suite_console.h"
#include "harness/commands/shrink/outcome.h"
#include "harness/commands/shrink/requests/shrink_requests.h"
#include "harness/commands/shrink/size.h"
#include "harness/commands/shrink/sql/shrink_script.h"
#include "harness/commands/shrink/terminal_lines.h"
#include "reports/html.h"

namespace cleave {
namespace {

int NothingToShrink(const std::string& run, const Judgement& judgement) {
  if (!judgement.judged) {
    throw UsageError(Format("{} has no verdict. Judge it first: cleave check {}", run, run));
  }
  std::cout << "The run is " << judgement.Word() << ": it has no anomaly to shrink.\n";
  return judgement.verdict == Verdict::kValid ? 0 : 2;
}

/// Prints each step, and a sign of life when there has been none for a while.
void ShowShrinking(const Original& original, const std::string& budget, Rerun* rerun) {
  constexpr double kSilence = 30;
  const size_t played = original.rounds.size();
  const std::string rounds =
      played > 0 ? Format(" Its storm had {}.", CountOf(played, "round")) : "";
  std::cerr << LinesForTerminal(Format("Shrinking {} for up to {}, from {}.{}\n",
                                       Printable(original.result.anomalies[0].name), budget,
                                       SizeInWords(original.as_run), rounds),
                                STDERR_FILENO);
  const auto silent = std::make_shared<Stopwatch>();
  const auto say = [silent, age = Stopwatch()](const std::string& text) {
    std::ostringstream line;
    line << std::setw(6) << static_cast<int64_t>(age.seconds()) << " s  " << text << "\n";
    std::cerr << LinesForTerminal(line.str(), STDERR_FILENO);
    *silent = Stopwatch();
  };
  rerun->limits.on_step = [say](const ShrinkStep& step) {
    say(Format("{}: {}; failed {} of {}", step.scenario.change, SizeInWords(step.scenario),
               step.tally.failed, step.tally.runs));
  };
  rerun->trials.on_result = [say, silent, all = FailureTally()](TrialEnd end,
                                                                const RunAttempt&) mutable {
    ++all.runs;
    all.failed += end == TrialEnd::kFailed;
    if (silent->seconds() < kSilence) return;
    say(Format("{} so far, {} with the anomaly", CountOf(all.runs, "run"), all.failed));
  };
}

int ShrinkRun(RerunArguments arguments) {
  if (IsRunWithStates(arguments.run)) {
    RefuseRunWithStates(arguments.run, "each finding of this run is reduced to its cause already");
  }
  ChooseRunOfSearch(&arguments);
  Original original = ReadOriginal(arguments.run, arguments.anomaly);
  if (original.result.anomalies.empty()) {
    return NothingToShrink(arguments.run, original.result.judgement);
  }
  Rerun rerun = PrepareRerun("shrink", arguments, &original);
  const ScriptPlayer player = {RequestOfScripts, PlayScripts};
  if (const auto code = ShrinkToScript(original, rerun, arguments, player)) return *code;
  rerun.trials.wanted.resize(1);
  const NightDirectory directory(rerun.output);
  NightOptions unused;
  SuiteConsole console(true, &unused);
  if (const auto script = ShrinkRequests(original, directory, arguments, &rerun)) {
    PrintFitted(console, ShrinkText(*script, rerun.output));
    WriteShrinkFiles(*script, directory.path());
    return SuiteConsole::Finish(1);
  }
  if (!arguments.quiet && !IsAlreadySmall(original))
    ShowShrinking(original, arguments.budget, &rerun);
  rerun.limits.only_if_frequent = arguments.parent != 0;  // A search has better uses for the time.
  ChildTrials trials(rerun.trials, directory);
  trials.EndRunsEarly();
  if (original.result.anomalies[0].name == "diverged") {
    rerun.limits.fresh_wait = trials.Hurry(original.directory);
  }
  ShrinkOutcome outcome{original, directory.path(), rerun.redact,
                        Shrink(original, trials, rerun.limits)};
  outcome.hurried = rerun.limits.fresh_wait > 0;
  std::optional<Scenario> smallest;
  if (!outcome.trail.steps.empty()) {
    smallest = outcome.trail.steps.back().scenario;
    trials.Publish(*smallest);
  }
  if (outcome.trail.unchanged) {
    CopyOriginal(original, directory.path());
  } else if (smallest) {
    outcome.fresh = MeasureFresh(*smallest, trials, rerun.limits);
    outcome.trail.out_of_budget |= std::cmp_less(outcome.fresh.runs, arguments.runs);
  }
  trials.KeepOnly(outcome.trail.unchanged ? std::nullopt : smallest);
  outcome.runs = trials.runs();
  outcome.interrupted = SuiteConsole::Interrupted();
  outcome.others = trials.others();
  outcome.names = trials.names();
  const Json result = ShrinkJson(outcome);
  PrintFitted(console, ShrinkText(result, rerun.output));
  WriteShrinkFiles(result, directory.path());
  return SuiteConsole::Finish(smallest ? 1 : 2);
}

}  // namespace

void AddShrink(CLI::App& app, Action* action) {
  CLI::App* command =
      app.add_subcommand("shrink", "Turn a failed run into a small schedule that fails often");
  auto arguments = std::make_shared<RerunArguments>();
  arguments->budget = "10m";
  AddRerunOptions(command, arguments.get());
  command
      ->add_option("--anomaly", arguments->anomaly,
                   "the one to keep, by name or number (default: the run's worst)")
      ->type_name("NAME");
  command->footer(
      R"(Writes schedule.json, suite.json, shrink.json and report.html, also after Ctrl-C.
For the workload sql it writes script.sql and script.json: a few statements in a fixed order.
For the workload api it also writes a script in the store's own language, and requests.json.
Exit: 0 the run is valid, 1 its failure came back or the run is already small, 2 it did not come
back, 130 interrupted by Ctrl-C, 254 bad usage, 255 the environment failed.

Example:
  cleave shrink store/latest --budget 5m --output small)");
  command->callback(
      [action, arguments] { *action = [arguments] { return ShrinkRun(*arguments); }; });
}

}  // namespace cleave
