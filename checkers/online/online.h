// Online checkers judge a run while it goes on. They read the stream of events once, keep what
// later events can still contradict, and forget the rest. Their memory is O(concurrency + crashed
// operations + live keys); a set also keeps its elements. What they report is certainly a
// violation, so the run may be stopped at once: that is their whole purpose. The verdict is made at
// the end, from the whole history.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/checker.h"
#include "harness/history/event.h"

namespace cleave {

/// The first violation.
struct OnlineViolation {
  std::string anomaly;  // "stale-read"; the checker at the end may know a more precise name
  int64_t event = 0;    // the index of the event that proves it
  std::string key;      // the key's JSON text; "" if there is none
};

class OnlineChecker {
 public:
  virtual ~OnlineChecker() = default;
  /// Takes the events of a history in their order. Events of the nemesis are ignored. In a
  /// malformed stream it judges what it understands. After a violation nothing more is read.
  virtual void Take(const Event& event) = 0;

  const std::optional<OnlineViolation>& violation() const { return violation_; }
  /// Operations that were not judged: values of their key repeat while they are live, an answer has
  /// a strange type, or the key was taken to be finished.
  uint64_t left_out() const { return left_out_; }
  /// Operations whose answer was judged.
  uint64_t judged() const { return judged_; }
  /// What is remembered now: open operations, and values, elements and blocks of all keys.
  virtual size_t live() const = 0;

 protected:
  std::optional<OnlineViolation> violation_;
  uint64_t left_out_ = 0, judged_ = 0;
};

/// The online form of a checker, by its name or alias; nullptr if it has none. `set` has none if
/// options.consistency_models allow stale reads, because a missing element may then still come.
///
///   checker                  remembers                    reports
///   linearizable             when each value was there    every violation, if no live value is
///                                                         written again; of a failed cas only
///                                                         that its value was there all the time
///   set                      elements, overlapping reads  every violation
///   append                   lists, the latest events     wrong reads of a key, and cycles among
///                                                         the latest transactions
///   counter                  sums                         every violation
///   queue, total-queue       how often elements came      elements that come out too often, or
///                                                         never went in
///   fifo-queue               the order of enqueues        the same, and elements that overtake
///   lock                     holders                      two holders, once both have given the
///                                                         lock back
///   mutex, owner-mutex,      holders                      more holders than there are permits
///   semaphore
std::unique_ptr<OnlineChecker> MakeOnlineChecker(std::string_view checker,
                                                 const CheckOptions& options = {});

/// The names of the checkers that have an online form.
std::vector<std::string> OnlineCheckerNames();

}  // namespace cleave
