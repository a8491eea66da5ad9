// See way_back.h.
#include "harness/plan/running/way_back.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/status.h"
#include "harness/base/words.h"
#include "harness/cluster/remote/kubernetes/pod_object.h"
#include "harness/cluster/remote/look/fault_risk.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/plan/running/harm_to_store.h"
#include "harness/plan/running/remote_plan.h"
#include "harness/record/request/run_place.h"
#include "nemesis/majority.h"
#include "nemesis/registry.h"
#include "nemesis/sequences/sequences.h"
#include "targets/described/description.h"
#include "targets/described_targets.h"

namespace cleave {
namespace {

constexpr const char* kSayItReturns =
    R"(if it comes back by itself, add "needs_bootstrap": false to "running" in the cluster file)";

void AddIfNew(const std::string& text, std::vector<std::string>* texts) {
  if (!text.empty() && !std::ranges::contains(*texts, text)) texts->push_back(text);
}

bool Concerns(const FaultRisk& risk, const FaultInfo& fault) {
  return std::ranges::contains(MechanismsOnMachines(fault), risk.faults);
}

/// Until the run has asked the probe for the groups, any two nodes may be the majority of one.
int ToleratedBeforeRun(const Plan& plan) {
  const TargetInfo& target = *plan.target;
  DescribedGroups groups;
  if (!target.file.empty() && target.steps.empty()) {
    const std::string& word = plan.options.target;
    const std::string file = IsTargetFile(word) ? word : target.file.string();
    groups = DescriptionOfJson(file, target.content).groups;
  }
  if (groups.fixed.empty() && groups.ask.empty()) return MinorityOf(plan.options.nodes);
  return StoreShape{groups.fixed}.Tolerates();
}

/// Whether the user has asked for this fault on a majority, by a shape, a schedule or a sequence.
bool AsksForMajority(const Plan& plan, const std::string& fault,
                     const std::vector<std::string>& ending) {
  const TestOptions& options = plan.options;
  if (options.nodes == 1) return true;
  const int tolerated = ToleratedBeforeRun(plan);
  if (SchedulesMajority(plan.schedule, options.nodes, tolerated, fault, ending)) return true;
  for (const std::string& word : options.nemesis) {
    if (RequestedFault(word).fault == fault && NamesMajority(word, options.nodes)) return true;
  }
  const SequenceLimits careful = {options.nodes, options.nemesis, MajorityWords({fault})};
  return std::ranges::any_of(FaultSequences(), [&](const FaultSequence& sequence) {
    return std::ranges::contains(options.sequences, sequence.name) &&
           FaultsFor(sequence, careful).empty();
  });
}

/// The owner's word comes first. A single server has no peers to wait for, unless it is known to.
SafetyAnswer NeedsBootstrap(const Plan& plan, const Json& said) {
  if (said == true) return SafetyAnswer::Yes("the cluster file says that it needs a bootstrap");
  const SafetyAnswer& known = plan.target->connect.needs_bootstrap;
  const bool alone = plan.options.nodes == 1 && known.kind() != SafetyAnswer::Kind::kYes;
  return said == false || alone ? SafetyAnswer::No() : known;
}

/// The user has asked for a majority.
void WarnOfBootstrap(const SafetyAnswer& bootstrap, WayBack* way) {
  switch (bootstrap.kind()) {
    case SafetyAnswer::Kind::kYes:
      way->excuse = bootstrap.why();
      return AddIfNew(
          Format("end a majority of the nodes, and may LEAVE THE STORE DOWN: {}", way->excuse),
          &way->actions);
    case SafetyAnswer::Kind::kCannotTell:
      return AddIfNew(
          OpenQuestion{"the store comes back after a majority has ended", bootstrap.why(),
                       "it may stay down until you bootstrap it", kSayItReturns}
              .Words(),
          &way->actions);
    case SafetyAnswer::Kind::kNo: return;
  }
}

/// Returns why a majority may not come back from this fault; "" if the settings are no obstacle.
std::string TakeRisks(const std::vector<FaultRisk>& risks, const ClusterFile& file,
                      const FaultInfo& fault, bool asked, WayBack* way) {
  std::string doubt;
  for (const FaultRisk& risk : risks) {
    if (!Concerns(risk, fault) || risk.harm.kind() == SafetyAnswer::Kind::kNo) continue;
    if (risk.of_majority && doubt.empty()) doubt = risk.harm.why();
    if (risk.of_majority && !asked) continue;
    AddIfNew(risk.Words(), &way->actions);
    if (risk.Refusal().empty()) continue;
    way->refused.try_emplace(
        fault.name,
        file.machines[risk.machine].Title() + ": " + risk.Refusal() +
            (risk.of_majority ? Format("\n  take only a minority, or, {}", kSayItReturns) : ""));
  }
  return doubt;
}

}  // namespace

bool MayEndServers(const FaultInfo& fault, const ClusterFile& file) {
  if (fault.Has(kEndsServers)) return true;
  const Machine& first = file.machines[0];
  const Json& container =
      NamedPart(PodPart(first.pod, "spec/containers"), PodText(first.running, "pod/container"));
  return fault.strikes == Strikes::kNodes && fault.Has(kSilencesNodes) &&
         container.contains("livenessProbe");
}

std::vector<std::string> MajorityWords(const std::vector<std::string>& faults) {
  std::vector<std::string> words;
  for (const std::string& fault : faults) words.push_back(fault + ":majority");
  return words;
}

WayBack FindWayBack(const Plan& plan) {
  const TestOptions& options = plan.options;
  WayBack way = ForeseeHarm(plan);
  if (!OnMachines(options) || !options.running) return way;
  const ClusterFile file =
      WithNeedsOfFaults(WithMembers(FirstMachines(options), options), plan.faults);
  std::vector<std::string> ending;
  for (const FaultInfo* fault : plan.faults) {
    if (MayEndServers(*fault, file)) AddIfNew(fault->name, &ending);
  }
  if (ending.empty()) return way;
  std::vector<FaultRisk> risks = LookAtSettings(file);
  std::erase_if(risks, [&](const FaultRisk& risk) { return file.machines[risk.machine].spared; });
  const Json& said = PodPart(file.machines[0].running, "needs_bootstrap");
  if (said == false || options.nodes == 1) {
    std::erase_if(risks, [](const FaultRisk& risk) { return risk.of_majority; });
  }
  const SafetyAnswer bootstrap = NeedsBootstrap(plan, said);
  std::map<std::string, std::vector<std::string>> limited;  // by the reason
  for (const std::string& fault : ending) {
    const bool asked = AsksForMajority(plan, fault, ending);
    std::string doubt = TakeRisks(risks, file, *FindFault(fault), asked, &way);
    if (bootstrap.kind() != SafetyAnswer::Kind::kNo) doubt = bootstrap.why();
    if (doubt.empty() || way.refused.contains(fault)) continue;
    way.minority_shapes.push_back(fault);
    if (asked) WarnOfBootstrap(bootstrap, &way);
    if (asked || !options.schedule.empty()) continue;
    way.guarded.push_back(fault);
    limited[doubt].push_back(fault);
  }
  for (const auto& [why, names] : limited) {
    way.actions.push_back(
        Format("keep {} to a minority of the nodes, because more may not come back: {}",
               Join(names), why));
  }
  return way;
}

void KeepWayBack(Plan* plan) {
  const WayBack& way = plan->way_back = FindWayBack(*plan);
  const Status kept = KeepPossibleFaults(std::bind_front(&WayBack::Allows, &way), &plan->options);
  if (!kept) throw std::runtime_error(kept.error());
  ResolveFaults(plan);
  if (way.guarded.empty()) return;
  const auto target = std::make_shared<TargetInfo>(*plan->target);
  for (const std::string& word : MajorityWords(way.guarded)) target->avoid.push_back(word);
  plan->target = target;
}

}  // namespace cleave
