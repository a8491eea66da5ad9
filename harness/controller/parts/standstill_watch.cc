// Ends the main phase once the store has stood still for its recovery time. Further faults would
// only cost time, and hide the one that mattered.
#include <algorithm>
#include <optional>

#include "harness/controller/parts/parts.h"
#include "harness/record/request/run_place.h"
#include "harness/record/standstill.h"
#include "nemesis/package.h"

namespace cleave {
namespace {

class StandstillWatch : public RunPart {
 public:
  explicit StandstillWatch(const LiveRun& run) : run_(run) {}

  /// A schedule keeps its times. Other faults wait, or no calm would last long enough to judge.
  GeneratorPtr WrapFaults(GeneratorPtr faults) override {
    if (faults == nullptr || !run_.plan.schedule.faults.empty()) return faults;
    const auto may_strike = [this] {
      return over_ || !standstill_ || 3 * standstill_->length() < standstill_->limit();
    };
    return OnlyWhile(may_strike, faults);
  }

  void Take(const Event& event, RunPhase phase) override {
    if (phase != RunPhase::kMain || over_) return;
    TestSetup& setup = run_.setup;
    if (!standstill_)
      standstill_.emplace(setup.options.recovery_time, event.time, setup.workload.file != nullptr);
    if (event.process == kNemesis) {
      strikes_ = event.type == EventType::kInvoke;
      struck_ = true;
    }
    if (event.process == kNemesis || event.type == EventType::kInvoke) return;
    const Service service = ServiceOf(event);
    const auto runs = [](const auto& node) { return node->Running(); };
    const bool calm = !std::exchange(struck_, strikes_) && !IsService(service) &&
                      run_.nemesis.Active().empty() &&
                      std::ranges::all_of(setup.cluster.nodes(), runs);
    standstill_->Take(event.time, event.node, service, calm);
    if (3 * standstill_->length() < standstill_->limit()) return;

    const auto must = [&setup](const auto& node) { return setup.target.MustRecover(*node); };
    const bool excused = !setup.excuse.empty() || !std::ranges::all_of(setup.cluster.nodes(), must);
    over_ = excused || standstill_->Overdue();
    if (over_)
      setup.mark(excused ? kMayStayDownMark : kStandstillMark, {{"since", standstill_->since()}});
  }

 private:
  const LiveRun& run_;
  std::optional<Standstill> standstill_;
  bool strikes_ = false, struck_ = false;  // the nemesis: now, and since the last completion
  bool over_ = false;
};

}  // namespace

void SetUpStandstillWatch(const LiveRun& run) {
  // Elsewhere the way to the store may be down, so only the judge looks, and raises a doubt.
  if (run.plan.options.recovery_time == 0 || !IsLocal(run.plan.options)) return;
  run.setup.parts.push_back(std::make_shared<StandstillWatch>(run));
}

}  // namespace cleave
