// Tells a search how many runs this machine has room for. The number rises while cores are idle,
// and falls when runs suffer.
#pragma once

#include <cstddef>
#include <span>

#include "harness/commands/suite/results/night.h"
#include "harness/commands/suite/stopwatch.h"

namespace cleave {

struct RunningJob {
  bool alone = false;     // It shrinks a run, or repeats one that the load may have made fail.
  int seconds_after = 0;  // for which it has waited for its store, after the faults
};

/// The jobs that need the processor. The others only wait to confirm that a node is stuck, which
/// takes minutes.
size_t WorkingJobs(std::span<const RunningJob> jobs);
/// Whether a job that runs alone forbids another one. Once it only waits, it allows one at a time.
bool IsReserved(std::span<const RunningJob> jobs);

/// Whether the store answered slowly, although no fault of the run slows it by design.
bool WasSlow(const NightRun& run);

/// The rule, without the machine.
class JobLevel {
 public:
  explicit JobLevel(size_t most) : most_(most) {}

  size_t jobs() const { return jobs_; }
  /// Takes the cores that were idle during the last second, in which so many runs were running.
  void TakeIdleCores(double cores, size_t running);
  /// A store that answers slowly, or not at all, may lack the processor.
  void Take(const NightRun& run);

 private:
  size_t most_, jobs_ = 1;
  int busy_seconds_ = 0;  // in a row
  int resting_ = 0;       // seconds until it may rise again
};

class SpareCores {
 public:
  SpareCores();
  /// Must be asked often. It keeps to the memory that is left, and to the limits of a container.
  bool AllowAnother(size_t running);
  /// A store that is starting may only wait, and need its core afterwards.
  static bool AllowStart(size_t starting);
  size_t jobs() const { return level_.jobs(); }
  void Take(const NightRun& run) { level_.Take(run); }

 private:
  /// Since the last call.
  double IdleCores();

  JobLevel level_;
  double idle_ = 0, used_ = 0;  // seconds of the allowed cores, and of the control group
  bool has_memory_ = true;
  Stopwatch since_;
};

}  // namespace cleave
