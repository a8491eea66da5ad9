// See explore_queue.h.
#include "harness/suite/explore_queue.h"

#include <algorithm>

#include "harness/suite/classify.h"

namespace cleave {
namespace {

constexpr int kMostErrorsInARow = 3, kMostWithData = 10;
constexpr size_t kShrinkAttempts = 2;
/// Seconds. Shrinking gets half of the time that is left, unless that is too little to be of use.
constexpr double kShortestShrink = 45, kUsefulShrink = 180, kLongestShrink = 600, kShrinkEnds = 5;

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

}  // namespace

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
}

double ExploreQueue::SecondsLeft() const {
  return found_ || errors_ >= kMostErrorsInARow ? 0 : seconds_ - age_.seconds();
}

std::optional<QueuedRun> ExploreQueue::Shrinking(size_t place) const {
  const NightRun& run = night_.runs[place];
  const double left = SecondsLeft() - kShrinkEnds;
  if (left < kShortestShrink || shrunk_.count(run.causes.at(0)) >= kShrinkAttempts)
    return std::nullopt;
  QueuedRun queued{index_, run.seed, place};
  queued.shrink = std::min(left, std::clamp(left / 2, kUsefulShrink, kLongestShrink));
  return queued;
}

std::optional<QueuedRun> ExploreQueue::Next(bool idle) {
  while (!failures_.empty()) {
    const size_t place = failures_.front();
    const NightRun& run = night_.runs[place];
    std::optional<QueuedRun> next = Shrinking(place);
    if (NeedsRepeatAlone(run)) next = QueuedRun{index_, run.seed, place};
    if (next && !idle) return std::nullopt;
    failures_.pop_front();
    if (next) return next;
  }
  std::optional<ExploredRun> chosen = test_.search->Next(seed_, SecondsLeft());
  if (!chosen) return std::nullopt;
  QueuedRun next{index_, seed_, std::nullopt, std::move(*chosen)};
  next.seen_enough = invalid_ >= kMostWithData;
  seed_ += night_.shards;
  return next;
}

void ExploreQueue::Finished(size_t place, bool repeated) {
  NightRun& run = night_.runs[place];
  run.explored.spent = spent_ + age_.seconds();
  if (!repeated) test_.search->Learn(&run);
  errors_ = run.status == RunStatus::kError ? errors_ + 1 : 0;
  FollowUp(place);
}

void ExploreQueue::FollowUp(size_t place) {
  const NightRun& run = night_.runs[place];
  invalid_ += run.first.verdict == "invalid";
  // A canary has done its work when it shows its anomaly.
  const Expectation& expectation = test_.expectation;
  found_ |=
      run.status == RunStatus::kPassed && !expectation.expect.empty() && expectation.at_least == 0;
  if (run.status != RunStatus::kFailed) return;
  found_ |= test_.first_only && !NeedsRepeatAlone(run);
  if (run.explored.shrunk.is_null()) return failures_.push_back(place);
  // One defect shows as many anomalies, and one small schedule is enough for all of them.
  const size_t used = run.explored.shrunk.contains("command") ? kShrinkAttempts : 1;
  for (size_t i = 0; i < used; ++i) shrunk_.insert(run.causes.begin(), run.causes.end());
}

}  // namespace cleave
