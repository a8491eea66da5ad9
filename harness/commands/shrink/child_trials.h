// Trials that are child processes, as the runs of a suite are.
#pragma once

#include <functional>
#include <map>
#include <set>

#include "harness/commands/shrink/trials.h"
#include "harness/commands/suite/child_run.h"
#include "harness/commands/suite/run_pool.h"
#include "harness/commands/suite/stopwatch.h"

namespace cleave {

struct ChildTrialOptions {
  TestRequest request;                // see Original
  std::vector<SeenAnomaly> wanted;    // a run fails if it shows one of these; empty: any
  std::function<void(Suite*)> check;  // CheckSuiteRows
  std::function<bool()> should_stop;
  bool consent = false;
  bool keep_all = false;  // otherwise only one run that shows each thing stays
  std::function<void(TrialEnd, const RunAttempt&)> on_result;
  std::map<std::string, std::string> replaced_files = {};  // see Plan
  /// Other runs may have starved a store that has only failed to recover. Unless that is wanted,
  /// the run is repeated alone, and is undecided if the store recovers then.
  bool repeats_alone = false;
};

class ChildTrials : public Trials {
 public:
  /// Runs lie in runs/ of the directory, which must outlive this.
  ChildTrials(ChildTrialOptions options, const NightDirectory& directory);
  ~ChildTrials() override;

  bool Possible(const Scenario& scenario) override;
  /// Throws if the environment has failed in several runs, and in all so far.
  std::vector<TrialResult> Run(const std::vector<const Scenario*>& batch, double deadline) override;
  double Now() const override;
  /// One run in a pool that other trials may share. Ask Possible before the pool's first job,
  /// because that adds secrets to a list which the jobs read. The scenario must outlive the run.
  void Start(const Scenario& scenario, RunPool* pool, const std::function<void(TrialResult)>& done);

  /// Until Publish, the audits wait only a few times as long as the replicas have needed so far,
  /// beginning with this run. Returns the seconds that a run with a divergence saves by that.
  double Hurry(const std::filesystem::path& run);
  /// Until the next Publish, a wanted anomaly ends its run at once, even with --keep-going.
  void EndRunsEarly() { ends_early_ = true; }
  /// Writes the scenario to schedule.json, which its runs use from now on.
  void Publish(const Scenario& scenario);
  /// Moves the last run in which the scenario failed to run/, and removes those of the others.
  void KeepOnly(const std::optional<Scenario>& scenario);
  /// A run for each other anomaly, and for each kind of error.
  const std::map<std::string, std::string>& others() const { return others_; }
  /// The names under which the first wanted anomaly has come back.
  const std::set<std::string>& names() const { return names_; }
  size_t runs() const { return runs_; }

 private:
  /// Throws UsageError if the scenario is impossible.
  const Suite& SuiteOf(const Scenario& scenario);
  TrialEnd EndOf(const RunAttempt& attempt) const;
  bool MayHaveStarved(const RunAttempt& attempt) const;
  TrialResult Collect(const Scenario& scenario, const RunAttempt& attempt, TrialEnd end);

  ChildTrialOptions options_;
  const NightDirectory& directory_;
  Stopwatch age_;
  Random seeds_;
  std::string published_;                        // a scenario's key, as in the next two
  std::map<std::string, Suite> suites_;          // of one test each
  std::map<std::string, std::string> examples_;  // directories of runs
  std::map<std::string, std::string> others_;
  std::set<std::string> names_;
  int64_t haste_ = 0;  // see RunOrder
  bool ends_early_ = false;
  bool stalls_alone_ = false;  // a repetition has failed too, so no further one is needed
  size_t files_ = 0, started_ = 0, runs_ = 0, errors_ = 0;
};

}  // namespace cleave
