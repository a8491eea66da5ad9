// Sends the last writes, and passes their outcomes on to those who read them back.
#pragma once

#include "harness/base/random.h"
#include "harness/controller/phases/final/last_phase.h"
#include "harness/controller/phases/final/queued_elements.h"
#include "harness/record/request/test_options.h"
#include "workloads/types/write_proofs.h"

namespace cleave {

class LastRequests {
 public:
  LastRequests(const LastPhase& phase, const TestOptions& options, QueuedElements* queue);

  /// Sends them together, unless the run has fewer clients than nodes. From `attempt` 1 on, they
  /// are repeated for a moment, until the store has served one. Otherwise a store that throttles in
  /// a fixed rhythm could refuse the same request in each round of the caller.
  asio::awaitable<NodeRequests> SendAll(NodeRequests writes, int attempt = 0);
  asio::awaitable<Completion> Send(Node& node, Op op, int attempt = 0);
  /// Takes the events of last writes that the workload's own threads make.
  void Take(const Event& event);

  /// How the workload's writes are read back if the table of the run's end cannot decode them.
  const WriteProof* proof() const { return proof_; }
  /// The writes that need that proof, and were acknowledged since the last call.
  NodeRequests TakeUnproven() { return std::exchange(unproven_, {}); }
  QueuedElements& queue() { return queue_; }

 private:
  asio::awaitable<void> SendOnce(std::vector<NodeRequest*> writes);

  const LastPhase& phase_;
  QueuedElements& queue_;
  const WriteProof* const proof_;
  /// A delete must win only over a value that its client has read, so the client reads first.
  const bool deletes_knowingly_;
  Random random_;
  NodeRequests unproven_;
};

}  // namespace cleave
