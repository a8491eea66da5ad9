// Reads the last writes back, because a store may acknowledge what it does not keep.
#pragma once

#include "harness/run/final/last_phase.h"

namespace cleave {

class KeptWrites {
 public:
  /// `readers` have answered all their final reads, and must answer these too. `later` says which
  /// writes must replace an earlier value. `why_not` is "" unless earlier writes are missing.
  KeptWrites(const LastPhase& phase, std::set<const Node*> readers, LaterWrites later,
             std::string why_not)
      : phase_(phase), readers_(std::move(readers)), later_(later), why_not_(std::move(why_not)) {}

  /// Call it before the writes, each of which must go to LastPhase::table.
  asio::awaitable<void> Begin();
  /// Waits up to the recovery time until every node shows the writes since the last call. Adds to
  /// `recovery` what stays missing, and returns whether nothing does.
  asio::awaitable<bool> ReadBack(Recovery* recovery);
  /// Why the writes are not read back; "" if they are.
  std::string WhyNot() const;

 private:
  asio::awaitable<bool> TakeOutOfQueue(Recovery* recovery);

  const LastPhase& phase_;
  const std::set<const Node*> readers_;
  const LaterWrites later_;
  std::string why_not_;
  int64_t begin_ = 0;
};

}  // namespace cleave
