// Reads the last writes back, because a store may acknowledge what it does not keep.
#pragma once

#include "harness/controller/phases/final/last_requests.h"

namespace cleave {

class KeptWrites {
 public:
  /// `readers` have answered all their final reads, and must answer these too. `later` says which
  /// writes must replace an earlier value. `why_not` is "" unless earlier writes are missing.
  KeptWrites(const LastPhase& phase, const TestOptions& options, QueuedElements* queue,
             std::set<const Node*> readers, LaterWrites later, std::string why_not);

  /// Every write that is to be read back must go through this.
  LastRequests& requests() { return requests_; }
  /// Call it before the writes.
  asio::awaitable<void> Begin();
  /// Waits up to the recovery time until every node shows the writes since the last call. Adds to
  /// `recovery` what stays missing, and returns whether nothing does.
  asio::awaitable<bool> ReadBack(Recovery* recovery);
  /// Shows that the queue has given up the elements that came out: they would precede a new one.
  asio::awaitable<void> PassThroughQueue(Node& node, int64_t element, Recovery* recovery);
  /// Why the writes are not read back; "" if they are.
  std::string WhyNot() const;

 private:
  asio::awaitable<bool> FollowUp(Recovery* recovery);
  asio::awaitable<bool> TakeOutOfQueue(Recovery* recovery);

  const LastPhase& phase_;
  LastRequests requests_;
  const std::set<const Node*> readers_;
  const LaterWrites later_;
  const bool may_redeliver_;
  std::string why_not_;
  int64_t begin_ = 0;
  std::vector<ShowingRead> showing_;  // of all last writes, so also of those before a restart
};

}  // namespace cleave
