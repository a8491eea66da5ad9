// See child_trials.h.
#include "harness/commands/shrink/child_trials.h"

#include <cmath>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/write_file.h"
#include "harness/commands/shrink/original.h"
#include "harness/commands/shrink/test_words.h"
#include "harness/commands/suite/results/findings.h"
#include "harness/commands/suite/run_files.h"
#include "harness/controller/phases/audit/audit_haste.h"
#include "harness/record/data_folder.h"
#include "harness/record/results.h"
#include "harness/record/run_directory.h"
#include "harness/record/severity.h"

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

ChildTrials::~ChildTrials() {
  std::error_code not_empty;
  std::filesystem::remove(directory_.path() / "running", not_empty);
}

const Suite& ChildTrials::SuiteOf(const Scenario& scenario) {
  const std::string key = ScenarioKey(scenario);
  if (suites_.contains(key)) return suites_[key];
  const std::filesystem::path file =
      directory_.path() / (key == published_ ? "schedule.json" : Format("tried/{}.json", ++files_));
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
  const Judgement results = JudgementFromJson(TryReadResults(run));
  const auto time = [&results](const char* key) {
    return static_cast<int64_t>(CountAt(results.DataOf("audit"), key) % INT32_MAX) * kMillisecond;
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
  for (const Scenario* scenario : batch) SuiteOf(*scenario);
  std::vector<TrialResult> results(batch.size());
  RunPool pool;
  size_t next = 0;
  pool.Run([&] {
    for (; next < batch.size(); ++next) {
      Start(*batch[next], &pool, [&results, i = next](TrialResult result) { results[i] = result; });
    }
    if (Now() >= deadline) pool.Stop();
  });
  return results;
}

void ChildTrials::Start(const Scenario& scenario, RunPool* pool,
                        const std::function<void(TrialResult)>& done) {
  const Suite& suite = SuiteOf(scenario);
  ChildRun run = {suite.tests.data(), scenario.seed.value_or(seeds_.Below(1'000'000'000)),
                  Format("runs/{}", ++started_), suite.redact};
  run.order.haste = haste_;
  run.order.replaced_files = options_.replaced_files;
  for (const SeenAnomaly& wanted : options_.wanted) {
    if (ends_early_) run.order.ends_at.push_back(wanted.name);
  }
  ChildRun again = run;
  again.directory += "-alone";
  const auto first = std::make_shared<std::optional<RunAttempt>>();
  const auto alone = std::make_shared<std::optional<RunAttempt>>();
  const auto repeat = [this, again, alone](const std::atomic<bool>& stop) {
    if (!stalls_alone_) *alone = RunChild(again, directory_, stop);
  };
  const auto after_repetition = [this, &scenario, first, alone, done](bool) {
    const bool failed = *alone && !(*alone)->anomalies.empty();
    const bool recovered = *alone && !failed && (*alone)->error.empty();
    stalls_alone_ |= failed;
    const RunAttempt& attempt = failed ? **alone : **first;
    done(Collect(scenario, attempt, recovered ? TrialEnd::kUndecided : EndOf(attempt)));
  };
  const auto after_first = [=, this, &scenario](bool crowded) {
    if (!*first) return done({});
    if (crowded && MayHaveStarved(**first)) return pool->Start({repeat, after_repetition, true});
    done(Collect(scenario, **first, EndOf(**first)));
  };
  pool->Start({[this, run, first](const auto& stop) { *first = RunChild(run, directory_, stop); },
               after_first});
}

bool ChildTrials::MayHaveStarved(const RunAttempt& attempt) const {
  const auto stalls = [](const SeenAnomaly& seen) { return IsStandstill(seen.name); };
  return options_.repeats_alone && !stalls_alone_ && !attempt.anomalies.empty() &&
         std::ranges::all_of(attempt.anomalies, stalls) &&
         (options_.wanted.empty() || EndOf(attempt) == TrialEnd::kOther);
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
  return attempt.judgement.verdict == Verdict::kValid ? TrialEnd::kValid : TrialEnd::kUndecided;
}

TrialResult ChildTrials::Collect(const Scenario& scenario, const RunAttempt& attempt,
                                 TrialEnd end) {
  constexpr size_t kHopeless = 3;
  const std::filesystem::path run = directory_.path() / attempt.directory;
  const int64_t time = TimeToAnomaly(run, attempt, options_.wanted).value_or(scenario.time);
  ++runs_;
  if (haste_ > 0) Hurry(run);
  if (end == TrialEnd::kError && ++errors_ == runs_ && errors_ >= kHopeless) {
    throw std::runtime_error(
        Format("no run came to its end: {}\n  see {}", attempt.reason, run.string()));
  }
  if (options_.on_result) options_.on_result(end, attempt);
  for (const SeenAnomaly& seen : attempt.anomalies) {
    if (!options_.wanted.empty() && RepeatsFailure(options_.wanted[0], seen))
      names_.insert(seen.name);
  }
  std::string needless = attempt.directory;
  if (end == TrialEnd::kFailed) needless.swap(examples_[ScenarioKey(scenario)]);
  if (end == TrialEnd::kOther) needless.swap(others_[attempt.anomalies[0].name]);
  if (end == TrialEnd::kError) needless.swap(others_[Format("{} error", attempt.error)]);
  const bool shown = options_.keep_all || ScenarioKey(scenario) == published_;
  if (end != TrialEnd::kFailed || !shown) RemoveServerData(run);
  if (!options_.keep_all && !needless.empty()) RemoveRuns(directory_.path() / needless);
  return {end, static_cast<double>(time) / 1e9};
}

void ChildTrials::KeepOnly(const std::optional<Scenario>& scenario) {
  const std::filesystem::path& output = directory_.path();
  if (scenario) MoveRuns(output / examples_.at(ScenarioKey(*scenario)), output / "run");
  std::error_code ignored;
  for (const auto& [key, run] : examples_) RemoveRuns(output / run);
  std::filesystem::remove(output / "runs", ignored);  // if it is empty
}

}  // namespace cleave
