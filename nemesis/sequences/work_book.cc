// A program may finish what it was doing, and stop only then. So a job or a write counts only if it
// began after the fault, and a lock only once it has been taken several times.
#include "nemesis/sequences/work_book.h"

#include <ranges>
#include <utility>

#include "harness/base/json_at.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/history/work_marks.h"
#include "harness/run/clients/answers.h"
#include "harness/run/generator.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

constexpr int kAcquiresOfRegularUse = 3, kAcquiresOfWorker = 2;

std::string NameOfLock(const Json& key) {
  return key.is_string() ? key.get<std::string>() : key.is_null() ? "" : DumpJson(key);
}

}  // namespace

WorkBook::WorkBook(int64_t patience, const std::vector<std::string>& servers, bool effects)
    : patience_(patience), has_effects_(effects) {
  for (const std::string& node : servers) servers_[node] = {};
}

void WorkBook::Take(const Event& event, bool calm) {
  if (began_ < 0) began_ = calm_since_ = event.time;
  if (event.process == kNemesis) {
    TakeFault(event);
    calm_ = calm && event.type != EventType::kInvoke;
    return;
  }
  if (!has_effects_ || event.f == "enqueue") TakeWrite(event);
  if (!has_effects_) return;
  if (event.f == "enqueue" && event.value.is_number_integer()) {
    const auto job = event.value.get<int64_t>();
    next_job_ = std::max(next_job_, job + 1);
    if (event.type == EventType::kInvoke) ++open_runs_[job];
    if (event.type == EventType::kOk && run_early_.erase(job) == 0) {
      if (job >= first_fresh_job_ && !HasFreshJob() && busy_[kJobs].empty())
        last_progress_ = event.time;
      waiting_[job] = event.time;
    }
  }
  if (event.type != EventType::kOk) return;
  if (event.f == kStillHolds && (calm_ || probing_)) busy_[kLocks].insert(event.node);
  if (event.f != "dequeue" && event.f != "acquire" && event.f != "release") return;
  if (first_effect_ < 0) first_effect_ = event.time - began_;
  workers_[event.node].works = true;
  if (event.f == "dequeue") return TakeJob(event);
  if (event.f == "acquire") return TakeAcquire(event);
  Lock& lock = locks_[NameOfLock(event.key)];
  if (const auto holder = lock.holders.extract(event.node))
    lock.changes_hands = lock.changes_hands || holder.mapped().undisturbed;
}

void WorkBook::TakeWrite(const Event& event) {
  if (event.type == EventType::kInvoke) {
    if (!servers_.contains(event.node) || IsRead(event.f, event.value)) return;
    open_writes_[event.process] = {event.node, event.time};
    Server& server = servers_.at(event.node);
    ++server.open;
    if (std::exchange(server.called, event.time) <= calm_since_ && server.owes)
      last_progress_ = event.time;
    return;
  }
  const auto write = open_writes_.extract(event.process);
  if (!write) return;
  const auto& [node, called] = write.mapped();
  Server& server = servers_.at(node);
  --server.open;
  server.asked = event.time;
  // A request with "retry" may have succeeded elsewhere.
  const bool served = event.type == EventType::kOk && (event.node.empty() || event.node == node);
  server.serves = server.serves || served;
  if (served) server.latency = event.time - called;
  if (!served || called < calm_since_ || !(calm_ || probing_)) return;
  server.owes = false;
  busy_[kWrites].insert(node);
}

void WorkBook::TakeJob(const Event& event) {
  if (!event.value.is_number_integer()) return;
  const auto job = event.value.get<int64_t>();
  const auto accepted = waiting_.extract(job);
  const bool waited = !accepted.empty();
  if (job >= next_job_) {  // It is from before the run, and may stand in front of the others.
    last_progress_ = event.time;
    return;
  }
  if (!waited) run_early_.insert(job);
  newest_run_ = std::max(newest_run_, job);
  has_repetition_ = --open_runs_[job] < 0 || has_repetition_;
  if (job < first_fresh_job_ && waited) last_progress_ = event.time;
  Worker& worker = workers_[event.node];
  if (worker.runs_jobs) worker.cycle = event.time - worker.last_job;
  worker.last_job = event.time;
  worker.runs_jobs = true;
  if (waited && (worker.latency == 0 || event.time - accepted.mapped() < worker.latency))
    worker.latency = event.time - accepted.mapped();
  if (!last_runner_.empty()) workers_.at(last_runner_).follower = event.node;
  last_runner_ = event.node;
  if (job < first_fresh_job_ || !(calm_ || probing_)) return;
  worker.owes_job = false;
  busy_[kJobs].insert(event.node);
}

void WorkBook::TakeAcquire(const Event& event) {
  const auto [named, is_new] = locks_.try_emplace(NameOfLock(event.key));
  // A worker that turns to a new name may be done with its old ones, as with a lock for each order.
  if (is_new) {
    std::erase_if(expected_locks_, [&](const std::string& name) {
      return locks_.at(name).of_life.contains(event.node);
    });
  }
  Lock& lock = named->second;
  lock.holders[event.node] = {event.node, event.key, static_cast<int32_t>(event.process), calm_};
  lock.recurs = ++lock.of_life[event.node] >= kAcquiresOfRegularUse || lock.recurs;
  if (calm_ && lock.last_acquire >= calm_since_)
    lock.gaps = {lock.gaps[1], event.time - lock.last_acquire};
  lock.last_acquire = event.time;
  if (!calm_ && !probing_) return;
  ++lock.acquires;
  if (++workers_[event.node].acquires >= kAcquiresOfWorker) busy_[kLocks].insert(event.node);
}

bool WorkBook::IsInUse(const Lock& lock, int64_t now) const {
  if (!lock.changes_hands) return !lock.holders.empty();
  const int64_t gap = std::ranges::max(lock.gaps);
  return lock.recurs && 10 * gap < patience_ && now - lock.last_acquire <= 3 * gap + kSecond / 2;
}

bool WorkBook::IsTakenAgain(const Lock& lock) {
  return lock.changes_hands ? lock.acquires >= kAcquiresOfRegularUse : !lock.holders.empty();
}

void WorkBook::TakeFault(const Event& event) {
  const std::optional<FaultOperation> operation = FaultOperation::Parse(event.f);
  if (!operation) return;
  for (auto& [name, lock] : locks_) {
    // A lock that is still owed from an earlier fault stays so.
    if (calm_ && !probing_ && IsInUse(lock, event.time)) {
      expected_locks_.insert(name);
    } else if (calm_ && !probing_ && IsTakenAgain(lock)) {
      expected_locks_.erase(name);
    }
    for (Holder& holder : lock.holders | std::views::values) holder.undisturbed = false;
    if (!probing_) lock.acquires = 0;
  }
  const FaultInfo* const row = FindFault(operation->fault);
  for (const Json& node : ListAt(event.value, "nodes")) {
    // Other processes of the node may outlive a kill by the kernel.
    const bool ends = row != nullptr && row->Has(kEndsServers) && row->name != "oom-kill";
    if (ends && operation->starts && event.type != EventType::kInvoke) Ends(node);
  }
  BeginAnew(event.time);
  if (event.type != EventType::kInvoke) resting_ = false;
  if (probing_) return;
  if (operation->starts) last_fault_ = event.time;
  for (Server& server : servers_ | std::views::values) server.owes = server.serves;
  for (Worker& worker : workers_ | std::views::values) {
    worker.owes_job = worker.runs_jobs;
    worker.acquires = 0;
  }
}

void WorkBook::BeginAnew(int64_t now) {
  calm_since_ = now;
  for (int64_t& since : waiting_ | std::views::values) since = now;
  first_fresh_job_ = next_job_;
  busy_ = {};
}

void WorkBook::Ends(const std::string& node) {
  if (!IsWorker(node)) return;
  workers_.at(node).works = false;
  for (Lock& lock : locks_ | std::views::values) {
    lock.holders.erase(node);
    if (lock.of_life.contains(node)) lock.of_life[node] = 0;
  }
}

WorkBook::Debt WorkBook::Owed(int64_t now) const {
  constexpr int64_t kTimeForNextWrite = 2 * kSecond;
  Debt debt;
  for (const auto& [node, server] : servers_) {
    const bool asked = server.open > 0 || server.asked >= calm_since_;
    if (server.owes && (asked || now - calm_since_ < kTimeForNextWrite))
      debt.idle[kWrites].push_back(node);
  }
  for (const auto& [node, worker] : workers_) {
    if (worker.owes_job) debt.idle[kJobs].push_back(node);
  }
  std::set<std::string> idle;
  for (const std::string& name : expected_locks_) {
    const Lock& lock = locks_.at(name);
    if (!IsTakenAgain(lock)) debt.locks.push_back(name);
    for (const std::string& node : lock.of_life | std::views::keys) {
      const Worker& worker = workers_.at(node);
      const int needed = lock.changes_hands ? kAcquiresOfWorker : !lock.holders.contains(node);
      if (!worker.runs_jobs && worker.acquires < needed) idle.insert(node);
    }
  }
  debt.idle[kLocks].assign_range(idle);
  debt.jobs = std::distance(waiting_.begin(), waiting_.lower_bound(first_fresh_job_));
  return debt;
}

bool WorkBook::SharesLocks() const {
  const auto is_shared = [this](const std::string& name) { return locks_.at(name).changes_hands; };
  return std::ranges::any_of(expected_locks_, is_shared);
}

bool WorkBook::IsOnlyHolder(const std::string& node) const {
  return std::ranges::any_of(locks_ | std::views::values, [&](const Lock& lock) {
    return lock.holders.contains(node) && lock.last_acquire <= last_fault_;
  });
}

std::vector<WorkBook::Holder> WorkBook::Leaders() const {
  std::vector<Holder> leaders;
  for (const Lock& lock : locks_ | std::views::values) {
    if (!lock.changes_hands) leaders.append_range(lock.holders | std::views::values);
  }
  return leaders;
}

bool WorkBook::HasWritesAndJobs(const std::string& node) const {
  return servers_.contains(node) && servers_.at(node).serves && IsWorker(node) &&
         workers_.at(node).runs_jobs;
}

bool WorkBook::IsAmidWrite(const std::string& node, double share, int64_t now) const {
  const auto server = servers_.find(node);
  if (server == servers_.end() || !server->second.serves) return true;
  const auto age = static_cast<int64_t>(share * static_cast<double>(server->second.latency));
  return std::ranges::any_of(open_writes_ | std::views::values, [&](const auto& write) {
    return write.first == node && now - write.second >= age;
  });
}

bool WorkBook::IsAmidJob(const std::string& node, double share, int64_t now) const {
  if (!IsWorker(node) || workers_.at(node).latency == 0) return true;
  const auto runners = std::ranges::count_if(workers_ | std::views::values, &Worker::runs_jobs);
  const auto queued = static_cast<int64_t>(Queued());
  const Worker& worker = workers_.at(node);
  const auto has_lasted = [&](int64_t since, int64_t usual) {
    return static_cast<double>(now - since) >= share * static_cast<double>(usual);
  };
  // Right after its line, a worker still reports that job, and has not taken the next one.
  if (queued > runners) return has_lasted(worker.last_job, worker.cycle);
  if (queued == 0 || (queued < runners && workers_.at(last_runner_).follower != node)) return false;
  return has_lasted(waiting_.upper_bound(newest_run_)->second, worker.latency) &&
         has_lasted(worker.last_job, std::min(worker.cycle, worker.latency));
}

std::vector<std::string> WorkBook::Workers() const {
  return {std::from_range, workers_ | std::views::keys};
}

size_t WorkBook::Queued() const {
  return std::distance(waiting_.upper_bound(newest_run_), waiting_.end());
}

}  // namespace cleave
