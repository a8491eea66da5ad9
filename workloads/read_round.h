// One round of final reads: each node has a queue of operations, and the threads work them off.
// Thread i belongs to node i modulo the number of nodes. If there are fewer threads than nodes,
// each thread visits several nodes, one after the other.
#pragma once

#include <deque>
#include <map>
#include <vector>

#include "harness/history/event.h"
#include "harness/run/generator.h"

namespace cleave {

class ReadRound {
 public:
  explicit ReadRound(int threads) : threads_(threads) {}

  /// Begins a round, with a queue for each node. The last round must be over.
  void Start(std::vector<std::deque<Op>> queues);
  /// Drops the operations that have not begun.
  void Cancel();
  bool Over() const;

  /// The node of the thread's open or next operation; -1 if it has none.
  int32_t NodeOf(int32_t thread) const;
  /// An operation for a free thread, or else a step that waits.
  Step Next(const Context& context, const GeneratorPtr& self) const;
  /// Takes every event of these operations, and returns its node.
  int32_t Take(const Event& event);

 private:
  struct Queue {
    std::deque<Op> operations;
    bool answered = false;
    int failures = 0;  // in a row
  };

  const int threads_;
  std::vector<Queue> queues_;
  std::map<int32_t, int32_t> open_;  // the node of each busy thread
};

/// A node is read through several connections, because a balancer may tie each to one replica.
inline constexpr int kMostReadersOfNode = 4;

}  // namespace cleave
