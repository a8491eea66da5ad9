// What a storm does at the moment when a round begins. A leader that is cut off may step down
// within half a timeout, so requests go over connections that are open already, and nobody waits
// for their answers.
#pragma once

#include <memory>

#include "harness/run/fault.h"
#include "nemesis/storm/rounds.h"

namespace cleave {

class StormExtras {
 public:
  virtual ~StormExtras() = default;
  /// No link is held yet.
  virtual asio::awaitable<void> Prepare() { co_return; }
  virtual void AtRound(const StormRound& round) = 0;
  /// All links pass again. It may be called twice.
  virtual asio::awaitable<void> End() = 0;
  /// Sets "healed" to false if something is left.
  virtual void AddEvidence(Evidence* evidence) const = 0;
};

/// Whether the client writes registers, and opens without a process or a login.
bool TakesBursts(const Target& target, const std::string& interface);

/// nullptr if this shape has no extras here. `context` must outlive the run of the executor.
std::shared_ptr<StormExtras> MakeStormExtras(const std::string& shape, FaultContext& context,
                                             const asio::any_io_executor& executor, uint64_t seed);

}  // namespace cleave
