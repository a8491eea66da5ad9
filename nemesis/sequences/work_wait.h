// One wait until an application works again. It comes before each fault of a sequence, because a
// restart would cure a worker that has stopped for good, and it comes at the end of a run.
//
// A worker may be idle only because others are quicker, or because they lead. So it is blamed only
// if it stays idle while those are away.
#pragma once

#include <functional>
#include <memory>

#include "nemesis/sequences/wait_clock.h"
#include "nemesis/sequences/work_book.h"

namespace cleave {

struct WorkRules {
  std::shared_ptr<WorkBook> book = nullptr;    // nullptr: the run tests no application
  std::shared_ptr<WaitClock> clock = nullptr;  // It is there if the book is.
  bool waits = false;                          // --recovery-time is not 0
  bool goes_on = false;                        // --keep-going
  bool may_kill = false;                       // workers are meant to survive a kill
  bool locks_expire = false;
  std::function<bool(const std::string& node)> running = nullptr;
  /// Gets the value of kWorkStoppedMark, once the patience is over.
  std::function<void(Json)> stopped = nullptr;
  /// Gets the workers of which nobody can tell whether they would work.
  std::function<void(const std::vector<std::string>&)> unproven = nullptr;
};

class WorkWait {
 public:
  enum Advice : uint8_t { kWait, kGoOn, kTakeAway, kBringBack, kStopped };
  /// kOldJobs also waits for each job from before the last fault. The clients have ended kAtEnd.
  enum Scope : uint8_t { kWorkers, kOldJobs, kAtEnd };

  WorkWait(WorkRules rules, Scope scope) : rules_(std::move(rules)), scope_(scope) {}

  /// No fault may be in force, apart from what it has asked for.
  Advice Look(int64_t now);
  /// Those that kTakeAway means.
  const std::vector<std::string>& away() const { return away_; }

 private:
  /// Leaves out the workers that have crashed, which the run reports anyway.
  WorkBook::Debt Owed(int64_t now);
  Advice LookAtIdle(const WorkBook::Debt& debt, int64_t now);
  Advice LookAtProbe(const WorkBook::Debt& debt, int64_t now);
  /// kWait until the patience is over.
  Advice WaitOrBlame(const WorkBook::Debt& debt, int64_t now);
  Advice Decide(int64_t now);
  bool OthersWork() const;

  const WorkRules rules_;
  Scope scope_;
  WorkBook::Work work_ = WorkBook::kWrites;  // the first kind that somebody owes
  std::vector<std::string> away_;
  std::map<std::string, int64_t> last_running_;
  int64_t others_work_since_ = -1;
  std::set<std::string> able_;  // have done that work, so each further probe takes them away
  std::set<std::string> given_up_;
  size_t probes_ = 0;
  bool awaits_ = false;  // The last look has left the pace to the clock.
};

}  // namespace cleave
