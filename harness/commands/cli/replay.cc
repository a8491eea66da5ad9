// cleave replay: repeats a run with its faults by role, and counts how often it fails.
#include <iostream>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/base/write_file.h"
#include "harness/commands/cli/commands.h"
#include "harness/commands/cli/replay_states.h"
#include "harness/commands/cli/rerun.h"
#include "harness/commands/cli/result/command_result.h"
#include "harness/commands/cli/run_of_search.h"
#include "harness/commands/cli/suites/suite_console.h"
#include "harness/commands/cli/test_arguments.h"
#include "harness/commands/shrink/fix_verdict.h"
#include "harness/commands/shrink/test_words.h"
#include "harness/commands/suite/night_builds.h"
#include "harness/commands/suite/results/findings.h"
#include "harness/controller/run_plan.h"
#include "reports/html.h"

namespace cleave {
namespace {

std::string ReplayResult(const RunAttempt& attempt) {
  std::set<std::string> names;
  for (const SeenAnomaly& seen : attempt.anomalies) names.insert(seen.name);
  if (!names.empty()) return Format("invalid ({})", Join({names.begin(), names.end()}));
  if (attempt.judgement.verdict == Verdict::kValid) return "valid";
  if (!attempt.judgement.judged && attempt.error.empty()) return "not judged";
  return Format("{} ({})", attempt.error.empty() ? attempt.judgement.Word() : attempt.error,
                Shorten(WhatHappened(attempt.reason), 200));
}

std::string ReplayEnding(ReplayEnds ends, size_t done, size_t planned) {
  std::string text = Format("failed {} of {}", Grouped(ends[TrialEnd::kFailed]), Grouped(done));
  const auto add = [&text](size_t count, const char* what) {
    if (count > 0) text += Format("; {} {}", Grouped(count), what);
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
    Plan plan = PlanOfTestRequest(request);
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

/// The replays of one build, and what they have shown.
class Replays {
 public:
  using Say = std::function<void(const std::string& line)>;

  /// The runs lie in `folder` of the output, which is "" or ends with a slash.
  Replays(const Rerun& rerun, const ChildTrialOptions& options, const Scenario& scenario,
          const std::string& folder, const Say& say)
      : directory_(folder.empty() ? rerun.output : (rerun.output / folder).parent_path()),
        trials_(OptionsOf(options, folder, say), directory_) {
    all.directory = rerun.output;
    trials_.Publish(scenario);
  }

  ChildTrials& trials() { return trials_; }
  size_t failed() { return ends[TrialEnd::kFailed] + ends[TrialEnd::kOther]; }

  ReplayEnds ends;
  CommandEnd all;
  std::string example;  // the report of a run with the recorded failure
  std::set<std::string> fingerprints;
  std::vector<SeenAnomaly> anomalies;      // of all runs
  std::vector<RunReach> failures, passes;  // see FixComparison::Discount

 private:
  ChildTrialOptions OptionsOf(ChildTrialOptions options, const std::string& folder,
                              const Say& say) {
    options.keep_all = true;
    options.on_result = [this, folder, say, wanted = options.wanted](TrialEnd end,
                                                                     const RunAttempt& attempt) {
      ++ends[end];
      if (end == TrialEnd::kValid) passes.push_back(ReachOfRun(attempt));
      const auto repeats = [](const auto& seen, const auto& old) {
        return RepeatsFailure(old, seen);
      };
      const auto seen = std::ranges::find_first_of(attempt.anomalies, wanted, repeats);
      if (seen != attempt.anomalies.end()) failures.push_back(NeedsOfFailure(attempt, *seen));
      if (end == TrialEnd::kUndecided && !attempt.anomalies.empty()) {
        return say(Format(
            "  {}{}: undecided ({} beside other runs, which a repetition alone did not confirm)",
            folder, attempt.directory, attempt.anomalies[0].name));
      }
      all.Add(attempt);
      anomalies.append_range(attempt.anomalies);
      const Json target = TargetOfRun(directory_.path() / attempt.directory);
      if (attempt.judgement.judged) fingerprints.insert(TextAt(At(target, "build"), "fingerprint"));
      const std::filesystem::path report = directory_.path() / attempt.directory / "report.html";
      if (end == TrialEnd::kFailed) example = report;
      if (!attempt.anomalies.empty()) all.report = example.empty() ? report.string() : example;
      say(Format("  {}{}: {}", folder, attempt.directory, ReplayResult(attempt)));
    };
    return options;
  }

  const NightDirectory directory_;
  ChildTrials trials_;
};

/// No run came to its end. Call it while that exception is being handled.
int EndByEnvironment(const std::runtime_error& error, CommandEnd all, const Plan& plan) {
  if (!JsonWasAsked() || !all.seen.anomalies.empty() || all.seen.error.empty()) throw;
  std::cerr << "cleave: " << error.what() << "\n";
  all.exit_code = kEnvironment;
  PrintJsonResult(ResultOfCommand(all, &plan));
  return kEnvironment;
}

int CountFailures(const Original& original, const Rerun& rerun, SuiteConsole& console,
                  const Replays::Say& say) {
  const size_t planned = rerun.limits.fresh_runs;
  Replays replays(rerun, rerun.trials, original.replay, "", say);
  say(Format("The run was {}. Replaying it {}: {}.", ReplayResult(original.result),
             CountOf(planned, "time"), SizeInWords(original.replay)));
  try {
    MeasureFresh(original.replay, replays.trials(), rerun.limits);
  } catch (const std::runtime_error& error) {
    return EndByEnvironment(error, replays.all, rerun.plan);
  }

  const size_t runs = replays.trials().runs();
  PrintFitted(console, Format("{}  runs: {}\n", ReplayEnding(replays.ends, runs, planned),
                              rerun.output.string()));
  if (!replays.example.empty()) PrintFitted(console, Format("  report: {}\n", replays.example));
  if (replays.example.empty() && runs > 0 && !original.result.anomalies.empty()) {
    say("  A rare failure may still be there: `cleave shrink` tries harder to bring it back.");
  }
  CommandEnd& all = replays.all;
  all.exit_code = replays.ends[TrialEnd::kValid] == planned ? 0 : 2;
  if (replays.ends[TrialEnd::kError] > 0) all.exit_code = kEnvironment;
  if (replays.failed() > 0) all.exit_code = 1;
  all.interrupted = SuiteConsole::Interrupted();
  if (JsonWasAsked()) PrintJsonResult(ResultOfRuns(all, &rerun.plan, runs, replays.failed()));
  return SuiteConsole::Finish(all.exit_code);
}

Json ComparisonJson(const FixVerdict& verdict, Replays& old_build, Replays& new_build) {
  const auto rate = [](Replays& build) -> Json {
    return {{"runs", build.trials().runs()}, {"failed", build.ends[TrialEnd::kFailed]}};
  };
  Json json = {{"answer", verdict.Word()},
               {"reason", verdict.reason},
               {"old", rate(old_build)},
               {"new", rate(new_build)}};
  if (verdict.runs_needed > 0) json["runs_needed"] = verdict.runs_needed;
  return json;
}

void RefuseSameBuild(const Replays& old_build, const Replays& new_build) {
  for (const std::string& fingerprint : new_build.fingerprints) {
    if (fingerprint.empty() || !old_build.fingerprints.contains(fingerprint)) continue;
    throw UsageError(
        Format("--compare needs a new build, but both ran the same programs (fingerprint {}), and "
               "no option of the store differs",
               fingerprint));
  }
}

/// "" if the new build has shown nothing, or something that the old one has shown too.
std::string OtherFailureInWords(const Original& original, const Replays& old_build,
                                const Replays& new_build) {
  std::vector<SeenAnomaly> known = original.result.anomalies;
  known.append_range(old_build.anomalies);
  const auto is_known = [&known](const SeenAnomaly& seen) {
    return std::ranges::any_of(known, [&seen](const SeenAnomaly& old) {
      return RepeatsFailure(old, seen) && IsWriteThatStaysAway(old) == IsWriteThatStaysAway(seen);
    });
  };
  if (new_build.anomalies.empty() || std::ranges::any_of(new_build.anomalies, is_known)) return "";
  const SeenAnomaly& first = new_build.anomalies[0];
  const bool same_kind = std::ranges::contains(known, first.kind, &SeenAnomaly::kind);
  return Format("{}    {}\n",
                same_kind ? "The new build shows the same anomaly in another form:\n"
                          : "The new build fails in another way:\n",
                Printable(Format("{}: {}", first.name, SentenceOf(first))));
}

/// What the user can do if the comparison cannot tell.
std::string AdviceOnComparison(const FixVerdict& verdict, bool out_of_budget) {
  if (verdict.answer != FixVerdict::kCannotTell || SuiteConsole::Interrupted()) return "";
  if (verdict.runs_needed > 0) return Format(": --runs {}", verdict.runs_needed);
  return out_of_budget ? ". Raise --budget, or lower --jobs on a busy machine" : "";
}

/// Makes the runs of both builds. Returns whether the budget or a signal has ended them.
bool PlayComparison(const Original& original, const Rerun& rerun, Replays& old_build,
                    Replays& new_build, FixComparison* comparison) {
  for (Replays* build : {&old_build, &new_build}) {
    if (original.brief) build->trials().Possible(*original.brief);
  }
  RunPool pool;
  bool cut = false;
  pool.Run([&] {
    if (rerun.builds.may_be_same) RefuseSameBuild(old_build, new_build);
    cut = new_build.trials().Now() >= rerun.limits.budget;
    if (cut || comparison->Settled()) pool.Stop();
    while (pool.HasRoom(comparison->jobs)) {
      FixComparison::Build* const build = comparison->Next();
      if (build == nullptr) return;
      Replays* const replays = build == &comparison->old_build ? &old_build : &new_build;
      const bool brief = original.brief && build->Begun() < comparison->brief_runs;
      ++build->running;
      replays->trials().Start(brief ? *original.brief : original.replay, &pool,
                              [build, comparison, &old_build, &new_build](TrialResult) {
                                --build->running;
                                comparison->old_build.ends = old_build.ends;
                                comparison->new_build.ends = new_build.ends;
                                comparison->Discount(old_build.failures, new_build.passes);
                              });
    }
  });
  return cut;
}

int CompareBuilds(const Original& original, const Rerun& rerun, bool until_clear,
                  SuiteConsole& console, const Replays::Say& say) {
  ChildTrialOptions options = rerun.trials;
  options.replaced_files = rerun.builds.new_files;
  Replays new_build(rerun, options, original.replay, "new/", say);
  options.request = rerun.old_build;
  options.replaced_files = rerun.builds.old_files;
  options.repeats_alone = false;  // Only its recorded failure counts.
  Replays old_build(rerun, options, original.replay, "old/", say);
  old_build.trials().EndRunsEarly();
  say(Format("The run was {}. Replaying it {}: {}.", ReplayResult(original.result),
             until_clear ? "on each build until the answer is clear"
                         : Format("{} on each build", CountOf(rerun.limits.fresh_runs, "time")),
             SizeInWords(original.brief.value_or(original.replay))));
  FixComparison comparison{until_clear ? 0 : rerun.limits.fresh_runs, rerun.limits.jobs};
  bool cut = false;
  try {
    cut = PlayComparison(original, rerun, old_build, new_build, &comparison);
  } catch (const UsageError&) {
    throw;
  } catch (const std::runtime_error& error) {
    const bool of_new = new_build.ends[TrialEnd::kError] >= old_build.ends[TrialEnd::kError];
    return EndByEnvironment(error, (of_new ? new_build : old_build).all, rerun.plan);
  }

  const FixVerdict verdict = comparison.Verdict();
  const auto ending = [&](const FixComparison::Build& build) {
    const size_t planned = std::max(until_clear ? kFailuresThatSettle : 0, comparison.runs);
    const size_t done = build.Decided();
    return ReplayEnding(build.ends, done, cut ? std::max(done, planned) : done);
  };
  PrintFitted(console, OtherFailureInWords(original, old_build, new_build));
  PrintFitted(console,
              Format("old build: {}new build: {}{}: {}{}\n  runs: {}\n",
                     ending(comparison.old_build), ending(comparison.new_build), verdict.Word(),
                     verdict.reason, AdviceOnComparison(verdict, cut), rerun.output.string()));
  CommandEnd& all = new_build.all;
  if (!all.report.empty()) PrintFitted(console, Format("  report: {}\n", all.report.string()));
  all.exit_code = verdict.answer == FixVerdict::kFixed ? 0 : 2;
  if (verdict.answer == FixVerdict::kCannotTell) all.seen.reason = verdict.reason;
  if (new_build.ends[TrialEnd::kError] > 0) all.exit_code = kEnvironment;
  if (verdict.answer == FixVerdict::kStillFails) all.exit_code = 1;
  all.interrupted = SuiteConsole::Interrupted();
  if (JsonWasAsked()) {
    Json result = ResultOfRuns(all, &rerun.plan, new_build.trials().runs(), new_build.failed());
    result["comparison"] = ComparisonJson(verdict, old_build, new_build);
    PrintJsonResult(result);
  }
  return SuiteConsole::Finish(all.exit_code);
}

/// The shrunk test fails sooner and more often. It counts only if it has tested the same store.
void PreferShrunkTest(bool quiet, Original* original) {
  const std::filesystem::path folder = ShrunkFolderOf(*original);
  if (folder.empty()) return;
  const Original shrunk = ReadOriginal(folder / "run", "");
  const auto fixed = [](const Original& run) {
    const auto stays = [](const GivenOption& given) {
      return !given.option->Is(TestOption::kEachRun);
    };
    std::vector<std::string> words = ParseTestWords(run.words).Edited(stays).Words();
    std::ranges::sort(words);
    return words;
  };
  if (fixed(shrunk) != fixed(*original)) return;
  original->replay = shrunk.replay;
  original->brief.reset();
  original->as_run = shrunk.as_run;
  std::vector<SeenAnomaly>& wanted = original->result.anomalies;
  wanted.append_range(shrunk.result.anomalies);
  if (!quiet) std::cerr << "cleave: note: using the shrunk test in " << folder.string() << "\n";
}

int ReplayRun(RerunArguments arguments) {
  if (IsRunWithStates(arguments.run)) return ReplayStates(arguments);
  constexpr char kBudgetOfComparison[] = "10m";
  const bool until_clear = arguments.compare && !arguments.runs_given;
  if (until_clear && arguments.budget.empty()) arguments.budget = kBudgetOfComparison;
  ChooseRunOfSearch(&arguments);
  Original original = ReadOriginal(arguments.run, arguments.anomaly);
  if (!until_clear) original.brief.reset();  // A fixed number of runs has no room for two tests.
  if (arguments.compare) PreferShrunkTest(arguments.quiet, &original);
  if (arguments.compare && arguments.on_failure == "hold") {
    throw UsageError("--compare counts failures, and cannot hold one: leave out --on-failure");
  }
  const Rerun rerun = PrepareRerun("replay", arguments, &original);
  if (arguments.on_failure == "hold") return ReplayUntilHeld(original, rerun);
  NightOptions unused;
  SuiteConsole console(true, &unused);
  const Replays::Say say = [&](const std::string& line) {
    if (!arguments.quiet) PrintFitted(console, Printable(line) + "\n");
  };
  if (arguments.compare) return CompareBuilds(original, rerun, until_clear, console, say);
  return CountFailures(original, rerun, console, say);
}

}  // namespace

void AddReplay(CLI::App& app, Action* action) {
  CLI::App* command =
      app.add_subcommand("replay", "Repeat the faults of a run, and count the failures");
  auto arguments = std::make_shared<RerunArguments>();
  AddRerunOptions(command, arguments.get());
  AddJsonOption(command);
  command
      ->add_option("--on-failure", arguments->on_failure,
                   "hold: make one run at a time until one fails, and keep its faults and servers "
                   "until Enter is pressed")
      ->check(CLI::IsMember({"heal", "hold"}));
  command->add_flag(
      "--compare", arguments->compare,
      "run the recorded build and today's, or the one after --, side by side, and say "
      "\"fixed\" (exit 0), \"still fails\" (1) or \"cannot tell\" (2); unless you give --runs, "
      "it goes on until that is clear, or --budget (10m) ends; --jobs is then about two for each "
      "core by default");
  command->footer(
      R"(Exit: 0 all valid, 1 one was invalid, 2 undecided or incomplete, 130 interrupted by Ctrl-C,
254 bad usage, 255 the environment failed.

Examples:
  cleave replay store/latest
  cleave replay store/latest --on-failure hold
  cleave replay store/latest --compare
  cleave replay store/latest --compare --runs 30 -- --bin /opt/fixed/bin)");
  command->callback([action, arguments, command] {
    arguments->runs_given = command->count("--runs") > 0;
    *action = [arguments] { return ReplayRun(*arguments); };
  });
}

}  // namespace cleave
