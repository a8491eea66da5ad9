// Writes the faults that a run would have injected on another machine into test.json, as
// "missing_faults". A fault that was named by itself is no such fault, because it refuses the run.
#include "harness/controller/parts/parts.h"
#include "harness/controller/parts/record_part.h"
#include "harness/plan/mechanisms.h"
#include "harness/plan/running/remote_plan.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/omissions.h"
#include "harness/record/request/run_place.h"
#include "nemesis/package.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

class MissingFaultsPart : public RecordPart {
 public:
  explicit MissingFaultsPart(std::vector<MissingFault> faults) : faults_(std::move(faults)) {}
  void AddTo(Json* test) override { (*test)["missing_faults"] = ToJson(faults_); }

 private:
  std::vector<MissingFault> faults_;
};

std::string WhyFaultIsMissing(const LiveRun& run, const FaultInfo& fault) {
  const Plan& plan = run.plan;
  if (IsLocal(plan.options)) {
    const std::string why = WhyImpossible(fault);
    return why.empty() ? "" : LackOfMachine(why);
  }
  if (run.remote == nullptr) return "it needs the store's machines (--cluster)";
  const auto refused = plan.way_back.refused.find(fault.name);
  const std::string why =
      refused != plan.way_back.refused.end()
          ? refused->second
          : CheckPossibleOn(*run.remote, fault).error_or("it could harm the running store");
  return Redact(why.substr(0, why.find('\n')));
}

}  // namespace

void SetUpMissingFaults(const LiveRun& run) {
  const TestOptions& options = run.plan.options;
  std::vector<MissingFault> faults;
  for (const std::string& name : ExpandPackages(options.packages, options.nodes)) {
    const FaultInfo* const fault = FindFault(name);
    if (fault == nullptr || std::ranges::contains(options.nemesis, name)) continue;
    const std::string why = WhyFaultIsMissing(run, *fault);
    if (!why.empty()) faults.push_back({name, why, true});
  }
  // These take power losses as one of their means, and otherwise only kill.
  const auto does_less = [](const FaultInfo* row) {
    return row->Has(kForcesElections) || (row->Has(kHasFallback) && !row->also_needs.empty());
  };
  const FaultInfo& power = *FindFault("power-loss");
  if (IsLocal(options) && std::ranges::any_of(run.plan.faults, does_less) &&
      !std::ranges::contains(faults, power.name, &MissingFault::fault)) {
    if (const std::string why = WhyFaultIsMissing(run, power); !why.empty())
      faults.push_back({power.name, why});
  }
  if (faults.empty()) return;
  run.setup.parts.push_back(std::make_shared<MissingFaultsPart>(std::move(faults)));
}

}  // namespace cleave
