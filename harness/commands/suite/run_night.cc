// See run_night.h. A job's thread waits for the child and then tidies its files. Only the calling
// thread touches the night.
#include "harness/commands/suite/run_night.h"

#include <algorithm>
#include <cmath>
#include <list>
#include <set>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/commands/suite/child_run.h"
#include "harness/commands/suite/classify.h"
#include "harness/commands/suite/explore_queue.h"
#include "harness/commands/suite/pages/coverage.h"
#include "harness/commands/suite/run_files.h"
#include "harness/commands/suite/run_pool.h"
#include "harness/commands/suite/run_queue.h"
#include "harness/commands/suite/spare_cores.h"
#include "harness/commands/suite/stopwatch.h"
#include "harness/record/data_folder.h"
#include "harness/record/run_directory.h"
#include "harness/record/slow_store.h"

namespace cleave {
namespace {

constexpr double kSecondsBetweenPages = 30;

std::vector<std::string> TestFolders(const Night& night) {
  std::vector<std::string> folders;
  std::set<std::string> taken;
  for (size_t i = 0; i < night.tests.size(); ++i) {
    const std::string folder = "runs/" + FolderName(night.tests[i].name);
    folders.push_back(taken.insert(folder).second ? folder : Format("{}.{}", folder, i + 1));
  }
  return folders;
}

/// What was judged before must not be lost.
void SetRunAside(const std::filesystem::path& run, const char* suffix) {
  if (exists(run / "results.json")) {
    rename(run, run.string() + suffix + UtcName(std::chrono::system_clock::now()));
  }
  RemoveRuns(run);
}

/// A run that stopped at an anomaly, which a new ticket accepts, must now go to its end. Removes
/// such runs from the night, and returns their folders.
std::vector<std::string> TakeCutRuns(const Suite& suite, Night* night) {
  std::set<std::string> searches;
  for (size_t i = 0; i < suite.tests.size(); ++i) {
    if (suite.tests[i].search) searches.insert(night->tests[i].name);
  }
  std::vector<std::string> folders;
  std::erase_if(night->runs, [&](const NightRun& run) {
    const bool cut = NeedsFullLength(run) && !searches.contains(run.test);
    if (cut) folders.push_back(run.first.directory);
    return cut;
  });
  return folders;
}

class NightRunner {
 public:
  NightRunner(const Suite& suite, const NightDirectory& directory, const NightOptions& options,
              Night* night)
      : suite_(suite),
        directory_(directory),
        options_(options),
        night_(*night),
        folders_(TestFolders(*night)),
        cut_runs_(TakeCutRuns(suite, night)),
        queue_(suite, *night) {}

  void Run() {
    Guarded([this] { SetAsideCutRuns(); });
    Publish(true);
    Guarded([this] { RunJobs(); });
    for (size_t test = 0; test < suite_.tests.size(); ++test) {
      if (WantsToExplore(night_.tests[test])) Guarded([&] { Explore(test); });
    }
    night_.out_of_budget = !Halted() && DigestNight(night_).not_run > 0;
    if (options_.log_commits) Guarded([this] { night_.commits = options_.log_commits(night_); });
    Publish(true);
    std::error_code not_empty;
    std::filesystem::remove(directory_.path() / "running", not_empty);
  }

 private:
  struct Job {
    QueuedRun queued;
    Stopwatch age;
    bool starts = !queued.repeats;        // its store
    std::optional<NightRun> result = {};  // only the job's thread writes it
  };

  void SetAsideCutRuns() const {
    for (const std::string& run : cut_runs_) SetRunAside(directory_.path() / run, "-cut-short-");
  }

  void RunJobs() {
    pool_.Run([this] {
      interrupted_ |= options_.should_stop && options_.should_stop();
      if (interrupted_ || (SecondsLeft() <= 0 && !LetsRunsFinish())) pool_.Stop();
      if (MustClearForRepeat()) {
        begins_anew_ = true;
        pool_.Stop();
      }
      StartJobs();
      if (jobs_.empty()) return;
      if (options_.on_progress) options_.on_progress(Progress());
      if (unpublished_ && published_.seconds() > kSecondsBetweenPages) Publish(false);
    });
  }

  /// A storm can run for minutes, which the repetition of a standstill would have to wait for.
  bool MustClearForRepeat() const {
    return search_ && SecondsLeft() > 0 && search_->RepeatIsUrgent() && !pool_.Idle() &&
           std::ranges::none_of(pool_.Running(), &RunningJob::alone);
  }

  /// The runs of a search end their main phase with its budget, and then get their verdicts. Only
  /// the budget of the whole night is exact.
  bool LetsRunsFinish() const {
    const bool repeats = !jobs_.empty() && std::ranges::all_of(pool_.Running(), &RunningJob::alone);
    return search_ && !search_->Useless() && !repeats && SecondsOfNight() > 0;
  }

  bool Halted() const { return interrupted_ || !night_.problems.empty(); }
  static bool WantsToExplore(const NightTest& test) {
    return test.explore.budget > 0 && !test.explore.finished;
  }

  /// Searches follow the other tests, one after the other. They share what is left of the night's
  /// budget.
  void Explore(size_t test) {
    if (Halted() || SecondsLeft() <= 0) return;
    double wanted = 0;
    for (const NightTest& other : night_.tests)
      wanted += WantsToExplore(other) ? other.explore.budget : 0;
    const double share = SecondsLeft() * suite_.tests[test].explore / wanted;
    // A run that was killed had other options than the next one with its seed.
    RemoveRuns(directory_.path() / "running");
    search_ = std::make_unique<ExploreQueue>(suite_, test, share, options_.earlier, &night_);
    do {
      Guarded([this] { RunJobs(); });
    } while (std::exchange(begins_anew_, false) && !Halted());
    night_.tests[test].explore.finished = !Halted();
    search_.reset();
  }

  double SecondsLeft() const { return search_ ? search_->SecondsLeft() : SecondsOfNight(); }
  double SecondsOfNight() const {
    return options_.budget > 0 ? options_.budget - age_.seconds() : HUGE_VAL;
  }

  /// Every further run would meet the same error, so the night stops and can be resumed.
  void Guarded(const std::function<void()>& step) {
    try {
      step();
    } catch (const std::exception& error) {
      if (night_.problems.empty())
        night_.problems.push_back(Format("The suite stopped: {}", suite_.redact(error.what())));
      pool_.Stop();
    }
  }

  void Publish(bool state) {
    if (state) Guarded([this] { directory_.Save(night_); });
    // Without night.json, a later suite would take the pages for somebody else's files.
    if (IsNight(directory_.path()))
      Guarded([this] { directory_.WritePages(DigestNight(night_, options_.earlier)); });
    published_ = Stopwatch();
    unpublished_ = false;
  }

  /// How many runs may share the machine, as far as one of them can know.
  int UsualJobs() const { return options_.add_jobs ? std::max(options_.jobs, 2) : options_.jobs; }

  /// Tells the search how long its store needs to start.
  void WatchStarts() {
    for (Job& job : jobs_) {
      if (!search_ || !job.starts) continue;
      job.starts = StartsStore(FolderOf(job.queued), directory_);
      search_->SawStart(job.age.seconds(), !job.starts);
    }
  }

  void StartJobs() {
    // A number of jobs that the user has given also counts the runs that only wait.
    const bool adapts = options_.add_jobs && search_;
    WatchStarts();
    const auto may_add = [&] {
      return adapts && SpareCores::AllowStart(std::ranges::count(jobs_, true, &Job::starts));
    };
    while (SecondsLeft() > 0 && pool_.HasRoom(options_.jobs, may_add() ? &spare_ : nullptr)) {
      const bool idle = pool_.Idle();
      std::optional<QueuedRun> next =
          search_ ? search_->Next(idle) : queue_.Next(SecondsLeft(), idle);
      if (!next) return;
      next->shrink_jobs = std::max(UsualJobs(), adapts ? static_cast<int>(spare_.jobs()) : 0);
      NightRun run = next->repeats ? night_.runs[*next->repeats] : NightRun();
      run.test = night_.tests[next->test].name;
      run.seed = next->seed;
      if (!next->repeats) run.explored = next->explored;
      const auto job = jobs_.insert(jobs_.end(), {*next, Stopwatch()});
      pool_.Start(
          {[this, job, run](const auto& stop) { job->result = Work(job->queued, run, stop); },
           [this, job](bool) { Collect(job); }, next->repeats && !next->slows_down,
           [this, job, adapts] {
             return adapts && AwaitsStore(FolderOf(job->queued), directory_);
           }});
    }
  }

  std::string FolderOf(const QueuedRun& run) const {
    return Format("{}/{}{}", folders_[run.test], run.seed, run.repeats ? "-alone" : "");
  }

  std::optional<NightRun> Work(const QueuedRun& queued, NightRun run, const std::atomic<bool>& stop,
                               bool again = false) const {
    const SuiteTest& test = suite_.tests[queued.test];
    if (queued.shrink > 0) {
      ChildRun child = {&test, run.seed, run.first.directory, suite_.redact, {}, queued.anomaly};
      child.number = queued.number;
      run.explored.shrunk = ShrinkChild(child, queued.shrink, queued.shrink_jobs, directory_, stop);
      return run.explored.shrunk.is_null() ? std::nullopt : std::optional(run);
    }
    const std::string folder = FolderOf(queued);
    const std::filesystem::path files = directory_.path() / folder;
    // A resumed search chooses other options for this seed.
    if (test.search) SetRunAside(files, "-unrecorded-");
    ChildRun child = {&test, run.seed, folder, suite_.redact, run.explored.words};
    // An accepted anomaly must not end its run, or it would hide all that comes after it.
    run.keeps_going = !test.search && !test.request.options().keep_going &&
                      (again || test.expectation.LooksBeyondAnomalies());
    if (run.keeps_going) child.explored.emplace_back("--keep-going");
    if (queued.slows_down) child.explored = AtNormalRate(child.explored);
    child.order.ends_if_slow = queued.explored.ends_if_slow;
    child.order.search_seconds = queued.search_seconds;
    child.order.accepts_failures = queued.search_seconds && !test.expectation.known.empty();
    const auto attempt = RunChild(child, directory_, stop);
    if (!attempt) return std::nullopt;
    if (queued.repeats) {
      run.alone = attempt;
    } else {
      run.first = *attempt;
      run.first.jobs = UsualJobs();
    }
    ClassifyRun(test.expectation, &run);
    if (NeedsFullLength(run) && (stop || (!again && !test.search))) {
      SetRunAside(files, "-cut-short-");
      return stop ? std::nullopt : Work(queued, std::move(run), stop, /*again=*/true);
    }
    if (test.search && !queued.repeats) {
      run.explored.overhead = attempt->seconds;
      test.search->Observe(files, &run.explored);
      if (attempt->error.empty() && attempt->judgement.verdict == Verdict::kValid) {
        KeepOnlyRecords(files);
        run.first.has_report = false;
      }
      // Only its logs tell whether a vacuous run met an idle fault or a dead store.
      if (queued.seen_enough || attempt->judgement.verdict == Verdict::kVacuous)
        RemoveServerData(files);
    }
    const bool passed = run.status <= RunStatus::kOtherVersion;
    if (passed && !test.request.options().keep_data) RemoveServerData(files);
    if (passed) TrimNodeFiles(files);
    if (attempt->judgement.judged) CompressHistory(files);
    return run;
  }

  void Collect(std::list<Job>::iterator ended) {
    Job job = std::move(*ended);
    jobs_.erase(ended);
    if (!job.result) return;
    NightRun& run = *job.result;
    if (HasBrokenBuild(night_, run)) run.causes = {"build"};
    const size_t place = job.queued.repeats.value_or(night_.runs.size());
    if (!job.queued.repeats) night_.runs.emplace_back();
    night_.runs[place] = run;
    unpublished_ = true;
    if (search_ && !job.queued.repeats) spare_.Take(run);
    if (search_) search_->Finished(place, job.queued.repeats.has_value());
    // The others would only measure the store again.
    const auto measures = [](const Job& other) { return other.queued.explored.ends_if_slow; };
    if (std::ranges::contains(run.explored.covered, kSignOfSlowStore) &&
        std::ranges::all_of(jobs_, measures)) {
      begins_anew_ = true;
      spare_ = SpareCores();  // In faster time, each run needs many times as much of a core.
      pool_.Stop();
    }
    directory_.Append(night_.runs[place]);
    if (!search_) queue_.Finished(job.queued.test, run, place);
    if (options_.on_result) options_.on_result(job.queued.test, run);
    queue_.EndHunts(night_);
  }

  NightProgress Progress() const {
    NightProgress progress{night_.runs.size(), search_ ? 0 : queue_.planned(), {}, 0};
    double work = queue_.WorkLeft(), longest = 0;
    for (const Job& job : jobs_) {
      const std::string trial = TrialInBrief(job.queued.explored);
      progress.trials.push_back(job.queued.shrink > 0 ? "" : trial);
      progress.running.push_back(night_.tests[job.queued.test].name +
                                 (job.queued.shrink > 0 ? " (shrinking)"
                                  : job.queued.repeats  ? " (again, alone)"
                                                        : ""));
      if (search_ && job.queued.shrink == 0) {
        progress.running.back() += NoteOnRecovery(FolderOf(job.queued), directory_);
      }
      if (search_ && SecondsLeft() <= 0) {
        const bool shrinks = job.queued.shrink > 0;
        progress.awaited.push_back(shrinks ? "being shrunk"
                                           : WhatChildDoes(FolderOf(job.queued), directory_));
      }
      const double left = std::max(1.0, queue_.Estimate(job.queued.test) - job.age.seconds());
      work += left;
      longest = std::max(longest, left);
    }
    if (search_) longest = SecondsLeft();
    progress.seconds_left =
        std::min(std::max(longest, work / options_.jobs), std::max(0.0, SecondsLeft()));
    return progress;
  }

  const Suite& suite_;
  const NightDirectory& directory_;
  const NightOptions& options_;
  Night& night_;
  const std::vector<std::string> folders_;
  const std::vector<std::string> cut_runs_;
  RunQueue queue_;
  std::unique_ptr<ExploreQueue> search_;  // takes the place of `queue_`
  Stopwatch age_, published_;
  SpareCores spare_;
  bool unpublished_ = false, interrupted_ = false, begins_anew_ = false;
  std::list<Job> jobs_;
  RunPool pool_;
};

}  // namespace

void ResumeNight(const Suite& suite, Night stored, Night* night) {
  std::string difference =
      stored.merged ? "it was merged from shards" : PlanDifference(stored, *night);
  if (difference.empty() && stored.shard != night->shard)
    difference = Format("it is shard {}", stored.shard);
  if (!difference.empty()) {
    throw UsageError(Format(
        "the output directory holds another suite run: {}. Choose another --output", difference));
  }
  night->started = stored.started;
  night->past = std::move(stored.past);
  night->runs = std::move(stored.runs);
  std::map<std::string, const Expectation*> expectations;
  for (size_t i = 0; i < suite.tests.size(); ++i)
    expectations[night->tests[i].name] = &suite.tests[i].expectation;
  for (NightRun& run : night->runs) ClassifyRun(*expectations.at(run.test), &run);
}

void RunNight(const Suite& suite, const NightDirectory& directory, const NightOptions& options,
              Night* night) {
  NightRunner(suite, directory, options, night).Run();
}

}  // namespace cleave
