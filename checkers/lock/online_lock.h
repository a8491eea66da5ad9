// Judges a mutex or semaphore online: there must never be more holders than permits (see
// semaphore_path.cc).
#pragma once

#include <vector>

#include "checkers/online/online_keys.h"

namespace cleave {

/// An acquire counts from its return, a release from its call: in no order are fewer permits held
/// at any moment. Throws NotJudged if a process releases what it does not hold, or acquires twice.
class OnlineLock {
 public:
  explicit OnlineLock(uint32_t permits) : permits_(permits) {}

  /// Functions acquire and release, one permit each.
  Found Call(OnlineCall* call, const Event& event);
  Found Return(const OnlineCall& call, const Event& event);
  size_t live() const { return holders_.size() + releases_.size(); }
  const std::vector<int32_t>& holders() const { return holders_; }  // processes

 private:
  struct Release {
    int32_t process;
    size_t most;  // the most permits that others have held at once since its call
  };

  uint32_t permits_;
  std::vector<int32_t> holders_;   // processes; one that crashed while holding stays
  std::vector<Release> releases_;  // open
};

/// Judges a lock in the same way, for a run that is to show what became of two holders. It reports
/// them only when both have given the lock back, because only then may they learn that their lease
/// had expired. Throws NotJudged if a process commits instead of releasing the lock.
class OnlineTwoHolders {
 public:
  Found Call(OnlineCall* call, const Event& event) {
    if (event.f == "commit") throw NotJudged("a committed lock is judged at the end");
    return two_ ? nullptr : lock_.Call(call, event);
  }
  Found Return(const OnlineCall& call, const Event& event);
  size_t live() const { return lock_.live() + still_.size(); }

 private:
  OnlineLock lock_{1};
  bool two_ = false;
  std::vector<int32_t> still_;  // those that held it then and have not given it back
};

}  // namespace cleave
