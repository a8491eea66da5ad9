// Lets the nodes' time run faster while a run waits for an application, so that hours pass in
// seconds. Times are real nanoseconds since the run began, unless they are said to be the nodes'.
//
// Faster time is a slower machine. So it begins only when no work is done, the rate doubles once a
// second, and any work ends it. Whichever timeout expires has then lasted at least a second.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "harness/run/faults/nodes_time.h"
#include "harness/run/generator.h"
#include "nemesis/sequences/work_book.h"

namespace cleave {

/// Real queues hand a dead worker's job out again after up to four hours.
inline constexpr int64_t kLongestUsualTimeout = 6 * 3600 * kSecond;

class WaitClock {
 public:
  struct Wait {
    int64_t since = 0;     // The timeouts of the application count from here.
    int64_t progress = 0;  // when a part of what is awaited last came
    int64_t patience = 0;  // after `progress`; it ends a wait that has a bound, or is not faster
    bool of_jobs = false;  // Only the lease bounds it, and --recovery-time does not.
    bool workers_work = false;  // So none of them is still starting.
    bool holds_clients = true;  // Their jobs would be work.
  };
  /// kUnproven: the time is up, but the application may have a longer timeout.
  enum Ending : uint8_t { kNotYet, kOver, kUnproven };

  /// `lease` is 0 if the file names none. `has_limit`: the user has chosen --recovery-time.
  WaitClock(const WorkBook& book, int64_t lease, bool has_limit)
      : book_(book), lease_(lease), has_limit_(has_limit) {}

  /// Without this, the nodes keep real time.
  void Use(NodesTime* time) { time_ = time; }
  bool can_hurry() const { return time_ != nullptr && time_->IsPossible(); }
  /// Takes each event, after the book.
  void Take(const Event& event);
  /// To be called every few milliseconds. It hurries a fault with kHurryOfFault, and slows down if
  /// nobody waits any more.
  void Tick(int64_t now);

  /// To be called as often, for as long as something is awaited. The wait is over when it has
  /// covered the longest timeout, and the nodes have then had some time at the normal rate.
  Ending Await(const Wait& wait, int64_t now);
  /// Returns to the normal rate.
  void Rest(int64_t now);

  /// Nothing if no fault with kHurryOfFault is in force.
  std::optional<bool> HasFaultLastedEnough(int64_t now) const;
  bool holds_clients() const { return holds_clients_; }
  /// When a wait last ran faster; -1: never.
  int64_t hurried() const { return hurried_; }
  int64_t NodesTimeSince(int64_t time, int64_t now) const;
  /// The reason for kUnproven, with advice.
  std::string WhyUnproven() const;

 private:
  struct HurriedFault {
    int64_t began = 0, length = 0;  // in the nodes' time
    std::vector<std::string> paused;
    int64_t first_job = 0;  // The earlier ones were missing before.
    int64_t done = -1;
  };

  void TakeFault(const Event& event);
  void Hurry(int64_t quiet_since, int64_t now);
  void SetRate(int rate, int64_t now);
  bool IsTakenOver(const HurriedFault& fault) const;

  const WorkBook& book_;
  const int64_t lease_;
  const bool has_limit_;
  NodesTime* time_ = nullptr;
  std::map<int64_t, int64_t> leads_;  // by time
  std::optional<HurriedFault> fault_;
  int64_t last_job_ = 0, last_other_work_ = 0, first_job_of_calm_ = 0;
  int64_t asked_ = 0, ramp_ = -1, hurried_ = -1;
  int rate_ = 1;
  bool holds_clients_ = false, refused_ = false;
};

}  // namespace cleave
