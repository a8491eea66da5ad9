// See run_pool.h.
#include "harness/commands/suite/run_pool.h"

#include <thread>
#include <utility>

namespace cleave {

void RunPool::Run(const std::function<void()>& tend) {
  for (;; std::this_thread::sleep_for(std::chrono::milliseconds(20))) {
    Collect();
    while (!waiting_.empty() && (stop_ || (Idle() && !IsReserved(Running())))) {
      Job job = std::move(waiting_.front());
      waiting_.pop_front();
      Guarded([&] { stop_ ? job.done(false) : Begin(std::move(job)); });
    }
    Guarded([this] { CountWaiting(); });
    Guarded(tend);
    if (running_.empty() && waiting_.empty()) break;
  }
  stop_ = false;
  if (error_) std::rethrow_exception(std::exchange(error_, nullptr));
}

void RunPool::Start(Job job) {
  if (!job.alone || (Idle() && waiting_.empty() && !stop_)) return Begin(std::move(job));
  waiting_.push_back(std::move(job));
}

bool RunPool::HasRoom(size_t jobs, SpareCores* spare) const {
  if (stop_ || !waiting_.empty() || IsReserved(Running())) return false;
  return running_.size() < jobs ||
         (spare != nullptr && spare->AllowAnother(WorkingJobs(Running())));
}

std::vector<RunningJob> RunPool::Running() const {
  std::vector<RunningJob> jobs;
  jobs.reserve(running_.size());
  for (const Entry& entry : running_) jobs.push_back({entry.job.alone, entry.seconds_after});
  return jobs;
}

void RunPool::Begin(Job job) {
  std::future<void> end = std::async(std::launch::async, job.work, std::cref(stop_));
  running_.push_back({std::move(job), std::move(end)});
  for (Entry& entry : running_) entry.crowded |= running_.size() > 1;
}

void RunPool::Collect() {
  for (auto entry = running_.begin(); entry != running_.end();) {
    if (entry->end.wait_for(std::chrono::seconds(0)) != std::future_status::ready) {
      ++entry;
      continue;
    }
    Entry ended = std::move(*entry);
    entry = running_.erase(entry);
    Guarded([&ended] {
      ended.end.get();
      ended.job.done(ended.crowded);
    });
  }
}

void RunPool::CountWaiting() {
  if (counted_.seconds() < 1) return;
  counted_ = Stopwatch();
  for (Entry& entry : running_) {
    entry.seconds_after += entry.job.awaits_store && entry.job.awaits_store();
  }
}

void RunPool::Guarded(const std::function<void()>& step) {
  try {
    step();
  } catch (...) {
    if (!error_) error_ = std::current_exception();
    stop_ = true;
  }
}

}  // namespace cleave
