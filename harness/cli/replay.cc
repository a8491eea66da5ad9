// cleave replay: repeats a run with its faults by role, and counts how often it fails.
#include <iostream>

#include "harness/base/words.h"
#include "harness/base/write_file.h"
#include "harness/cli/commands.h"
#include "harness/cli/rerun.h"
#include "harness/cli/result/command_result.h"
#include "harness/cli/suite_console.h"
#include "harness/cli/test_arguments.h"
#include "harness/controller/run_plan.h"
#include "harness/shrink/test_words.h"
#include "reports/html.h"

namespace cleave {
namespace {

using ReplayEnds = std::map<TrialEnd, size_t>;

std::string ReplayResult(const RunAttempt& attempt) {
  std::set<std::string> names;
  for (const SeenAnomaly& seen : attempt.anomalies) names.insert(seen.name);
  if (!names.empty()) return "invalid (" + Join({names.begin(), names.end()}) + ")";
  if (attempt.verdict == "valid") return "valid";
  if (attempt.verdict.empty() && attempt.error.empty()) return "not judged";
  return (attempt.error.empty() ? attempt.verdict : attempt.error) + " (" +
         Shorten(WhatHappened(attempt.reason), 200) + ")";
}

std::string ReplayEnding(ReplayEnds ends, size_t done, size_t planned) {
  std::string text = "failed " + Grouped(ends[TrialEnd::kFailed]) + " of " + Grouped(done);
  const auto add = [&text](size_t count, const char* what) {
    if (count > 0) text += "; " + Grouped(count) + " " + what;
  };
  add(ends[TrialEnd::kOther], "more showed only other anomalies");
  add(ends[TrialEnd::kUndecided], "undecided");
  add(ends[TrialEnd::kError], "ended by an error");
  add(planned - done,
      SuiteConsole::Interrupted() ? "left out after the interruption" : "did not fit the budget");
  return text + "\n";
}

/// The runs come one after the other in this process, because the hold needs the terminal.
int ReplayUntilHeld(const Original& original, const Rerun& rerun) {
  std::filesystem::create_directories(rerun.output);
  WriteFile(rerun.output / "schedule.json", ScheduleText(original.replay));
  TestRequest request =
      RequestOfScenario(original.request, original.replay, rerun.output / "schedule.json");
  request.Set(&TestOptions::keep_going, false);
  request.Set(&TestOptions::on_failure, "hold");
  request.Set(&TestOptions::yes, true);  // PrepareRerun has asked.
  Random seeds = Random::For(0, rerun.output.string());
  const Stopwatch age;
  size_t done = 0;
  int worst = 0;
  while (done < rerun.limits.fresh_runs && age.seconds() < rerun.limits.budget) {
    std::cerr << "cleave: replay " << ++done << " of at most " << rerun.limits.fresh_runs << "\n";
    request.Set(&TestOptions::seed, original.replay.seed.value_or(seeds.Below(1'000'000'000)));
    Plan plan = MakePlan(ToTestOptions(request));
    plan.options.store = rerun.output;
    const PlanOutcome outcome = RunPlan(plan);
    if (outcome.interrupted || outcome.exit_code == 1 || outcome.exit_code == kEnvironment) {
      PrintJsonResult(ResultOfRuns(EndOfRun(outcome), &plan, done, outcome.exit_code == 1 ? 1 : 0));
      return outcome.exit_code;
    }
    worst = std::max(worst, outcome.exit_code);
  }
  std::cout << "failed 0 of " << done << ", so there was nothing to hold\n";
  PrintJsonResult(ResultOfRuns({.exit_code = worst, .directory = rerun.output}, nullptr, done, 0));
  return worst;
}

int ReplayRun(const RerunArguments& arguments) {
  Original original = ReadOriginal(arguments.run, "");
  Rerun rerun = PrepareRerun("replay", arguments, &original);
  if (arguments.on_failure == "hold") return ReplayUntilHeld(original, rerun);
  const NightDirectory directory(rerun.output);
  NightOptions unused;
  SuiteConsole console(true, &unused);
  const auto say = [&](const std::string& line) {
    if (!arguments.quiet) console.Print(Printable(line) + "\n");
  };
  ReplayEnds ends;
  std::string example;
  CommandEnd all{.directory = rerun.output};
  rerun.trials.keep_all = true;
  rerun.trials.on_result = [&](TrialEnd end, const RunAttempt& attempt) {
    ++ends[end];
    all.Add(attempt);
    if (!attempt.anomalies.empty()) all.report = rerun.output / attempt.directory / "report.html";
    if (end == TrialEnd::kFailed) example = rerun.output / attempt.directory / "report.html";
    say("  " + attempt.directory + ": " + ReplayResult(attempt));
  };
  ChildTrials trials(rerun.trials, directory);
  trials.Publish(original.replay);
  say("The run was " + ReplayResult(original.result) + ". Replaying it " +
      CountOf(arguments.runs, "time") + ": " + SizeInWords(original.replay) + ".");
  try {
    MeasureFresh(original.replay, trials, rerun.limits);
  } catch (const std::runtime_error& error) {
    if (!JsonWasAsked() || !all.seen.anomalies.empty() || all.seen.error.empty()) throw;
    std::cerr << "cleave: " << error.what() << "\n";
    all.exit_code = kEnvironment;
    PrintJsonResult(ResultOfCommand(all, &rerun.plan));
    return kEnvironment;
  }
  console.Print(ReplayEnding(ends, trials.runs(), arguments.runs) +
                "  runs: " + rerun.output.string() + "\n");
  if (!example.empty()) console.Print("  report: " + example + "\n");
  if (example.empty() && trials.runs() > 0 && !original.result.anomalies.empty()) {
    say("  A rare failure may still be there: `cleave shrink` tries harder to bring it back.");
  }
  const size_t failed = ends[TrialEnd::kFailed] + ends[TrialEnd::kOther];
  all.exit_code = ends[TrialEnd::kValid] == arguments.runs ? 0 : 2;
  if (ends[TrialEnd::kError] > 0) all.exit_code = kEnvironment;
  if (failed > 0) all.exit_code = 1;
  all.interrupted = SuiteConsole::Interrupted();
  if (!example.empty()) all.report = example;
  if (JsonWasAsked()) PrintJsonResult(ResultOfRuns(all, &rerun.plan, trials.runs(), failed));
  return SuiteConsole::Finish(all.exit_code);
}

}  // namespace

void AddReplay(CLI::App& app, Action* action) {
  CLI::App* command =
      app.add_subcommand("replay", "Repeat a run with its faults by role, and count the failures");
  auto arguments = std::make_shared<RerunArguments>();
  AddRerunOptions(command, arguments.get());
  AddJsonOption(command);
  command
      ->add_option("--on-failure", arguments->on_failure,
                   "hold: make one run at a time until one fails, and keep its faults and servers "
                   "until Enter is pressed")
      ->check(CLI::IsMember({"heal", "hold"}));
  command->footer(
      R"(Exit: 0 all valid, 1 one was invalid, 2 undecided or incomplete, 130 interrupted by Ctrl-C,
254 bad usage, 255 the environment failed.

Examples:
  cleave replay store/latest
  cleave replay store/latest --on-failure hold
  cleave replay store/latest --runs 30 -- --bin /opt/fixed/bin)");
  command->callback(
      [action, arguments] { *action = [arguments] { return ReplayRun(*arguments); }; });
}

}  // namespace cleave
