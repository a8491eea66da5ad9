// See wait_clock.h.
#include "nemesis/sequences/wait_clock.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/history/faster_time.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/history/work_marks.h"
#include "harness/run/clients/answers.h"

namespace cleave {

void WaitClock::Take(const Event& event) {
  if (event.process == kNemesis) return TakeFault(event);
  if (event.type != EventType::kOk || event.f == kStillHolds || event.f == "enqueue") return;
  const bool job = event.f == "dequeue" && book_.has_effects();
  if (!job && IsRead(event.f, event.value)) return;
  (job ? last_job_ : last_other_work_) = event.time;
  if (job || fault_) SetRate(1, event.time);
}

void WaitClock::TakeFault(const Event& event) {
  const std::optional<FaultOperation> operation = FaultOperation::Parse(event.f);
  if (!operation) return;
  fault_.reset();
  Rest(event.time);
  if (event.type == EventType::kInvoke) return;
  if (!operation->starts) first_job_of_calm_ = book_.next_job();
  constexpr uint64_t kMostMs = 7 * 24 * 3'600'000;
  const auto ms = static_cast<int64_t>(std::min(CountAt(event.value, kHurryOfFault), kMostMs));
  if (ms == 0 || !operation->starts || !can_hurry()) return;
  fault_ = {event.time, ms * kMillisecond, {}, first_job_of_calm_};
  const auto nodes = ListAt(event.value, "nodes").get<std::vector<std::string>>();
  if (operation->fault == "pause") fault_->paused = nodes;
  // A crash in faster time proves nothing, so usual drivers must give up at the normal rate.
  constexpr int64_t kRetriesOfDrivers = 11 * kSecond;
  const bool is_outage = operation->fault == "kill" &&
                         std::ranges::none_of(nodes, std::bind_front(&WorkBook::IsWorker, &book_));
  if (is_outage) fault_->began += kRetriesOfDrivers;
}

/// A job that waits may be in the hands of a paused worker.
bool WaitClock::IsTakenOver(const HurriedFault& fault) const {
  if (fault.paused.empty() || lease_ > 0) return false;
  const auto is_paused = [&](const std::string& node) {
    return std::ranges::contains(fault.paused, node);
  };
  const std::vector<std::string> workers = book_.Workers();
  if (std::ranges::none_of(workers, is_paused) || std::ranges::all_of(workers, is_paused)) {
    return true;
  }
  const bool has_job = book_.waiting().lower_bound(fault.first_job) != book_.waiting().end();
  return !has_job && std::ranges::none_of(fault.paused, [this](const std::string& node) {
    return book_.IsOnlyHolder(node);
  });
}

void WaitClock::Tick(int64_t now) {
  constexpr int64_t kLongestGap = 500 * kMillisecond, kTimeToCalmDown = 10 * kSecond;
  if (time_ != nullptr && (leads_.empty() || leads_.rbegin()->second != time_->Lead())) {
    leads_[now] = time_->Lead();
  }
  if (!fault_ || fault_->done >= 0 || now < fault_->began) {
    if (now - asked_ > kLongestGap) Rest(now);
    return;
  }
  // If the work goes on, a lease that nobody has named is not awaited in real time.
  const bool in_vain = lease_ == 0 && rate_ == 1 && now - fault_->began > kTimeToCalmDown;
  if (in_vain || IsTakenOver(*fault_) || NodesTimeSince(fault_->began, now) >= fault_->length) {
    fault_->done = now;
    return Rest(now);
  }
  holds_clients_ = last_job_ > fault_->began;  // Only then do other workers go on.
  Hurry(std::max({fault_->began, last_job_, last_other_work_}), now);
}

std::optional<bool> WaitClock::HasFaultLastedEnough(int64_t now) const {
  constexpr int64_t kTimeToNotice = 3 * kSecond / 2;
  if (!fault_) return std::nullopt;
  return fault_->done >= 0 && now - fault_->done >= kTimeToNotice;
}

WaitClock::Ending WaitClock::Await(const Wait& wait, int64_t now) {
  constexpr int64_t kLongestRealWait = 120 * kSecond;
  asked_ = now;
  const bool bounded = lease_ > 0 || (has_limit_ && !wait.of_jobs);
  const bool covered =
      NodesTimeSince(wait.since, now) >= std::max(kLongestUsualTimeout, 2 * lease_);
  const int64_t waited = now - wait.progress;
  const bool in_vain = !can_hurry() || refused_ || waited >= kLongestRealWait;
  // The first effect shows how long a worker needs to start, and to do a job.
  const int64_t calm = wait.workers_work ? kSecond : 3 * std::max(kSecond, book_.first_effect());
  if (!covered && (waited < wait.patience || !(bounded || in_vain))) {
    if (waited < calm || !can_hurry()) {
      Rest(now);
    } else {
      holds_clients_ = wait.holds_clients;
      Hurry(std::max(wait.progress + calm, last_job_), now);
    }
    return kNotYet;
  }
  Rest(now);
  const int64_t settled = std::max(hurried_, wait.progress) + std::min(2 * calm, wait.patience);
  if (now < settled) return kNotYet;
  return covered || bounded ? kOver : kUnproven;
}

void WaitClock::Hurry(int64_t quiet_since, int64_t now) {
  constexpr int64_t kMostDoublings = 10;
  ramp_ = std::max(ramp_ < 0 ? now : ramp_, quiet_since);
  const int64_t doublings = std::clamp<int64_t>((now - ramp_) / kSecond, 0, kMostDoublings);
  // A controller that was held up must not leap.
  SetRate(std::min(1 << doublings, 2 * rate_), now);
}

void WaitClock::SetRate(int rate, int64_t now) {
  if (time_ == nullptr) return;
  if (rate_ > 1) hurried_ = now;
  if (rate == rate_) return;
  // A program that is just starting or ending is out of reach only for a moment.
  const bool granted = time_->SetRate(rate);
  refused_ = !granted && now - ramp_ > 5 * kSecond;
  if (!granted) return;
  if (std::exchange(rate_, rate) == 1) ramp_ = now - kSecond;
  leads_[now] = time_->Lead();
}

void WaitClock::Rest(int64_t now) {
  SetRate(1, now);
  ramp_ = -1;
  holds_clients_ = false;
}

/// A later lead stands in for the one at `time`, so the result is never too long.
int64_t WaitClock::NodesTimeSince(int64_t time, int64_t now) const {
  const auto then = leads_.lower_bound(time);
  return now - time + (then == leads_.end() ? 0 : time_->Lead() - then->second);
}

std::string WaitClock::WhyUnproven() const {
  const std::string obstacle = time_ == nullptr ? "" : time_->Obstacle();
  return Format(
      "the application may have a longer timeout, and Cleave could not let hours pass, because {}; "
      "name that timeout as \"lease\"",
      obstacle.empty() ? "other work went on" : obstacle);
}

}  // namespace cleave
