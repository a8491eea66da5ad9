// Follows the work of an application, and says which work it owes since the last fault. A node owes
// only what it has done before, and a lock only if it was in regular use. So nobody misses a
// standby that never worked, or a lock that is taken once at the start. Times are nanoseconds since
// the run began.
#pragma once

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/history/event.h"

namespace cleave {

class WorkBook {
 public:
  /// A kind of work may depend on those before it.
  enum Work : uint8_t { kWrites, kJobs, kLocks };

  struct Holder {
    std::string node;
    Json key;
    int32_t process = 0;
    bool undisturbed = false;  // no fault has come since it took the lock
  };
  struct Debt {
    std::array<std::vector<std::string>, 3> idle;  // by Work: those that have not done it again
    std::vector<std::string> locks;                // that nobody has taken again
    size_t jobs = 0;                               // from before the last fault
  };

  /// `servers` owe their clients' writes. With `effects`, the history has the runs of jobs, and the
  /// locks. Work that comes more rarely than a tenth of `patience` is not regular.
  WorkBook(int64_t patience, const std::vector<std::string>& servers, bool effects);

  /// Takes each operation and effect. `calm`: no fault is in force after it.
  void Take(const Event& event, bool calm);
  /// The node's program has ended, and its holdings with it.
  void Ends(const std::string& node);
  /// While this is set, faults only take workers away to test another one, and add no debt.
  void Probe(bool probing) { probing_ = probing; }
  /// The clients are to submit no job until the next fault has struck.
  void RestUntilFault() { resting_ = true; }
  bool resting() const { return resting_; }
  /// Only work from now on counts, as after a fault.
  void BeginAnew(int64_t now);

  Debt Owed(int64_t now) const;
  /// The nodes that have done this work since the last fault, or since the probe began.
  const std::set<std::string>& busy(Work work) const { return busy_[work]; }
  /// Whether the workers take turns with a lock. One that is killed may then keep it from others.
  bool SharesLocks() const;
  /// Whether the node holds a lock that nobody has taken since the last fault began.
  bool IsOnlyHolder(const std::string& node) const;
  /// Those who keep their lock for as long as nothing fails.
  std::vector<Holder> Leaders() const;

  bool HasWritesAndJobs(const std::string& node) const;
  /// Whether a write on the node has been open for this share of the time that its last one took.
  /// True if the node has no writes.
  bool IsAmidWrite(const std::string& node, double share, int64_t now) const;
  /// The same for a job. A worker logs only a job's end. If jobs wait for all workers, the next one
  /// begins there. Otherwise one must wait for this worker. True if none of its jobs has waited.
  bool IsAmidJob(const std::string& node, double share, int64_t now) const;

  bool has_effects() const { return has_effects_; }
  bool IsWorker(const std::string& node) const { return workers_.contains(node); }
  /// Whether the node's present program has had an effect.
  bool Works(const std::string& node) const { return IsWorker(node) && workers_.at(node).works; }
  std::vector<std::string> Workers() const;

  /// The accepted jobs that have not run, each with the time since which it has waited in calm.
  const std::map<int64_t, int64_t>& waiting() const { return waiting_; }
  /// How many of them no later job has overtaken. The others may be lost.
  size_t Queued() const;
  /// Whether a job is waiting that was submitted after the last fault.
  bool HasFreshJob() const { return waiting_.lower_bound(first_fresh_job_) != waiting_.end(); }
  bool HasRun(int64_t job) const { return run_early_.contains(job); }  // if it was not accepted
  int64_t newest_run() const { return newest_run_; }  // the highest number; -1: none has run
  /// Whether some job has run more often than it was submitted.
  bool has_repetition() const { return has_repetition_; }
  int64_t next_job() const { return next_job_; }

  bool calm() const { return calm_; }
  int64_t patience() const { return std::max(patience_, 4 * first_effect_); }
  int64_t first_effect() const { return first_effect_; }  // since the first event; -1: none yet
  int64_t last_fault() const { return last_fault_; }      // that was no probe; -1: none yet
  int64_t calm_since() const { return calm_since_; }
  /// When an older job has last run, because the fresh ones may be waiting behind those. Or when
  /// the first fresh job or a server's first write came, because nothing was due until then.
  int64_t last_progress() const { return std::max(calm_since_, last_progress_); }

 private:
  struct Server {
    bool serves = false, owes = false;
    int64_t called = -1;  // when a write of its clients last began
    int64_t asked = -1;   // when one last ended
    int64_t latency = 0;  // of its last write that succeeded
    int open = 0;
  };
  struct Worker {
    bool runs_jobs = false, owes_job = false, works = false;
    int acquires = 0;      // since the last fault
    int64_t latency = 0;   // of its quickest job that has waited, from the acceptance on
    int64_t last_job = 0;  // when it ended
    int64_t cycle = 0;     // between the ends of its last two jobs
    std::string follower;  // who last ran the job after one of this worker's
  };
  struct Lock {
    std::map<std::string, Holder> holders;  // by node
    std::map<std::string, int> of_life;     // acquires of each node's present program
    bool changes_hands = false;             // It was released although nothing had failed.
    bool recurs = false;                    // One program has taken it again and again.
    int64_t last_acquire = -1;
    std::array<int64_t, 2> gaps = {};  // the last ones between its acquires, without a fault
    int acquires = 0;                  // since the last fault
  };

  void TakeFault(const Event& event);
  void TakeWrite(const Event& event);
  void TakeJob(const Event& event);
  void TakeAcquire(const Event& event);
  bool IsInUse(const Lock& lock, int64_t now) const;
  static bool IsTakenAgain(const Lock& lock);

  const int64_t patience_;
  const bool has_effects_;
  std::map<std::string, Server> servers_;
  std::map<int64_t, std::pair<std::string, int64_t>> open_writes_;  // by process: node and time
  std::map<std::string, Worker> workers_;
  std::string last_runner_;  // of a job
  std::map<std::string, Lock> locks_;
  std::set<std::string> expected_locks_;
  std::array<std::set<std::string>, 3> busy_;
  std::map<int64_t, int64_t> waiting_;
  std::set<int64_t> run_early_;  // jobs that have run before their clients had an answer
  int64_t next_job_ = 0, newest_run_ = -1, first_fresh_job_ = 0;
  int64_t began_ = -1, first_effect_ = -1, last_fault_ = -1, calm_since_ = 0, last_progress_ = 0;
  std::map<int64_t, int> open_runs_;  // by job: how often it may still run
  bool has_repetition_ = false;
  bool calm_ = true, probing_ = false, resting_ = false;
};

}  // namespace cleave
