// Measures for how long a store has served nobody although nothing was in its way. A running test
// and the judge both use it. Times are nanoseconds.
#pragma once

#include <algorithm>
#include <set>
#include <string>

#include "harness/history/service.h"

namespace cleave {

/// The run has ended its main phase, because the store had stood still from "since" on.
inline constexpr char kStandstillMark[] = "standstill";
/// The same has happened to a store that may need an operator, which is no failure.
inline constexpr char kMayStayDownMark[] = "may-stay-down";

/// A machine on which the nodes need long to start needs long for their recovery, too.
inline constexpr int64_t kRecoveryPerStart = 10;
/// A busy machine can cause a shorter one, however short --recovery-time is.
inline constexpr int64_t kShortestStandstill = 5'000'000'000;

class Standstill {
 public:
  /// With `own_errors`, any refusal may be a rightful one: the workload is a user's.
  Standstill(int64_t recovery_time, int64_t start_time, bool own_errors)
      : limit_(std::max({recovery_time, kRecoveryPerStart * start_time, kShortestStandstill})),
        own_errors_(own_errors) {}

  /// Takes each operation. `calm`: no fault was in force, and all servers ran.
  void Take(int64_t time, const std::string& node, Service service, bool calm) {
    nodes_.insert(node);
    served_ = served_ || IsService(service);
    // Nothing is known of a time in which nobody asked, or in which this machine stood still.
    const bool unasked = time - last_ > limit_ / 2;
    last_ = time;
    if (!calm || unasked || IsService(service) || (own_errors_ && service == Service::kRejected)) {
      failures_ = 0;
      asked_.clear();
    } else {
      if (failures_++ == 0) since_ = time;
      asked_.insert(node);
    }
  }

  int64_t since() const { return since_; }
  int64_t limit() const { return limit_; }
  /// 0 unless the store has served before, and clients have tried all their nodes since.
  int64_t length() const {
    constexpr int kFewestFailures = 5;
    return served_ && failures_ >= kFewestFailures && asked_ == nodes_ ? last_ - since_ : 0;
  }
  bool Overdue() const { return length() > limit_; }

 private:
  int64_t limit_;
  bool own_errors_;
  std::set<std::string> nodes_, asked_;
  int64_t since_ = 0, last_ = 0, failures_ = 0;
  bool served_ = false;
};

}  // namespace cleave
