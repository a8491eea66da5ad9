// The final reads of a store that promises only to converge. They have three stages:
//   1. Workload::final_generator reads until the nodes agree, or the recovery time is over.
//   2. Overdue reads the keys that are left. The checkers judge every one of these reads.
//   3. AfterNextWrite shows whether a key that ended wrongly has only waited for another write.
#pragma once

#include <vector>

#include "harness/run/generator.h"
#include "harness/run/live/end_table.h"

namespace cleave {

/// A node's number is its place among those with clients. Workload::on_event must get all events.
class ConvergenceReads {
 public:
  virtual ~ConvergenceReads() = default;

  /// Call it before the first stage, with an entry for each node. The reads wait for a node that
  /// is not `required` only while it answers. The `table` must outlive the stages.
  virtual void Prepare(const std::vector<bool>& required, const EndTable& table) = 0;
  /// The node that the thread reads from now; -1: its own. A thread visits nodes without a client.
  virtual int32_t NodeOf(int32_t thread) const = 0;

  /// Each begins its stage. nullptr: the stage has nothing to do.
  virtual GeneratorPtr Overdue() = 0;
  virtual GeneratorPtr AfterNextWrite() = 0;

  /// What a node has contributed to the first two stages.
  struct Share {
    bool answered = false;
    int64_t keys_missing = 0;  // it had to return them, and did not do so often enough
  };
  virtual Share ShareOf(size_t node) const = 0;
  /// The keys on which the nodes agreed rightly in the third stage.
  virtual std::vector<Json> CaughtUp() const = 0;
};

}  // namespace cleave
