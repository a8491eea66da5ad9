// See child_trials.h. Each run has a thread that waits for it.
#include "harness/shrink/child_trials.h"

#include <cmath>
#include <future>

#include "harness/base/suggest.h"
#include "harness/base/write_file.h"
#include "harness/run/audit/audit_haste.h"
#include "harness/run/record/results.h"
#include "harness/run/record/run_directory.h"
#include "harness/shrink/original.h"
#include "harness/shrink/test_words.h"
#include "harness/suite/results/findings.h"
#include "harness/suite/run_files.h"

namespace cleave {
namespace {

/// Measured as for the original. Nothing if the run has no wanted anomaly, or cannot be read.
std::optional<int64_t> TimeToAnomaly(const std::filesystem::path& run, const RunAttempt& attempt,
                                     const std::vector<SeenAnomaly>& wanted) try {
  for (const SeenAnomaly& seen : attempt.anomalies) {
    if (wanted.empty() || !RepeatsFailure(wanted[0], seen)) continue;
    return std::ranges::max(ReadOriginal(run, seen.name).accused);
  }
  return std::nullopt;
} catch (const std::exception&) {
  return std::nullopt;
}

}  // namespace

ChildTrials::ChildTrials(ChildTrialOptions options, const NightDirectory& directory)
    : options_(std::move(options)),
      directory_(directory),
      seeds_(Random::For(0, UtcName(std::chrono::system_clock::now()))) {}

const Suite& ChildTrials::SuiteOf(const Scenario& scenario) {
  const std::string key = ScenarioKey(scenario);
  if (suites_.contains(key)) return suites_[key];
  const std::filesystem::path file =
      directory_.path() /
      (key == published_ ? "schedule.json" : "tried/" + std::to_string(++files_) + ".json");
  std::filesystem::create_directories(file.parent_path());
  ReplaceFile(file, ScheduleText(scenario));
  Suite suite;
  SuiteTest& test = suite.tests.emplace_back();
  test.name = "replay";
  test.request = RequestOfScenario(options_.request, scenario, file);
  test.agreed = options_.consent;
  options_.check(&suite);
  return suites_[key] = std::move(suite);
}

bool ChildTrials::Possible(const Scenario& scenario) {
  try {
    SuiteOf(scenario);
    return true;
  } catch (const UsageError&) {
    return false;
  }
}

double ChildTrials::Hurry(const std::filesystem::path& run) {
  const Json results = TryReadResults(run);
  const auto time = [&results](const char* key) {
    return static_cast<int64_t>(CountAt(DataOf(results, "audit"), key) % INT32_MAX) * kMillisecond;
  };
  if (time(kPatienceMs) == 0) return 0;
  haste_ = std::max({haste_, kSecond, 3 * time(kSettledMs)});
  return static_cast<double>(std::max<int64_t>(0, time(kPatienceMs) - haste_)) / 1e9;
}

void ChildTrials::Publish(const Scenario& scenario) {
  haste_ = 0;
  ends_early_ = false;
  published_ = ScenarioKey(scenario);
  suites_.erase(published_);
  SuiteOf(scenario);
}

double ChildTrials::Now() const { return options_.should_stop() ? HUGE_VAL : age_.seconds(); }

std::vector<TrialResult> ChildTrials::Run(const std::vector<const Scenario*>& batch,
                                          double deadline) {
  // All are planned first: that adds secrets to a list which the threads read.
  std::vector<ChildRun> runs;
  for (const Scenario* scenario : batch) {
    const Suite& suite = SuiteOf(*scenario);
    runs.push_back({suite.tests.data(), scenario->seed.value_or(seeds_.Below(1'000'000'000)),
                    "runs/" + std::to_string(++started_), suite.redact});
    runs.back().haste = haste_;
    runs.back().replaced_files = options_.replaced_files;
    if (!ends_early_) continue;
    for (const SeenAnomaly& wanted : options_.wanted) runs.back().ends_at.push_back(wanted.name);
  }
  std::atomic<bool> stop = false;
  std::vector<std::future<std::optional<RunAttempt>>> jobs;
  jobs.reserve(runs.size());
  for (const ChildRun& run : runs) {
    jobs.push_back(std::async(std::launch::async, [&] { return RunChild(run, directory_, stop); }));
  }
  for (const auto& job : jobs) {
    while (job.wait_for(std::chrono::milliseconds(20)) != std::future_status::ready) {
      if (Now() >= deadline) stop = true;
    }
  }
  std::error_code not_empty;
  std::filesystem::remove(directory_.path() / "running", not_empty);
  std::vector<TrialResult> results(jobs.size());
  for (size_t i = 0; i < jobs.size(); ++i) {
    const std::optional<RunAttempt> attempt = jobs[i].get();
    if (!attempt) continue;
    const std::filesystem::path run = directory_.path() / attempt->directory;
    const int64_t time = TimeToAnomaly(run, *attempt, options_.wanted).value_or(batch[i]->time);
    results[i].seconds = static_cast<double>(time) / 1e9;
    results[i].end = Collect(*batch[i], *attempt);
  }
  return results;
}

TrialEnd ChildTrials::EndOf(const RunAttempt& attempt) const {
  for (const SeenAnomaly& seen : attempt.anomalies) {
    const auto same = [&seen](const SeenAnomaly& wanted) { return RepeatsFailure(wanted, seen); };
    if (options_.wanted.empty() || std::ranges::any_of(options_.wanted, same)) {
      return TrialEnd::kFailed;
    }
  }
  if (!attempt.anomalies.empty()) {
    const bool may_be_lag = haste_ > 0 && attempt.anomalies[0].name == "diverged";
    return may_be_lag ? TrialEnd::kUndecided : TrialEnd::kOther;
  }
  if (!attempt.error.empty()) return TrialEnd::kError;
  return attempt.verdict == "valid" ? TrialEnd::kValid : TrialEnd::kUndecided;
}

TrialEnd ChildTrials::Collect(const Scenario& scenario, const RunAttempt& attempt) {
  constexpr size_t kHopeless = 3;
  const TrialEnd end = EndOf(attempt);
  const std::filesystem::path run = directory_.path() / attempt.directory;
  ++runs_;
  if (haste_ > 0) Hurry(run);
  if (end == TrialEnd::kError && ++errors_ == runs_ && errors_ >= kHopeless) {
    throw std::runtime_error("no run came to its end: " + attempt.reason + "\n  see " +
                             run.string());
  }
  if (options_.on_result) options_.on_result(end, attempt);
  for (const SeenAnomaly& seen : attempt.anomalies) {
    if (!options_.wanted.empty() && RepeatsFailure(options_.wanted[0], seen))
      names_.insert(seen.name);
  }
  std::string needless = attempt.directory;
  if (end == TrialEnd::kFailed) needless.swap(examples_[ScenarioKey(scenario)]);
  if (end == TrialEnd::kOther) needless.swap(others_[attempt.anomalies[0].name]);
  if (end == TrialEnd::kError) needless.swap(others_[attempt.error + " error"]);
  if (end != TrialEnd::kFailed || ScenarioKey(scenario) != published_) RemoveServerData(run);
  std::error_code ignored;
  if (!options_.keep_all && !needless.empty()) {
    std::filesystem::remove_all(directory_.path() / needless, ignored);
  }
  return end;
}

void ChildTrials::KeepOnly(const std::optional<Scenario>& scenario) {
  const std::filesystem::path& output = directory_.path();
  if (scenario)
    std::filesystem::rename(output / examples_.at(ScenarioKey(*scenario)), output / "run");
  std::error_code ignored;
  for (const auto& [key, run] : examples_) std::filesystem::remove_all(output / run, ignored);
  std::filesystem::remove(output / "runs", ignored);  // if it is empty
}

}  // namespace cleave
