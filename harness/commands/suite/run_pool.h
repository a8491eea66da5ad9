// The jobs that run at once, for a suite, a search, a replay, a comparison or shrinking. Each job
// has a thread, which waits for its child. All other functions run on the caller's thread.
#pragma once

#include <atomic>
#include <functional>
#include <future>
#include <list>

#include "harness/commands/suite/spare_cores.h"

namespace cleave {

class RunPool {
 public:
  struct Job {
    std::function<void(const std::atomic<bool>& stop)> work;
    /// Follows the work, unless that has thrown. `crowded`: another job has run beside it.
    std::function<void(bool crowded)> done;
    bool alone = false;  // it waits until the pool is idle, and no further job begins beside it
    std::function<bool()> awaits_store = nullptr;  // asked once a second: see RunningJob
  };

  /// Calls `tend` many times a second, and returns once that leaves the pool empty. An exception
  /// stops all jobs, and is thrown when they have ended.
  void Run(const std::function<void()>& tend);
  /// Call it from `tend` or from a job's `done`.
  void Start(Job job);
  /// Asks all jobs to end, until Run returns. Those that have not begun get only their `done`.
  void Stop() { stop_ = true; }

  /// `spare` may allow more than so many jobs.
  bool HasRoom(size_t jobs, SpareCores* spare = nullptr) const;
  /// No job needs the processor.
  bool Idle() const { return WorkingJobs(Running()) == 0; }
  std::vector<RunningJob> Running() const;

 private:
  struct Entry {
    Job job;
    std::future<void> end = {};
    bool crowded = false;
    int seconds_after = 0;  // see RunningJob
  };

  void Begin(Job job);
  void Collect();
  void CountWaiting();
  void Guarded(const std::function<void()>& step);

  std::atomic<bool> stop_ = false;
  std::exception_ptr error_;  // the first
  Stopwatch counted_;
  std::list<Job> waiting_;  // to run alone
  std::list<Entry> running_;
};

}  // namespace cleave
