// Keeps the clients of the workload jobs at the pace of the workers, and waits for the workers at
// the end. That wait is the operation `drain`, so that the checker knows whether it took place.
#include <algorithm>
#include <set>

#include "checkers/promise.h"
#include "harness/controller/parts/parts.h"
#include "harness/controller/phases/final/last_phase.h"
#include "harness/history/verdict_words.h"
#include "harness/plan/plan_stack.h"
#include "harness/run/generators/generator_parts.h"
#include "harness/run/sleep.h"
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
  Workers(const TestSetup& setup, int64_t lease) : setup_(setup), lease_(lease) {}

  void Take(const Event& event, RunPhase) override {
    if (event.process == kNemesis || !event.value.is_number_integer()) return;
    const auto job = event.value.get<int64_t>();
    if (event.f == "enqueue") next_job_ = std::max(next_job_, job + 1);
    if (event.type != EventType::kOk) return;
    if (event.f == "enqueue" && !done_.contains(job)) waiting_.insert(job);
    if (event.f != kRunOfJob) return;
    done_.insert(job);
    waiting_.erase(job);
  }

  /// A few jobs always wait, so that a fault meets a busy worker. A job that later ones have
  /// overtaken may be lost, and must not hold the clients up for good.
  int64_t Pause() const {
    constexpr int64_t kWaitingJobs = 8, kPauseForEachMore = 10 * kMillisecond;
    const auto newer = done_.empty() ? waiting_.begin() : waiting_.upper_bound(*done_.rbegin());
    const int64_t more = std::distance(newer, waiting_.end()) - kWaitingJobs;
    return std::clamp<int64_t>(more * kPauseForEachMore, 0, kSecond / 2);
  }

  asio::awaitable<void> BeforeFinalReads(const LastPhase& last) override {
    constexpr int64_t kMostRounds = 5;
    if (last.recovery.limit == 0) co_return;
    // A new job shows that the workers work again, also if none is waiting.
    const auto enqueue = [first = next_job_](int64_t n, Random&) { return JobNumbered(first + n); };
    const GeneratorPtr one = gen::UntilOk(gen::Limit(kMostRounds, gen::Fn(0, enqueue)));
    co_await last.runner.Run(gen::Clients(one));

    Event drain;
    drain.process = setup_.new_process();
    drain.f = "drain";
    setup_.record(drain);
    const int64_t began = last.runner.Now(), patience = std::max(last.recovery.limit, 2 * lease_);
    // A job whose commit was lost comes again only some time after the end of its lease.
    const int64_t repeats_within = lease_ > 0 ? 2 * lease_ : last.recovery.limit;
    const int64_t repeats_until =
        AllowsDuplicates({setup_.options.consistency}) ? 0 : began + repeats_within;
    int64_t progress = began;
    waits_ = true;
    for (size_t left = waiting_.size(); !*last.recovery.give_up;) {
      const int64_t now = last.runner.Now();
      if (std::exchange(left, waiting_.size()) > waiting_.size()) progress = now;
      const bool over = waiting_.empty() ? now >= repeats_until : now - progress >= patience;
      drain.type = over ? EventType::kOk : EventType::kInfo;
      if (over || now - began > kMostRounds * patience) break;
      co_await RestartEnded(last.recovery, now);
      co_await Sleep(std::chrono::milliseconds(20));
    }
    waits_ = false;
    if (drain.type == EventType::kOk) drain.value = Json::array();
    if (drain.type != EventType::kInvoke) setup_.record(std::move(drain));
  }

  std::string WaitsFor() const override {
    return waits_ ? "the workers to run " + CountOf(waiting_.size(), "job") : "";
  }

 private:
  /// A worker may find only now that its connection is dead, and exit.
  asio::awaitable<void> RestartEnded(const RecoveryPhase& recovery, int64_t now) {
    if (now < restarted_ + kSecond) co_return;
    for (const auto& node : recovery.cluster.nodes()) {
      if (node->Running() || recovery.hopeless(*node)) continue;
      restarted_ = now;
      co_await recovery.target.Start(*node);
    }
  }

  const TestSetup& setup_;
  const int64_t lease_;
  std::set<int64_t> waiting_, done_;
  int64_t next_job_ = 0, restarted_ = 0;
  bool waits_ = false;
};

}  // namespace

void SetUpWorkers(const LiveRun& run) {
  const TargetTraits& traits = run.plan.target->traits;
  Workload& workload = run.setup.workload;
  const bool of_jobs = RecordsEffects(run.plan) && workload.checkers.front() == kJobsWorkload;
  if (!of_jobs || !traits.effects.contains(kRunOfJob)) return;
  const auto workers = std::make_shared<Workers>(run.setup, traits.lease);
  workload.generator =
      std::make_shared<WithPauses>([workers] { return workers->Pause(); }, workload.generator);
  run.setup.parts.push_back(workers);
}

}  // namespace cleave
