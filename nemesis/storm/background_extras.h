// The base of the faults that a storm injects when a round begins. A round cannot wait, so each
// fault runs its requests in the background, and they keep it alive until they have ended.
#pragma once

#include "harness/run/sleep.h"
#include "harness/run/spawn.h"
#include "nemesis/actions/action_work.h"
#include "nemesis/storm/extras.h"

namespace cleave {

class BackgroundExtras : public StormExtras, public std::enable_shared_from_this<BackgroundExtras> {
 public:
  BackgroundExtras(FaultContext& context, asio::any_io_executor executor, uint64_t seed)
      : context_(context), random_(Random::For(seed, "extras")), executor_(std::move(executor)) {}

 protected:
  Node& NodeAt(int index) const { return *context_.cluster.nodes()[index]; }
  /// Nobody waits for the work, until AwaitWork.
  void Begin(asio::awaitable<void> work) {
    ++working_;
    asio::co_spawn(executor_, std::move(work),
                   [self = shared_from_this()](const std::exception_ptr& error) {
                     --self->working_;
                     ReportSpawnError("an extra of the storm", error);
                   });
  }
  asio::awaitable<void> AwaitWork() const {
    while (working_ > 0) co_await Sleep(kActionPoll);
  }

  FaultContext& context_;
  Random random_;
  int working_ = 0;

 private:
  const asio::any_io_executor executor_;
};

/// With `power`, each killed node also loses the writes that it has not synced.
std::shared_ptr<StormExtras> MakeStormCrashes(FaultContext& context,
                                              const asio::any_io_executor& executor, uint64_t seed,
                                              bool power);
std::shared_ptr<StormExtras> MakeStormBursts(FaultContext& context,
                                             const asio::any_io_executor& executor, uint64_t seed);
std::shared_ptr<StormExtras> MakeStormMembers(FaultContext& context,
                                              const asio::any_io_executor& executor, uint64_t seed);

}  // namespace cleave
