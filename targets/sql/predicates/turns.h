// Lets the clients of one batch take turns. They all run on the runner's thread.
#pragma once

#include <chrono>
#include <memory>

#include "harness/run/asio.h"
#include "workloads/types/sql/statements.h"

namespace cleave::predicates {

/// One transaction's place in its batch. Turns only steer: the checker assumes nothing of them.
class Seat {
 public:
  Seat(const asio::any_io_executor& executor, const Transaction& transaction);
  ~Seat();
  Seat(const Seat&) = delete;
  Seat& operator=(const Seat&) = delete;

  /// Returns when each statement with an earlier turn has ended, or seems to wait for a lock.
  asio::awaitable<void> Await(int turn);
  /// The others wait from Hold until Release, however long that takes. Then the statement's time
  /// begins anew. A script holds its turn during BEGIN, which takes round trips but no lock.
  void Hold();
  void Release();

 private:
  using Clock = std::chrono::steady_clock;
  struct Round;

  Clock::time_point Earliest() const;
  void WakeOthers();

  const Batch batch_;
  const bool never_blocks_;  // The others wait for it, however long it takes.
  std::shared_ptr<Round> round_;
  asio::steady_timer timer_;
  int turn_ = -1;
  Clock::time_point held_since_;
  Clock::time_point running_since_ = Clock::time_point::max();
};

}  // namespace cleave::predicates
