// See explore_queue.h.
#include "harness/commands/suite/explore_queue.h"

#include <algorithm>

#include "harness/base/duration.h"
#include "harness/base/format.h"
#include "harness/commands/suite/classify.h"
#include "harness/commands/suite/results/findings.h"
#include "harness/commands/suite/results/standstill.h"
#include "reports/html.h"

namespace cleave {
namespace {

constexpr int kMostErrorsInARow = 3, kMostWithData = 10;
constexpr size_t kShrinkAttempts = 2;
/// Seconds. A finding gets half of what is left for shrinking, unless that is too little to help.
constexpr double kShortestShrink = 30, kUsefulShrink = 180, kLongestShrink = 600, kShrinkEnds = 5;
/// Shrinking also needs time for some runs like the failed one.
constexpr double kUsefulRunsOfShrink = 6;

std::vector<NightRun> ExploredRunsOf(const Night* night, const NightTest& test) {
  std::vector<NightRun> runs;
  const auto same = [&test](const NightTest& other) {
    return other.name == test.name && other.arguments == test.arguments;
  };
  if (night == nullptr || std::ranges::none_of(night->tests, same)) return runs;
  for (const NightRun& run : night->runs) {
    if (run.test == test.name) runs.push_back(run);
  }
  return runs;
}

/// One small schedule is enough for all anomalies of a finding. But a run that has skipped the last
/// request of a script shows another bug than that script.
bool NeedsShrinking(const SearchFinding& finding, const NightRun& failed) {
  const std::vector<std::string>& words = failed.explored.words;
  const auto option = std::ranges::find(words, "--skip-requests");
  const std::string skipped = words.end() - option < 2 ? "" : Format(",{},", option[1]);
  size_t attempts = 0;
  for (const NightRun* run : finding.runs) {
    const Json& used = ListAt(run->explored.shrunk, "to-skip");
    const bool other = std::any_of(used.begin(), used.end(), [&skipped](const Json& name) {
      return name.is_string() && skipped.contains(Format(",{},", name.get<std::string>()));
    });
    if (finding.ShrunkIn(*run) && !other)
      attempts += run->explored.shrunk.contains("command") ? kShrinkAttempts : 1;
  }
  return attempts < kShrinkAttempts;
}

}  // namespace

std::vector<std::string> AtNormalRate(std::vector<std::string> words) {
  const auto option = std::ranges::find(words, kTimeRateOption);
  if (words.end() - option < 2) return words;
  const int rate = std::stoi(option[1]);
  words.erase(option, option + 2);
  for (const char* name : {"--time-limit", "--recovery-time", "--nemesis-interval"}) {
    const auto time = std::ranges::find(words, name);
    if (words.end() - time >= 2) time[1] = FormatDuration(rate * ParseDuration(time[1]));
  }
  return words;
}

ExploreQueue::ExploreQueue(const Suite& suite, size_t test, double most, const Night* earlier,
                           Night* night)
    : test_(suite.tests[test]), index_(test), night_(*night) {
  NightTest& planned = night_.tests[test];
  planned.explore.earlier_runs =
      test_.search->Begin(ExploredRunsOf(earlier, planned), ExploredRunsOf(night, planned));
  seed_ = planned.seeds.at(0) + night_.shard - 1;
  for (size_t place = 0; place < night_.runs.size(); ++place) {
    const NightRun& run = night_.runs[place];
    if (run.test != planned.name) continue;
    seed_ = std::max(seed_, run.seed + night_.shards);
    spent_ = std::max(spent_, run.explored.spent);
    FollowUp(place);
  }
  seconds_ = std::min(most, test_.explore - spent_);
  const std::string& given = test_.search_options.shrink_budget;
  shrink_budget_ =
      given.empty() ? (spent_ + seconds_) / 3 : static_cast<double>(ParseDuration(given)) / 1e9;
  planned.explore.shrinks = !test_.first_only && (given.empty() || shrink_budget_ > 0);
}

bool ExploreQueue::Useless() const { return found_ || errors_ >= kMostErrorsInARow; }

bool ExploreQueue::RepeatIsUrgent() const {
  const auto waits = [this](size_t place) {
    return NeedsRepeatAlone(night_.runs[place]) && !WasHurried(night_.runs[place]);
  };
  return (test_.first_only || !has_repeated_) && std::ranges::any_of(failures_, waits);
}

double ExploreQueue::SecondsLeft() const { return Useless() ? 0 : seconds_ - age_.seconds(); }

std::optional<QueuedRun> ExploreQueue::Shrinking(size_t place) const {
  const NightRun& run = night_.runs[place];
  std::vector<const NightRun*> runs;
  double left = shrink_budget_;
  for (const NightRun& other : night_.runs) {
    if (other.test != run.test) continue;
    runs.push_back(&other);
    const Json& seconds = At(other.explored.shrunk, "seconds");
    if (seconds.is_number()) left -= seconds.get<double>();
  }
  left = std::min(left, SecondsLeft()) - kShrinkEnds;
  if (left < kShortestShrink) return std::nullopt;
  for (const SearchFinding& finding : FindingsOfSearch(runs)) {
    if (!std::ranges::contains(finding.runs, &run) || !NeedsShrinking(finding, run)) continue;
    QueuedRun queued{index_, run.seed, place};
    const double useful = std::max(kUsefulShrink, kUsefulRunsOfShrink * run.first.seconds);
    queued.shrink = std::min({left, std::max(left / 2, useful), kLongestShrink});
    queued.anomaly = finding.In(run).anomaly->kind;
    queued.number = finding.In(run).anomaly->number;
    return queued;
  }
  return std::nullopt;
}

std::optional<QueuedRun> ExploreQueue::Next(bool idle) {
  const bool shrinks = !test_.search->Surveys() || SecondsLeft() < seconds_ / 2;
  for (auto place = failures_.begin(); place != failures_.end();) {
    const NightRun& run = night_.runs[*place];
    if (!shrinks && !NeedsRepeatAlone(run)) {
      ++place;
      continue;
    }
    if (NeedsRepeatAlone(run) && WasHurried(run)) {
      // At the normal rate the store mostly waits, and may need many times as long.
      QueuedRun slower{index_, run.seed, *place};
      slower.slows_down = true;
      slower.search_seconds = SecondsLeft() / 2;
      place = failures_.erase(place);
      if (slower.search_seconds >= run.first.seconds) return slower;
      continue;
    }
    std::optional<QueuedRun> next = Shrinking(*place);
    if (NeedsRepeatAlone(run)) next = QueuedRun{index_, run.seed, *place};
    if (next && !idle) return std::nullopt;
    place = failures_.erase(place);
    if (next) return next;
  }
  // The faults must get at least half as long as the start.
  if (SecondsLeft() < 1.5 * start_) return std::nullopt;
  std::optional<ExploredRun> chosen = test_.search->Next(seed_, SecondsLeft());
  if (!chosen) return std::nullopt;
  QueuedRun next{index_, seed_, std::nullopt, std::move(*chosen)};
  next.seen_enough = invalid_ >= kMostWithData;
  next.search_seconds = std::max(0.0, SecondsLeft());
  seed_ += night_.shards;
  return next;
}

void ExploreQueue::SawStart(double seconds, bool ended) {
  if (!has_started_) start_ = ended ? seconds : std::max(start_, seconds);
  if (ended) start_ = std::min(start_, seconds);
  has_started_ = has_started_ || ended;
}

void ExploreQueue::Finished(size_t place, bool repeated) {
  NightRun& run = night_.runs[place];
  run.explored.spent = spent_ + age_.seconds();
  has_repeated_ |= run.alone.has_value() && !WasHurried(run);
  if (!repeated) test_.search->Learn(&run);
  if (repeated) test_.search->LearnFromShrinking(run);
  errors_ = run.status == RunStatus::kError ? errors_ + 1 : 0;
  FollowUp(place);
  night_.tests[index_].explore.ended_early = !Useless() ? ""
                                             : !found_  ? "its environment kept failing"
                                             : test_.first_only
                                                 ? "--first asks for one finding"
                                                 : "it had found the expected anomaly";
}

void ExploreQueue::FollowUp(size_t place) {
  const NightRun& run = night_.runs[place];
  invalid_ += run.first.judgement.verdict == Verdict::kInvalid;
  // A canary has done its work when it shows its anomaly.
  const Expectation& expectation = test_.expectation;
  found_ |=
      run.status == RunStatus::kPassed && !expectation.expect.empty() && expectation.at_least == 0;
  if (run.status != RunStatus::kFailed && !NeedsRepeatAlone(run)) return;
  found_ |= test_.first_only && !NeedsRepeatAlone(run);
  if (run.explored.shrunk.is_null()) failures_.push_back(place);
}

}  // namespace cleave
