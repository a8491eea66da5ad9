// See suite_run.h.
#include "harness/commands/cli/suites/suite_run.h"

#include <iostream>
#include <sstream>

#include "harness/base/duration.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/status.h"
#include "harness/base/suggest.h"
#include "harness/base/user_json.h"
#include "harness/commands/cli/result/command_result.h"
#include "harness/commands/cli/suites/explore_rows.h"
#include "harness/commands/cli/suites/night_history.h"
#include "harness/commands/cli/suites/night_lines.h"
#include "harness/commands/cli/suites/s3_rows.h"
#include "harness/commands/cli/suites/suite_builds.h"
#include "harness/commands/cli/suites/suite_console.h"
#include "harness/commands/cli/suites/suite_rows.h"
#include "harness/commands/suite/merge.h"
#include "harness/commands/suite/pages/promise_pages.h"
#include "harness/commands/suite/results/changes.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/run_directory.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/run_figures.h"
#include "reports/screen/fit_verdict.h"
#include "reports/timeline/violation.h"
#include "targets/registry.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

fs::path FileOfSuite(const SuiteArguments& arguments) {
  const fs::path shipped = TargetsFolder() / arguments.file;
  return !fs::exists(arguments.file) && fs::exists(shipped) ? shipped : fs::path(arguments.file);
}

/// Also of a file with mistakes.
std::string NameOfSuite(const SuiteArguments& arguments) {
  std::string stem = fs::path(arguments.file).stem();
  try {
    const fs::path file = FileOfSuite(arguments);  // A pipe can be read only once.
    return fs::is_regular_file(file) ? TextAt(ReadUserJson(file), "name", stem) : stem;
  } catch (const std::exception&) {
    return stem;
  }
}

fs::path UsualFolderOfSuite(const std::string& name, const SuiteArguments& arguments) {
  return fs::path(arguments.store) / "suites" /
         (FolderName(name) +
          (arguments.shard.empty() ? "" : "-shard-" + FolderName(arguments.shard)));
}

/// `entry` is made if the command has none yet, and if an old `latest` would stand for it.
void RecordRefusal(const SuiteArguments& arguments, const std::string& why,
                   std::optional<HistoryEntry>* entry) try {
  if (arguments.list) return;
  if (!*entry) {
    const std::string name = NameOfSuite(arguments);
    const fs::path usual = UsualFolderOfSuite(name, arguments);
    const bool has_usual = arguments.output.empty() && IsNight(usual / "latest");
    if (arguments.history.empty() && !has_usual) return;
    entry->emplace(arguments.history.empty() ? usual : fs::path(arguments.history), name);
  }
  (*entry)->Refuse(Redact(why));
  WriteTrendOfHistory(arguments);
} catch (const std::exception& error) {
  std::cerr << "cleave: warning: `latest` does not show this command: " << error.what() << "\n";
}

/// The command gets its entry of --history, or nullptr.
int WithHistoryEntry(const SuiteArguments& arguments,
                     const std::function<int(HistoryEntry*)>& command) {
  std::optional<HistoryEntry> entry;
  if (!arguments.history.empty() && !arguments.list) {
    entry.emplace(arguments.history, NameOfSuite(arguments));
    WriteTrendOfHistory(arguments);
  }
  try {
    return command(entry ? &*entry : nullptr);
  } catch (const std::exception& error) {
    RecordRefusal(arguments, error.what(), &entry);
    throw;
  }
}

Suite ChosenSuite(const SuiteArguments& arguments) {
  if (arguments.file.empty())
    throw UsageError("the suite file is missing\n  see: cleave suite --help");
  Suite suite = ReadSuite(FileOfSuite(arguments));
  std::set<std::string> chosen;
  for (const std::string& pattern : arguments.only) {
    bool any = false;
    for (const SuiteTest& test : suite.tests) {
      if (!NamesTest(pattern, test.name)) continue;
      chosen.insert(test.name);
      any = true;
    }
    if (!any) throw UsageError(Format("--only '{}' names no test; --list shows them", pattern));
  }
  if (!chosen.empty())
    suite.skipped = std::erase_if(
        suite.tests, [&](const SuiteTest& test) { return !chosen.contains(test.name); });
  constexpr size_t kCheckedAtOnce = 10'000;  // takes about a second
  if (suite.tests.size() > kCheckedAtOnce && !arguments.quiet) {
    std::cerr << "cleave: checking " << CountOf(suite.tests.size(), "test") << "\n";
  }
  CheckSuiteRows(&suite);
  AddS3Promises(&suite);
  return suite;
}

/// Shards cannot talk to each other, so they take something that all of them know.
std::string NewNightSeed(bool sharded) {
  const auto now = std::chrono::system_clock::now();
  if (!sharded) return UtcName(now);
  for (const char* name : {"SLURM_ARRAY_JOB_ID", "GITHUB_RUN_ID", "CI_PIPELINE_ID"}) {
    const char* value = std::getenv(name);
    if (value != nullptr && *value != 0) return value;
  }
  return UtcText(now).substr(0, 10);
}

/// `seed` counts only if the user gave none.
Night PlanShard(const Suite& suite, const SuiteArguments& arguments, const std::string& seed) {
  Night night = PlanNight(suite, arguments.seed.empty() ? seed : arguments.seed);
  if (arguments.shard.empty()) return night;
  std::istringstream in(arguments.shard);
  char slash = 0;
  in >> night.shard >> slash >> night.shards;
  if (in.fail() || !in.eof() || slash != '/' || night.shard < 1 || night.shard > night.shards ||
      night.shards > kMostShards) {
    throw UsageError(
        Format("--shard takes K/N with K from 1 to N, such as 2/4, not '{}'", arguments.shard));
  }
  return night;
}

/// A search with --first has budget left, and goes on once its finding is accepted.
bool GoesBeyondItsFinding(const Suite& suite, const Night& stored, const Night& planned) {
  const auto found = [](const NightRun& run) { return !run.first.anomalies.empty(); };
  return suite.tests[0].first_only && stored.tests[0].known != planned.tests[0].known &&
         std::ranges::any_of(stored.runs, found);
}

/// Only a night that was stopped a short while ago goes on. Yesterday's runs must not stand for
/// tonight's, because Cleave cannot see all that has changed, such as the release behind --connect.
Status CheckNightGoesOn(const fs::path& directory, const Suite& suite, const Night& stored,
                        const Night& planned) {
  const bool finished = stored.out_of_budget || DigestNight(stored).not_run == 0;
  if (finished && !GoesBeyondItsFinding(suite, stored, planned))
    return std::unexpected("the last one has finished");
  const auto idle = fs::file_time_type::clock::now() - fs::last_write_time(directory);
  if (idle < std::chrono::hours(12)) return {};
  return std::unexpected("the last one was stopped over twelve hours ago");
}

bool WaitsToBeResumed(const fs::path& directory, const Suite& suite, const SuiteBuilds& builds,
                      const SuiteArguments& arguments) {
  if (IsNightInUse(directory)) return false;
  try {
    const Night stored = ReadNight(directory);
    const Night planned = PlanShard(suite, arguments, stored.seed);
    if (DigestNight(stored).not_run == 0 || !PlanDifference(stored, planned).empty() ||
        !CheckNightGoesOn(directory, suite, stored, planned)) {
      return false;
    }
    const std::string change = builds.ChangeSince(directory, stored, planned);
    if (!change.empty()) std::cerr << "cleave: beginning anew, because " << change << "\n";
    return change.empty();
  } catch (const UsageError&) {
    return false;
  }
}

fs::path DefaultNightDirectory(const Suite& suite, const SuiteBuilds& builds,
                               const SuiteArguments& arguments, HistoryEntry* entry) {
  const auto waits = [&](const fs::path& night) {
    return WaitsToBeResumed(night, suite, builds, arguments);
  };
  if (entry != nullptr) {
    if (entry->Resume(waits)) WriteTrendOfHistory(arguments);
    return entry->path();
  }
  const fs::path parent = UsualFolderOfSuite(suite.name, arguments);
  // Another job may point the link to its own night at any moment.
  std::error_code none;
  fs::path latest = fs::canonical(parent / "latest", none);
  if (!none && waits(latest)) return latest;
  return MakeDatedDirectory(parent);
}

void RefuseOwnComparison(const std::optional<Night>& earlier, const Night& night) {
  if (!earlier || earlier->started != night.started || earlier->seed != night.seed) return;
  throw UsageError("--against names the suite run that is being resumed: name an earlier one");
}

int ListSuiteRuns(const Suite& suite, const Night& night, int jobs) {
  const auto seeds = SeedsOfShard(night);
  size_t runs = 0;
  double seconds = 0;
  for (size_t i = 0; i < seeds.size(); ++i) {
    if (const double budget = suite.tests[i].explore; budget > 0) {
      std::cout << night.tests[i].name << ": explores " << night.tests[i].arguments << " for "
                << ShortTime(1000 * budget) << "\n";
      seconds += budget * jobs;
      continue;
    }
    for (const uint64_t seed : seeds[i]) {
      std::cout << night.tests[i].name << ": " << night.tests[i].command << " --seed " << seed
                << "\n";
      ++runs;
      seconds += suite.tests[i].estimate;
    }
  }
  std::cerr << CountOf(runs, "run") << ", about " << ShortTime(1000 * seconds / jobs)
            << " with --jobs " << jobs << "\n";
  return 0;
}

void SayResumed(const Night& night, const fs::path& directory) {
  const size_t left = DigestNight(night).not_run;
  std::cerr << "cleave: resuming the suite run of " << StartOf(night) << " in "
            << directory.string() << ": " << CountOf(night.runs.size(), "run") << " finished, "
            << left << " left\n";
}

/// Known failures are no anomalies of the result.
Json ResultOfNight(const Suite& suite, const NightDigest& digest, const fs::path& directory) {
  CommandEnd end{.exit_code = digest.exit_code,
                 .interrupted = SuiteConsole::Interrupted(),
                 .directory = directory,
                 .report = directory / "index.html",
                 .left_out = ToJson(digest.gaps)};
  for (const NightRun& run : digest.night->runs) {
    RunAttempt attempt = run.alone.value_or(run.first);
    if (run.status != RunStatus::kFailed && run.status != RunStatus::kError) {
      if (run.status != RunStatus::kUndecided) end.AddGaps(attempt);
      continue;
    }
    std::erase_if(attempt.anomalies, [](const SeenAnomaly& seen) { return !seen.ticket.empty(); });
    end.Add(attempt);
  }
  RunSummary summary;
  for (const SeenAnomaly& seen : end.seen.anomalies) {
    const PublishedBug& bug = seen.bug;
    if (bug.id.empty() || std::ranges::contains(summary.known, bug.id, &KnownCause::id)) continue;
    summary.known.push_back({0, seen.kind, bug.id, bug.title, bug.link, bug.by_design});
  }
  end.results.summary = summary;
  if (digest.faultless) end.seen.judgement = {Verdict::kVacuous};
  if (end.seen.reason.empty()) end.seen.reason = digest.headline;
  const Plan plan = PlanOfRequest(suite.tests[0].request);
  // What this machine lacks for one test is no reason to skip the others.
  Json result = ResultOfRuns(end, suite.tests.size() == 1 ? &plan : nullptr,
                             digest.night->runs.size(), digest.Count(RunStatus::kFailed));
  if (!digest.promises.empty()) result["promises"] = PromisesJson(digest);
  return result;
}

}  // namespace

int RunSuiteFile(const SuiteArguments& arguments) {
  return WithHistoryEntry(arguments, [&arguments](HistoryEntry* entry) {
    return RunSuite(ChosenSuite(arguments), arguments, entry);
  });
}

void RecordRefusedSuite(const std::vector<std::string>& words, const std::string& why) {
  SuiteArguments arguments;
  for (size_t i = 1; i < words.size(); ++i) {
    if (words[i - 1] == "--history") arguments.history = words[i];
    if (words[i].starts_with("--history="))
      arguments.history = words[i].substr(words[i].find('=') + 1);
    if (words[i] == "--list") return;
  }
  // The word may be a mistake too, so only a folder that has nights gets another one.
  if (arguments.history.empty() || NightsIn(arguments.history).empty()) return;
  std::optional<HistoryEntry> entry;
  RecordRefusal(arguments, why, &entry);
}

int RunSuite(Suite suite, const SuiteArguments& arguments, HistoryEntry* entry) {
  NightOptions options;
  options.jobs = arguments.jobs;
  options.add_jobs = arguments.add_jobs && std::ranges::none_of(suite.tests, &SuiteTest::alone);
  if (options.jobs > 1 && std::ranges::any_of(suite.tests, &SuiteTest::alone)) {
    std::cerr << "cleave: note: one job, because the runs would share a store or its machines\n";
    options.jobs = 1;
  }
  if (!arguments.budget.empty())
    options.budget = static_cast<double>(ParseDuration(arguments.budget)) / 1e9;
  std::optional<Night> earlier = EarlierNight(arguments, suite.name);
  AddSearches(arguments, &suite);
  Night night = PlanShard(suite, arguments, NewNightSeed(!arguments.shard.empty()));
  if (arguments.list) return ListSuiteRuns(suite, night, arguments.jobs);
  Suite agreed = suite;  // The commands on the page ask again.
  RequireSuiteConsent(&agreed, arguments.yes);
  const SuiteBuilds builds(&agreed);
  const NightDirectory directory(arguments.output.empty()
                                     ? DefaultNightDirectory(suite, builds, arguments, entry)
                                     : fs::path(arguments.output));
  if (entry != nullptr) earlier = entry->earlier();
  // The name of a suite from a pipe was not known in time.
  if (entry != nullptr && suite.name != NameOfSuite(arguments))
    earlier = LastReadableNight(arguments.history, suite.name);
  if (earlier) options.earlier = &*earlier;
  if (HasStarted(directory.path())) {
    const Night stored = ReadNight(directory.path());
    Night resumed = PlanShard(suite, arguments, stored.seed);
    ResumeNight(suite, stored, &resumed);
    std::string change = builds.ChangeSince(directory.path(), stored, resumed);
    if (change.empty())
      change = CheckNightGoesOn(directory.path(), suite, stored, resumed).error_or("");
    if (change.empty()) {
      night = std::move(resumed);
      RefuseOwnComparison(earlier, night);
      SayResumed(night, directory.path());
    } else {
      const fs::path aside = directory.SetAside();
      std::cerr << "cleave: beginning anew, because " << change << "; the old results are in "
                << aside.string() << "\n";
    }
  }
  if (earlier) night.past = PastAfter(*earlier);
  options.log_commits = [&builds](const Night& whole) { return builds.LogCommits(whole); };
  SuiteConsole console(arguments.quiet, &options);
  options.on_result = [&](size_t test, const NightRun& run) {
    // The progress line counts the runs, and each finding gets a line of its own.
    const bool told = run.status == RunStatus::kPassed || run.status == RunStatus::kFailed ||
                      run.status == RunStatus::kKnown || !run.explored.shrunk.is_null();
    const std::vector<std::string>& notes = night.tests[test].notes;
    if (!PrintsToScreen() || !told || !notes.empty()) console.Print(SuiteResultLine(run));
    if (!notes.empty() && run.status == RunStatus::kPassed) {
      console.Print(Format("  shown, as expected: {}\n  report: {}\n", notes[0],
                           (ShortPath(directory.path()) / EvidencePath(run.first)).string()));
    }
    if (suite.tests[test].explore > 0 || PrintsToScreen())
      console.Print(NewFindingLines(night, run, directory.path()));
  };
  RunNight(agreed, directory, options, &night);
  const NightDigest digest = DigestNight(night, options.earlier);
  console.Print("");
  PrintEndOfNight(digest, directory.path(), arguments);
  if (digest.not_run > 0 && !night.out_of_budget) {
    console.Print(
        Format("  to resume: the same command{}\n",
               entry != nullptr ? "" : Format(", with --output {}", directory.path().string())));
  }
  if (JsonWasAsked()) PrintJsonResult(ResultOfNight(suite, digest, directory.path()));
  return SuiteConsole::Finish(digest.exit_code);
}

int MergeSuiteShards(const SuiteArguments& arguments) {
  return WithHistoryEntry(arguments, [&arguments](const HistoryEntry* entry) {
    std::optional<Night> stored = EarlierNight(arguments, "");
    if (entry != nullptr) stored = entry->earlier();
    const Night* earlier = stored ? &*stored : nullptr;
    fs::path output = entry != nullptr ? entry->path() : fs::path(arguments.output);
    if (output.empty()) output = MakeDatedDirectory("store/suites/merged");
    const Night night =
        MergeShards({arguments.shards.begin(), arguments.shards.end()}, output, earlier);
    const NightDigest digest = DigestNight(night, earlier);
    PrintEndOfNight(digest, output, arguments);
    return digest.exit_code;
  });
}

}  // namespace cleave
