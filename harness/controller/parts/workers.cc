// Keeps the clients of the workload jobs at the pace of the workers, and waits for the workers at
// the end. That wait is the operation `drain`, so that the checker knows whether it took place.
#include <algorithm>
#include <ranges>

#include "checkers/promise.h"
#include "harness/base/format.h"
#include "harness/controller/parts/work_watch.h"
#include "harness/controller/phases/final/last_phase.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "harness/history/work_marks.h"
#include "harness/run/generators/generator_parts.h"
#include "harness/run/sleep.h"
#include "nemesis/choice.h"
#include "workloads/built_in.h"

namespace cleave {
namespace {

/// Leaves a pause between two operations, whose length may change meanwhile.
class WithPauses : public Generator {
 public:
  WithPauses(std::function<int64_t()> pause, GeneratorPtr g, int64_t last = 0)
      : pause_(std::move(pause)), g_(std::move(g)), last_(last) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    const int64_t due = last_ + pause_();
    if (due > context.time) return gen::Pending(self, std::min(due, context.time + kSecond / 50));
    Step step = g_->Next(context, g_);
    if (step.kind == Step::Kind::kDone) return step;
    const int64_t last = step.kind == Step::Kind::kOp ? step.time : last_;
    step.next = std::make_shared<WithPauses>(pause_, std::move(step.next), last);
    return step;
  }

 private:
  std::function<int64_t()> pause_;
  GeneratorPtr g_;
  int64_t last_;
};

class Workers : public RunPart {
 public:
  Workers(const TestSetup& setup, WorkRules rules, bool has_jobs)
      : setup_(setup), rules_(std::move(rules)), has_jobs_(has_jobs) {}

  /// A few jobs always wait, so that a fault meets a busy worker. A job that later ones have
  /// overtaken may be lost, and must not hold the clients up for good.
  int64_t Pause() const {
    constexpr int64_t kWaitingJobs = 8, kPauseForEachMore = 10 * kMillisecond;
    if (book_.resting()) return book_.patience();
    if (clock_.holds_clients()) return kLongestUsualTimeout;
    const int64_t more = static_cast<int64_t>(book_.Queued()) - kWaitingJobs;
    return std::clamp<int64_t>(more * kPauseForEachMore, 0, kSecond / 2);
  }

  /// Each wait for a job begins anew with the last fault.
  void Take(const Event& event, RunPhase) override {
    if (event.process == kNemesis) ended_in_hurry_ = false;
  }

  void TakeMark(const Event& event) override {
    if (event.f == kServerExitMark && clock_.hurried() >= 0) {
      ended_in_hurry_ = ended_in_hurry_ || event.time < clock_.hurried() + kSecond;
    }
    if (event.f != kWorkStoppedMark) return;
    has_waited_ = !rules_.goes_on;
    has_stopped_ = event.value.contains("workers") || event.value.contains("locks");
  }

  asio::awaitable<void> BeforeFinalReads(const LastPhase& last) override {
    if (last.recovery.limit == 0 || book_.first_effect() < 0) co_return;
    if (!has_waited_ && last.recovery.unhealed.empty()) co_await AwaitWork(last);
    // The jobs of a queue that has stopped are not lost.
    if (has_jobs_ && !has_stopped_) co_await Drain(last);
  }

  std::string WaitsFor() const override { return waits_for_; }
  std::vector<std::string> Warnings() const override { return warnings_; }

 private:
  asio::awaitable<void> SubmitJob(const LastPhase& last) {
    const auto enqueue = [first = book_.next_job()](int64_t n, Random&) {
      return JobNumbered(first + n);
    };
    const GeneratorPtr one = gen::UntilOk(gen::Limit(kMostRounds, gen::Fn(0, enqueue)));
    co_await last.runner.Run(gen::Clients(one));
  }

  asio::awaitable<void> AwaitWork(const LastPhase& last) {
    WorkWait wait(rules_, WorkWait::kAtEnd);
    std::vector<std::string> away;
    waits_for_ = "the workers to work again";
    while (!*last.recovery.give_up) {
      const WorkWait::Advice advice = wait.Look(last.runner.Now());
      if (advice == WorkWait::kGoOn || advice == WorkWait::kStopped) break;
      if (advice == WorkWait::kBringBack) away.clear();
      if (advice == WorkWait::kTakeAway) {
        away = wait.away();
        co_await TakeAway(last, away);
      }
      // Each worker must find a job, but the clients have ended.
      const size_t enough = 2 * book_.Workers().size();
      const bool lacks_jobs = !book_.HasFreshJob() || book_.Queued() < enough;
      if (has_jobs_ && lacks_jobs && !clock_.holds_clients()) co_await SubmitJob(last);
      co_await RestartEnded(last.recovery, last.runner.Now(), away);
      co_await Sleep(kBetweenLooks);
    }
    restarted_ = 0;
    co_await RestartEnded(last.recovery, last.runner.Now());
    co_await Sleep(kBetweenLooks);  // for the mark
    waits_for_.clear();
  }

  /// The history has no fault for this, so it must lose no job and repeat none.
  asio::awaitable<void> TakeAway(const LastPhase& last, std::vector<std::string> nodes) {
    const int64_t end = last.runner.Now() + book_.patience();
    while (book_.Queued() > 0 && last.runner.Now() < end && !*last.recovery.give_up)
      co_await Sleep(kBetweenLooks);
    co_await Sleep(std::chrono::milliseconds(500));
    for (const std::string& name : nodes) {
      co_await last.recovery.target.Stop(FindNode(last.recovery.cluster, name), kGrace);
      rules_.book->Ends(name);
    }
    rules_.book->BeginAnew(last.runner.Now());
  }

  /// Returns whether the wait was long enough to judge the jobs before `first_fresh`.
  asio::awaitable<bool> AwaitJobs(const LastPhase& last, int64_t first_fresh) {
    const int64_t began = last.runner.Now();
    const int64_t patience = std::max(last.recovery.limit, book_.patience());
    const bool only_once = !AllowsDuplicates({setup_.options.consistency});
    const std::map<int64_t, int64_t>& waiting = book_.waiting();
    int64_t progress = began;
    for (size_t left = waiting.size(); !*last.recovery.give_up;) {
      const int64_t now = last.runner.Now();
      if (std::exchange(left, waiting.size()) > waiting.size()) progress = now;
      // A job whose commit was lost comes again only after the end of its lease.
      const bool may_repeat = only_once && !book_.has_repetition();
      if (waiting.empty() && !may_repeat) co_return true;
      const bool overtaken = book_.Queued() == 0;
      WaitClock::Wait wait = {.since = may_repeat && waiting.empty() ? began : 0,
                              .patience = patience,
                              .of_jobs = true,
                              .workers_work = book_.newest_run() >= first_fresh};
      for (const int64_t since : waiting | std::views::values) {
        wait.since = std::max(wait.since, since);
      }
      // Jobs that later ones have overtaken may have had their time before the clients ended.
      wait.progress = overtaken && !waiting.empty() ? wait.since : progress;
      const WaitClock::Ending ending = clock_.Await(wait, now);
      if (ending != WaitClock::kNotYet) {
        if (ending == WaitClock::kUnproven) warnings_.push_back(clock_.WhyUnproven());
        co_return ending == WaitClock::kOver;
      }
      if (now - began > kMostRounds * std::max(patience, 60 * kSecond)) break;
      waits_for_ = waiting.empty()
                       ? "a job that may come again"
                       : Format("the workers to run {}", CountOf(waiting.size(), "job"));
      co_await RestartEnded(last.recovery, now);
      co_await Sleep(kBetweenLooks);
    }
    co_return false;
  }

  /// Faster time may have stopped the workers, and then no missing job proves anything.
  asio::awaitable<bool> WorkersStillWork(const LastPhase& last) {
    const int64_t began = last.runner.Now(), first = book_.next_job();
    const int64_t patience = std::max({last.recovery.limit, book_.patience(), 30 * kSecond});
    waits_for_ = "the workers to run a new job";
    for (int64_t submit_at = began; !*last.recovery.give_up;) {
      const int64_t now = last.runner.Now();
      const bool has_run = book_.newest_run() >= first;
      if (has_run && book_.Queued() == 0) co_return true;
      if (now - began > patience) break;
      if (!has_run && now >= submit_at) {
        submit_at = now + std::max(now - began, 5 * kSecond);
        co_await SubmitJob(last);
      }
      co_await RestartEnded(last.recovery, now);
      co_await Sleep(kBetweenLooks);
    }
    if (!*last.recovery.give_up) warnings_.emplace_back("no new job ran after the faster time");
    co_return false;
  }

  /// Workers that exited in faster time have missed a part of it. They now find the jobs that a
  /// store has handed out again, but a timer of their own would still be running.
  asio::awaitable<bool> HaveCaughtUp(const LastPhase& last) {
    const bool only_once = !AllowsDuplicates({setup_.options.consistency});
    const auto awaits = [&] {
      return !book_.waiting().empty() || (only_once && !book_.has_repetition());
    };
    const int64_t end = last.runner.Now() + 5 * kSecond;
    while (awaits() && last.runner.Now() < end) co_await Sleep(kBetweenLooks);
    if (!awaits() || rules_.locks_expire) co_return true;
    warnings_.emplace_back(
        "a server exited in faster time, so a job may still come; name its timeout as \"lease\"");
    co_return false;
  }

  asio::awaitable<void> Drain(const LastPhase& last) {
    // A new job shows that the workers work again, also if none is waiting.
    const int64_t first_fresh = book_.next_job(), began = last.runner.Now();
    co_await SubmitJob(last);
    Event drain;
    drain.process = setup_.new_process();
    drain.f = "drain";
    setup_.record(drain);
    bool over = co_await AwaitJobs(last, first_fresh);
    clock_.Rest(last.runner.Now());
    if (over && clock_.hurried() >= began) over = co_await WorkersStillWork(last);
    if (over && ended_in_hurry_) over = co_await HaveCaughtUp(last);
    waits_for_.clear();
    drain.type = over ? EventType::kOk : EventType::kInfo;
    if (over) drain.value = Json::array();
    setup_.record(std::move(drain));
  }

  /// A worker may find only now that its connection is dead, and exit.
  asio::awaitable<void> RestartEnded(const RecoveryPhase& recovery, int64_t now,
                                     std::span<const std::string> except = {}) {
    // In faster time it would only exit again.
    if (now < restarted_ + kSecond || clock_.holds_clients()) co_return;
    for (const auto& node : recovery.cluster.nodes()) {
      if (node->Running() || recovery.hopeless(*node) ||
          std::ranges::contains(except, node->name()))
        continue;
      restarted_ = now;
      co_await recovery.target.Start(*node);
    }
  }

  static constexpr int64_t kMostRounds = 5;
  static constexpr std::chrono::milliseconds kBetweenLooks{20};

  const TestSetup& setup_;
  const WorkRules rules_;
  const WorkBook& book_ = *rules_.book;
  WaitClock& clock_ = *rules_.clock;
  const bool has_jobs_;
  std::string waits_for_;
  std::vector<std::string> warnings_;
  int64_t restarted_ = 0;
  bool has_waited_ = false, has_stopped_ = false, ended_in_hurry_ = false;
};

}  // namespace

void SetUpWorkers(const LiveRun& run) {
  const TargetTraits& traits = run.plan.target->traits;
  WorkRules rules = RulesOfWork(run);
  if (rules.book == nullptr || !rules.book->has_effects()) return;
  const bool has_jobs = traits.effects.contains(kRunOfJob);
  const auto workers = std::make_shared<Workers>(run.setup, std::move(rules), has_jobs);
  GeneratorPtr& clients = run.setup.workload.generator;
  if (has_jobs)
    clients = std::make_shared<WithPauses>([workers] { return workers->Pause(); }, clients);
  run.setup.parts.push_back(workers);
}

}  // namespace cleave
