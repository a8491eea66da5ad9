// The part also shows in the history that leaders live, and notes which crashes have met work.
#include "harness/controller/parts/work_watch.h"

#include <algorithm>
#include <ranges>

#include "harness/base/json_at.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/history/work_marks.h"
#include "harness/plan/plan_stack.h"
#include "harness/run/sleep.h"
#include "harness/run/spawn.h"
#include "nemesis/choice.h"
#include "nemesis/registry.h"
#include "nemesis/sequences/sequences.h"
#include "nemesis/sequences/work_gate.h"
#include "workloads/built_in.h"

namespace cleave {
namespace {

bool HasJobsOrLocks(const LiveRun& run) {
  return RecordsEffects(run.plan) && run.setup.workload.checkers.front() == kJobsWorkload;
}

/// A store has its own rules of recovery, and Cleave cannot tell the writes of --run from errors.
std::vector<std::string> ServersOfApplication(const Plan& plan) {
  for (const StackRole& role : plan.target->stack) {
    const auto serves = [&role](const NodeRole& one) {
      return one.clients && one.name == role.name;
    };
    if (!role.store && plan.options.run.empty() && std::ranges::any_of(plan.target->roles, serves))
      return role.NodeNames();
  }
  return {};
}

class WorkWatch : public RunPart, public std::enable_shared_from_this<WorkWatch> {
 public:
  explicit WorkWatch(const LiveRun& run)
      : run_(run),
        book_(std::make_shared<WorkBook>(
            std::max(run.plan.options.recovery_time, 2 * run.plan.target->traits.lease),
            ServersOfApplication(run.plan), HasJobsOrLocks(run))),
        clock_(std::make_shared<WaitClock>(
            *book_, run.plan.target->traits.lease,
            run.plan.options.recovery_time != TestOptions().recovery_time)),
        gate_(run.plan.options.schedule.empty()
                  ? std::make_shared<WorkGate>(Rules(), 2 * run.plan.options.nemesis_interval)
                  : std::make_shared<WorkGate>(Rules(), &run.cues)) {}

  WorkGate& gate() { return *gate_; }

  WorkRules Rules() {
    const TargetInfo& target = *run_.plan.target;
    const auto kills = [](const std::string& word) { return RequestedFault(word).fault == "kill"; };
    return {.book = book_,
            .clock = clock_,
            .waits = run_.plan.options.recovery_time > 0,
            .goes_on = run_.plan.options.keep_going,
            .may_kill = !target.stack.empty() && !IsAvoided(target.avoid, "kill", "one") &&
                        std::ranges::any_of(run_.plan.options.nemesis, kills),
            .locks_expire = target.traits.lease > 0,
            .running = [this](const std::string& node) { return NodeNamed(node).Running(); },
            .stopped = [this](Json value) { Stopped(std::move(value)); },
            .unproven = [this](const auto& workers) { unproven_.insert_range(workers); }};
  }

  void ServerStarts(const Node& node, const Program&) override { book_->Ends(node.name()); }

  asio::awaitable<void> BeforeClients() override {
    clock_->Use(run_.nemesis.context().time);
    if (clock_->can_hurry()) {
      Spawn(co_await asio::this_coro::executor, "the clock of waits", Tick(shared_from_this()));
    }
    if (!book_->has_effects()) co_return;
    watches_ = true;
    Spawn(co_await asio::this_coro::executor, "the watch of leaders", Watch(shared_from_this()));
  }

  void Take(const Event& event, RunPhase) override {
    if (event.process == kNemesis) {
      nemesis_works_ = event.type == EventType::kInvoke;
      NoteCrash(event);
    }
    book_->Take(event, event.process == kNemesis && run_.nemesis.Active().empty());
    epoch_ = std::min(epoch_, SteadyNanoseconds() - event.time);
    clock_->Take(event);
    gate_->Take(event);
  }

  asio::awaitable<void> AtRest(const LastPhase&, Rest, TestOutcome*) override {
    BeforeStop();
    co_return;
  }

  void BeforeStop() override {
    if (!std::exchange(watches_, false)) return;
    Json value = {{"met", Json::object()}};
    for (const StackRole& role : run_.plan.target->stack) {
      const std::vector<std::string> nodes = role.NodeNames();
      const auto is_worker = [this](const std::string& node) { return book_->IsWorker(node); };
      const bool has_work =
          role.store ? book_->next_job() > 0 : std::ranges::any_of(nodes, is_worker);
      if (has_work && crashes_.contains(role.name))
        value["met"][role.name] = crashes_.at(role.name);
    }
    const auto idle = book_->Owed(0).idle | std::views::join | std::ranges::to<std::set>();
    for (const std::string& node : unproven_) {
      if (idle.contains(node)) value["unproven"].push_back(node);
    }
    run_.setup.mark(kWorkMark, std::move(value));
  }

 private:
  Node& NodeNamed(const std::string& name) const { return FindNode(run_.setup.cluster, name); }

  /// The runner may be recording another event now.
  void Stopped(Json value) {
    if (std::exchange(stopped_, true)) return;
    asio::post(run_.io, [self = shared_from_this(), value = std::move(value)] {
      self->run_.setup.mark(kWorkStoppedMark, value);
    });
  }

  void NoteCrash(const Event& event) {
    const std::optional<FaultOperation> operation = FaultOperation::Parse(event.f);
    const FaultInfo* const row = operation ? FindFault(operation->fault) : nullptr;
    if (row == nullptr || !operation->starts || !row->Has(kEndsServers)) return;
    if (event.type == EventType::kInvoke) {
      had_jobs_ = book_->Queued() > 0 || book_->resting();  // Then it is meant for idle workers.
      const std::vector<std::string> workers = book_->Workers();
      worked_ = {std::from_range,
                 workers | std::views::filter(std::bind_front(&WorkBook::Works, book_))};
      return;
    }
    const Json& struck = ListAt(event.value, "nodes");
    for (const StackRole& role : run_.plan.target->stack) {
      std::vector<std::string> nodes = role.NodeNames();
      std::erase_if(nodes, [&](const std::string& node) {
        return std::count(struck.begin(), struck.end(), node) == 0;
      });
      if (nodes.empty()) continue;
      const auto works = [this](const std::string& node) { return worked_.contains(node); };
      auto& [met, all] = crashes_[role.name];
      met += role.store ? had_jobs_ : std::ranges::any_of(nodes, works);
      ++all;
    }
  }

  /// A leader prints nothing while it leads. The checker knows the time between these operations.
  static asio::awaitable<void> Watch(std::shared_ptr<WorkWatch> self) {
    constexpr std::chrono::milliseconds kBetweenSigns{250};
    std::set<int32_t> seen;
    for (;;) {
      co_await Sleep(kBetweenSigns);
      if (!self->watches_) co_return;
      const std::set<int32_t> before = std::exchange(seen, {});
      for (const WorkBook::Holder& holder : self->book_->Leaders()) {
        const Node& node = self->NodeNamed(holder.node);
        seen.insert(holder.process);
        if (before.contains(holder.process) && node.Running() && !node.Paused() &&
            !self->nemesis_works_) {
          self->RecordSignOfLife(holder);
        }
      }
    }
  }

  static int64_t SteadyNanoseconds() {
    return std::chrono::nanoseconds(std::chrono::steady_clock::now().time_since_epoch()).count();
  }

  static asio::awaitable<void> Tick(std::shared_ptr<WorkWatch> self) {
    for (;;) {
      co_await Sleep(std::chrono::milliseconds(20));
      if (self->epoch_ != INT64_MAX) self->clock_->Tick(SteadyNanoseconds() - self->epoch_);
    }
  }

  void RecordSignOfLife(const WorkBook::Holder& holder) const {
    Event event;
    event.process = holder.process;
    event.f = kStillHolds;
    event.key = holder.key;
    event.node = holder.node;
    run_.setup.record(event);
    event.type = EventType::kOk;
    run_.setup.record(std::move(event));
  }

  const LiveRun& run_;
  const std::shared_ptr<WorkBook> book_;
  const std::shared_ptr<WaitClock> clock_;
  const std::shared_ptr<WorkGate> gate_;
  int64_t epoch_ = INT64_MAX;  // time 0 of the history, on the steady clock
  std::map<std::string, std::pair<int, int>> crashes_;  // by role: those that met work, and all
  std::set<std::string> unproven_, worked_;
  bool watches_ = false, nemesis_works_ = false, had_jobs_ = false, stopped_ = false;
};

/// nullptr if the run tests no application.
WorkWatch* WatchOfWork(const LiveRun& run) {
  if (run.plan.target->stack.empty() && !HasJobsOrLocks(run)) return nullptr;
  for (const auto& part : run.setup.parts) {
    if (auto* const watch = dynamic_cast<WorkWatch*>(part.get())) return watch;
  }
  const auto watch = std::make_shared<WorkWatch>(run);
  run.setup.parts.push_back(watch);
  return watch.get();
}

}  // namespace

WorkRules RulesOfWork(const LiveRun& run) {
  WorkWatch* const watch = WatchOfWork(run);
  return watch == nullptr ? WorkRules() : watch->Rules();
}

GeneratorPtr AfterWork(const LiveRun& run, GeneratorPtr faults) {
  WorkWatch* const watch = WatchOfWork(run);
  const TestOptions& options = run.plan.options;
  if (watch == nullptr || options.recovery_time == 0 || options.failovers > 0) return faults;
  return watch->gate().Before(std::move(faults));
}

}  // namespace cleave
