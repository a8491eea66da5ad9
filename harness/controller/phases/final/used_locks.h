// At the end of a run, it must be possible to take each lock that was in use. A refusal is service
// only as long as somebody may hold the lock.
#pragma once

#include <map>
#include <set>

#include "harness/controller/phases/final/last_requests.h"

namespace cleave {

class UsedLocks {
 public:
  /// It does nothing unless the workload is a built-in one that acquires locks.
  explicit UsedLocks(const Workload& workload);

  /// Takes every event of a client.
  void Take(const Event& event);

  /// The clients that hold a lock when the main phase ends release it, outside the history. Call it
  /// before anything closes them.
  asio::awaitable<void> LetGo(const LastPhase& phase, int threads);
  /// Takes and releases each lock twice. A lease may end within the recovery time.
  asio::awaitable<void> Run(const LastPhase& phase, LastRequests& requests, Recovery* recovery);
  /// Reads an acquire back: while one thread holds a new lock, another asks for it. The calls go
  /// into the history, for the checker. It uses up to `threads` numbers of Workload::write_again.
  /// Returns whether the store has answered such a rival.
  asio::awaitable<bool> Contest(const LastPhase& phase, int threads, int64_t number);
  bool active() const { return !end_.empty(); }

 private:
  struct Holders {
    std::set<int32_t> known, unknown;  // processes; the second got no answer
    int64_t answers = 0;               // to acquires
  };
  using Locks = std::map<Json, Holders>;

  /// Each known holder releases its lock after `hold` nanoseconds.
  std::vector<GeneratorPtr> Releases(const Locks& locks, int threads, int64_t hold) const;
  asio::awaitable<bool> TakeAndRelease(const LastPhase& phase, LastRequests& requests,
                                       const Json& lock, int attempt);

  Locks locks_, contested_;
  std::string end_;  // the function that gives a lock up; "" if there are no locks
  Event last_;       // the end of the last attempt
};

}  // namespace cleave
