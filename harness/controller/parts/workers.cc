// Keeps the clients of the workload jobs at the pace of the workers, and waits for the workers at
// the end. That wait is the operation `drain`, so that the checker knows whether it took place.
#include <algorithm>

#include "checkers/promise.h"
#include "harness/controller/parts/work_watch.h"
#include "harness/controller/phases/final/last_phase.h"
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
  Workers(const TestSetup& setup, WorkRules rules, int64_t lease, bool has_jobs)
      : setup_(setup), rules_(std::move(rules)), lease_(lease), has_jobs_(has_jobs) {}

  /// A few jobs always wait, so that a fault meets a busy worker. A job that later ones have
  /// overtaken may be lost, and must not hold the clients up for good.
  int64_t Pause() const {
    constexpr int64_t kWaitingJobs = 8, kPauseForEachMore = 10 * kMillisecond;
    if (book_.resting()) return book_.patience();
    const int64_t more = static_cast<int64_t>(book_.Queued()) - kWaitingJobs;
    return std::clamp<int64_t>(more * kPauseForEachMore, 0, kSecond / 2);
  }

  void TakeMark(const Event& event) override {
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
      if (has_jobs_ && (!book_.HasFreshJob() || book_.Queued() < enough)) co_await SubmitJob(last);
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

  /// Whether each missing job has had its time, although later ones have run.
  bool AllAreOverdue(int64_t now) const {
    return std::ranges::all_of(book_.waiting(), [&](const auto& job) {
      return job.first < book_.newest_run() && now - job.second >= book_.patience();
    });
  }

  asio::awaitable<void> Drain(const LastPhase& last) {
    // A new job shows that the workers work again, also if none is waiting.
    co_await SubmitJob(last);
    Event drain;
    drain.process = setup_.new_process();
    drain.f = "drain";
    setup_.record(drain);
    const int64_t began = last.runner.Now();
    const int64_t patience = std::max(last.recovery.limit, book_.patience());
    // A job whose commit was lost comes again only some time after the end of its lease.
    const int64_t repeats_within = lease_ > 0 ? 2 * lease_ : last.recovery.limit;
    const int64_t repeats_until =
        AllowsDuplicates({setup_.options.consistency}) ? 0 : began + repeats_within;
    int64_t progress = began;
    const std::map<int64_t, int64_t>& waiting = book_.waiting();
    for (size_t left = waiting.size(); !*last.recovery.give_up;) {
      const int64_t now = last.runner.Now();
      if (std::exchange(left, waiting.size()) > waiting.size()) progress = now;
      const bool over =
          waiting.empty() ? now >= repeats_until : now - progress >= patience || AllAreOverdue(now);
      drain.type = over ? EventType::kOk : EventType::kInfo;
      if (over || now - began > kMostRounds * patience) break;
      waits_for_ = "the workers to run " + CountOf(waiting.size(), "job");
      co_await RestartEnded(last.recovery, now);
      co_await Sleep(kBetweenLooks);
    }
    waits_for_.clear();
    if (drain.type == EventType::kOk) drain.value = Json::array();
    if (drain.type != EventType::kInvoke) setup_.record(std::move(drain));
  }

  /// A worker may find only now that its connection is dead, and exit.
  asio::awaitable<void> RestartEnded(const RecoveryPhase& recovery, int64_t now,
                                     std::span<const std::string> except = {}) {
    if (now < restarted_ + kSecond) co_return;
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
  const int64_t lease_;
  const bool has_jobs_;
  std::string waits_for_;
  int64_t restarted_ = 0;
  bool has_waited_ = false, has_stopped_ = false;
};

}  // namespace

void SetUpWorkers(const LiveRun& run) {
  const TargetTraits& traits = run.plan.target->traits;
  WorkRules rules = RulesOfWork(run);
  if (rules.book == nullptr || !rules.book->has_effects()) return;
  const bool has_jobs = traits.effects.contains(kRunOfJob);
  const auto workers =
      std::make_shared<Workers>(run.setup, std::move(rules), traits.lease, has_jobs);
  GeneratorPtr& clients = run.setup.workload.generator;
  if (has_jobs)
    clients = std::make_shared<WithPauses>([workers] { return workers->Pause(); }, clients);
  run.setup.parts.push_back(workers);
}

}  // namespace cleave
