// See work_steps.h.
#include "nemesis/sequences/work_steps.h"

#include <algorithm>
#include <ranges>

#include "harness/history/faster_time.h"
#include "harness/run/target.h"
#include "nemesis/choice.h"

namespace cleave {
namespace {

ScheduledFault StartOnNodes(const std::string& fault, const std::vector<std::string>& nodes) {
  ScheduledFault step = StartStep(fault);
  step.value["nodes"] = nodes;
  return step;
}

}  // namespace

bool WorkSteps::MayHaveWorker(const StackRole& role) const {
  if (rules_.book == nullptr || !rules_.book->has_effects()) return false;
  if (rules_.book->first_effect() < 0) return true;
  return std::ranges::any_of(role.NodeNames(), std::bind_front(&WorkSteps::IsWorker, this));
}

ScheduledFault WorkSteps::WaitFor(Moment moment) const {
  constexpr double kBeats[] = {2, 10, 1, 10, 10};
  return WaitStep(Cue::kMoment, kBeats[moment]);
}

void WorkSteps::AddWaits(const RoleTurn& turn, FaultSteps* steps) {
  const bool on_instance = turn.role != nullptr && !turn.role->store;
  on_store_ = turn.other != nullptr || (turn.role != nullptr && turn.role->store);
  bool has_struck = false;
  for (ScheduledFault& step : std::exchange(*steps, {})) {
    const bool strikes = !step.started().empty();
    const Json queue = step.value.contains("queue") ? TakeMember("queue", &step.value) : Json();
    std::optional<Moment> moment;
    if (!queue.is_null()) moment = queue == "full" ? kFullQueue : kEmptyQueue;
    if (strikes && !has_struck && on_instance && step.names == "old") moment = kAmidWrite;
    if (rules_.book != nullptr && step.recast) steps->push_back(WaitStep(Cue::kWork));
    if (moment == kAmidWrite && MayHaveWorker(*turn.role))
      steps->push_back(WaitFor(moments_.emplace_back(kAmidJob)));
    if (rules_.book != nullptr && moment) steps->push_back(WaitFor(moments_.emplace_back(*moment)));
    has_struck = !step.recast && (has_struck || strikes);
    steps->push_back(std::move(step));
  }
}

bool WorkSteps::HasCome(Moment moment, const std::string& old, int64_t now) {
  constexpr double kSharesOfWork[] = {0.5, 0.2, 0.7};
  constexpr size_t kFull = 8;  // more than the workers usually have in their hands
  constexpr int64_t kToFallAsleep = kSecond / 2;
  WorkBook& book = *rules_.book;
  const double share = kSharesOfWork[strikes_ % std::size(kSharesOfWork)];
  // A write and a job seldom come at once, so the strikes at a node with both aim at them in turn.
  if (moment == (strikes_ % 2 == 0 ? kAmidWrite : kAmidJob) && book.HasWritesAndJobs(old))
    return true;
  if (moment == kAmidWrite) return book.IsAmidWrite(old, share, now);
  if (moment == kAmidJob) return book.IsAmidJob(old, share, now);
  if (book.next_job() == 0) return true;
  if (moment != kEmptyQueue) return book.Queued() >= kFull;
  book.RestUntilFault();
  if (book.Queued() > 0 || empty_since_ < 0) empty_since_ = now;
  return now - empty_since_ >= kToFallAsleep;
}

void WorkSteps::HurryLeases(int64_t lease, FaultSteps* steps) const {
  constexpr int64_t kShortLease = 3 * kSecond;
  if (!rules_.clock || !rules_.clock->can_hurry() || (lease > 0 && lease <= kShortLease)) return;
  for (const auto& [step, next] : *steps | std::views::pairwise) {
    if (step.started().empty() || !next.after || next.after->paced != Cue::kLease) continue;
    // Only after a pause can Cleave see that an unknown lease has ended.
    if (lease == 0 && step.started() != "pause") continue;
    step.value[kHurryOfFault] =
        (lease > 0 ? lease + lease / 5 : kLongestUsualTimeout) / kMillisecond;
  }
}

bool WorkSteps::Happened(Cue::Paced wait, const std::string& old, int64_t now) {
  if (wait == Cue::kMoment) return HasCome(moments_.front(), old, now);
  // A fault may be in the background.
  if (!wait_ && (!rules_.book->calm() || !rules_.waits || has_stopped_)) {
    advice_ = WorkWait::kGoOn;
    return true;
  }
  // A job that a store's fault has stranded must run before a worker's restart can bring it back.
  // And a job that is missing before that fault must not be put down to the store.
  if (!wait_)
    wait_.emplace(rules_, on_store_ || was_on_store_ ? WorkWait::kOldJobs : WorkWait::kWorkers);
  advice_ = wait_->Look(now);
  return advice_ != WorkWait::kWait;
}

void WorkSteps::Waited(const Cue& cue, bool happened, FaultSteps* rest) {
  if (cue.paced == Cue::kMoment) {
    const Moment moment = moments_.front();
    moments_.pop_front();
    strikes_ += moment == kAmidWrite;
    empty_since_ = -1;
    // Quick workers keep their queue empty, so they are paused until the store has failed.
    const std::vector<std::string> workers = rules_.book->Workers();
    if (happened || moment != kFullQueue || !may_pause_ || workers.empty()) return;
    rest->insert(rest->begin() + 1, StopStep("pause"));
    rest->insert(rest->begin(), {StartOnNodes("pause", workers),
                                 WaitFor(moments_.emplace_front(kFullQueueInPause))});
  } else if (advice_ == WorkWait::kTakeAway) {
    rest->insert(rest->begin(), {StartOnNodes("kill", wait_->away()), WaitStep(Cue::kWork)});
  } else if (advice_ == WorkWait::kBringBack) {
    rest->insert(rest->begin(), {StopStep("kill"), WaitStep(Cue::kWork)});
  } else {
    has_stopped_ = has_stopped_ || advice_ == WorkWait::kStopped;
    was_on_store_ = on_store_;
    if (stopped()) rest->clear();
    wait_.reset();
  }
}

}  // namespace cleave
