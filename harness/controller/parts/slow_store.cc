// Ends a run of a search once its store has failed over slowly. A run in faster time gets many
// times as many elections into the rest of its time.
#include "harness/record/slow_store.h"

#include "harness/controller/parts/parts.h"
#include "harness/plan/mechanisms.h"
#include "harness/plan/plan_clocks.h"
#include "harness/run/faults/nodes_time.h"

namespace cleave {

void SetUpSlowStore(const LiveRun& run) {
  if (!run.plan.ends_if_slow || !CheckFasterTime(run.plan)) return;
  const auto look = [&run, done = false](const Event&) mutable {
    const StoreTimeouts& timeouts = run.nemesis.context().timeouts;
    constexpr int64_t kSlowerThanAnyBusyMachine = 8 * kSecond;
    const bool is_slow = timeouts.ElectsSlowly() ||
                         (timeouts.Elects() && timeouts.Failover() > kSlowerThanAnyBusyMachine);
    if (!is_slow || std::exchange(done, true)) return;
    if (!WhyMachineLacks(kClocksMechanism).empty()) return;
    // Later, because the runner is still recording this event.
    asio::post(run.io, [&run, ms = timeouts.Failover() / kMillisecond] {
      run.setup.mark(kSlowStoreMark, {{"failover-ms", ms}});
      run.setup.search_ends = std::chrono::steady_clock::now();
    });
  };
  run.setup.parts.push_back(PartOf({.take = look}));
}

}  // namespace cleave
