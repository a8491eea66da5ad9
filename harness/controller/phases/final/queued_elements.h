// Follows the elements of a queue, so that the last writes can be read back: each must come out,
// and none more often than it went in.
#pragma once

#include <unordered_map>

#include "harness/history/event.h"
#include "harness/run/workload.h"

namespace cleave {

class QueuedElements {
 public:
  /// It does nothing unless the workload uses a queue.
  explicit QueuedElements(const Workload& workload)
      : active_(DataFormOf(workload) == DataForm::kQueue) {}

  /// Takes every event of a client. A call's completion must be the next event of its process.
  void Take(const Event& event);
  /// From now on, elements are `awaited` and `repeated`. The checker judges the earlier ones.
  void BeginLastWrites();

  /// The acknowledged elements that nobody has taken out.
  const std::vector<Json>& awaited() const { return awaited_; }
  /// An element that has come out although no copy of it was left; null if none has.
  const Json& repeated() const { return repeated_; }
  /// When a dequeue or a drain last ended without an answer; 0 if none has.
  int64_t unknown_take() const { return unknown_take_; }

 private:
  /// Returns false if the queue cannot have had the element.
  bool Remove(const Json& element);
  void ComesOut(const Json& element);

  const bool active_;
  bool last_writes_ = false;
  std::unordered_map<int32_t, Json> open_;       // the elements of enqueues, by process
  std::unordered_map<int64_t, int64_t> copies_;  // that may be in the queue, by token
  std::vector<Json> awaited_;
  Json repeated_;
  int64_t unknown_take_ = 0;
};

}  // namespace cleave
