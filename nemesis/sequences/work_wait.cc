// See work_wait.h.
#include "nemesis/sequences/work_wait.h"

#include "harness/run/generator.h"

namespace cleave {
namespace {

/// The holders of one lock stand together.
bool HasRivals(const std::vector<WorkBook::Holder>& leaders) {
  return std::ranges::adjacent_find(leaders, {}, &WorkBook::Holder::key) != leaders.end();
}

}  // namespace

WorkBook::Debt WorkWait::Owed(int64_t now) {
  constexpr int64_t kTimeOfRestart = 3 * kSecond;
  WorkBook::Debt debt = rules_.book->Owed(now);
  if (scope_ != kOldJobs) debt.jobs = 0;
  if (scope_ == kAtEnd) debt.idle[WorkBook::kWrites].clear();
  for (std::vector<std::string>& idle : debt.idle) {
    std::erase_if(idle, [&](const std::string& node) {
      int64_t& last = last_running_.try_emplace(node, now).first->second;
      if (rules_.running(node)) last = now;
      return given_up_.contains(node) || able_.contains(node) || now - last > kTimeOfRestart;
    });
  }
  return debt;
}

WorkWait::Advice WorkWait::Look(int64_t now) {
  awaits_ = false;
  const Advice advice = Decide(now);
  if (!awaits_) rules_.clock->Rest(now);
  return advice;
}

WorkWait::Advice WorkWait::Decide(int64_t now) {
  WorkBook& book = *rules_.book;
  const WorkBook::Debt debt = Owed(now);
  if (!away_.empty()) return LookAtProbe(debt, now);
  book.Probe(false);
  // The history shows two leaders only once both have lived for a while.
  constexpr int64_t kToShowRivals = 3 * kSecond;
  if (now - book.calm_since() < kToShowRivals && HasRivals(book.Leaders())) return kWait;
  // A fault that comes before the first work would test nothing.
  if (book.has_effects() && book.first_effect() < 0) return WaitOrBlame(debt, now);
  for (const WorkBook::Work work : {WorkBook::kWrites, WorkBook::kJobs, WorkBook::kLocks}) {
    if (debt.idle[work].empty()) continue;
    if (std::exchange(work_, work) != work) {
      others_work_since_ = -1;
      able_.clear();
    }
    return LookAtIdle(debt, now);
  }
  return debt.jobs > 0 || !debt.locks.empty() ? WaitOrBlame(debt, now) : kGoOn;
}

bool WorkWait::OthersWork() const {
  return std::ranges::any_of(rules_.book->busy(work_), [this](const std::string& node) {
    return !std::ranges::contains(away_, node);
  });
}

WorkWait::Advice WorkWait::LookAtIdle(const WorkBook::Debt& debt, int64_t now) {
  constexpr size_t kMostProbes = 4;
  WorkBook& book = *rules_.book;
  // The restart after a probe could also bring back a job or a lock.
  const bool more_is_owed = work_ != WorkBook::kWrites && (debt.jobs > 0 || !debt.locks.empty());
  if (more_is_owed || !OthersWork()) return WaitOrBlame(debt, now);

  // The idle ones get as long again as the first has needed, and the time of a start.
  if (others_work_since_ < 0) others_work_since_ = now;
  const int64_t needed = std::min(others_work_since_ - book.calm_since(), 5 * kSecond);
  if (now - others_work_since_ < kSecond + needed + 2 * std::max<int64_t>(0, book.first_effect()))
    return kWait;
  const bool conclusive = rules_.locks_expire || !book.SharesLocks();
  if (!rules_.may_kill || !conclusive || ++probes_ > kMostProbes) {
    if (work_ != WorkBook::kWrites) rules_.unproven(debt.idle[work_]);
    given_up_.insert_range(debt.idle[work_]);
    return kWait;
  }
  able_.insert_range(book.busy(work_));
  away_.assign_range(able_);
  scope_ = scope_ == kOldJobs ? kWorkers : scope_;
  book.Probe(true);
  return kTakeAway;
}

WorkWait::Advice WorkWait::LookAtProbe(const WorkBook::Debt& debt, int64_t now) {
  if (!debt.idle[work_].empty() && !OthersWork()) return WaitOrBlame(debt, now);
  able_.insert_range(rules_.book->busy(work_));
  away_.clear();
  others_work_since_ = -1;
  return kBringBack;
}

WorkWait::Advice WorkWait::WaitOrBlame(const WorkBook::Debt& debt, int64_t now) {
  const WorkBook& book = *rules_.book;
  const bool has_begun = !book.has_effects() || book.first_effect() >= 0;
  // A worker that is starting gains nothing from faster time.
  if (!has_begun && now - book.last_progress() < book.patience()) return kWait;
  const bool none_idle = debt.idle[work_].empty(), others_work = OthersWork();
  const WaitClock::Wait wait = {
      .since = book.calm_since(),
      .progress = book.last_progress(),
      .patience = book.patience(),
      .of_jobs = debt.jobs > 0 && debt.locks.empty() && (none_idle || others_work),
      .workers_work = !book.busy(WorkBook::kJobs).empty() && none_idle,
      .holds_clients =
          debt.idle[WorkBook::kWrites].empty() && (none_idle || others_work || book.HasFreshJob())};
  const WaitClock::Ending ending = has_begun ? rules_.clock->Await(wait, now) : WaitClock::kOver;
  awaits_ = true;
  if (ending == WaitClock::kNotYet) return kWait;
  Json value = {{"waited-ms", (now - book.calm_since()) / kMillisecond},
                {"fault-ms", book.last_fault() / kMillisecond}};
  // Workers are idle by right if the store takes no job. That is the store's own failure.
  const bool had_work = work_ != WorkBook::kJobs || book.HasFreshJob();
  if (!debt.locks.empty() && away_.empty()) {
    value["locks"] = debt.locks;
  } else if (!debt.idle[work_].empty() && !OthersWork() && had_work) {
    value["workers"] = debt.idle[work_];
    if (!away_.empty()) value["away"] = away_;
    if (work_ == WorkBook::kJobs) value["jobs"] = book.waiting().size();
  }
  if (ending == WaitClock::kUnproven) value["doubt"] = rules_.clock->WhyUnproven();
  rules_.stopped(std::move(value));
  return kStopped;
}

}  // namespace cleave
