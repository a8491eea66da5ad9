// See play_sequences.h.
#include "harness/plan/play_sequences.h"

#include <algorithm>
#include <set>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/history/convergence.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/run/faults/membership_action.h"
#include "nemesis/actions/action.h"
#include "nemesis/package.h"
#include "nemesis/registry.h"
#include "nemesis/sequences/sequences.h"
#include "targets/registry.h"
#include "workloads/own/api/api_plan.h"
#include "workloads/registry.h"

namespace cleave {
namespace {

void RequireBackground(const std::string& word) {
  const RequestedFault requested(word);
  const FaultInfo* info = ResolveFault(word);
  if (info == nullptr) return;  // ValidateNemesis says so
  const bool role = requested.shape && !std::ranges::contains(info->shapes, *requested.shape);
  if (role || !MixesFreely(*info)) {
    throw UsageError(Format("--sequences cannot be combined with --nemesis {}", word));
  }
}

std::set<std::string> FaultsInSequences(const std::vector<std::string>& names,
                                        const SequenceLimits& limits) {
  std::set<std::string> faults;
  for (const FaultSequence* sequence : ChooseSequences(names, limits)) {
    for (const auto& choice : FaultsFor(*sequence, limits)) faults.insert_range(choice.second);
  }
  return faults;
}

}  // namespace

bool IsLeaderless(const TargetInfo& target, const TestOptions& options) {
  // Files that say nothing keep the sequences that test convergence.
  return target.traits.leader.none || PromisesOnlyConvergence(target, options);
}

bool PromisesOnlyConvergence(const TargetInfo& target, const TestOptions& options) {
  if (!options.consistency.empty()) return OnlyConverges(options.consistency);
  const WorkloadInfo* const workload = FindWorkload(options.workload);
  const std::string type = workload == nullptr ? "" : workload->make({}).interface;
  return OnlyConverges(PromiseOf(target, type, options.target_flags));
}

bool HasSequences(const TargetInfo& target, const TestOptions& options) {
  return !ChooseSequences(options.sequences,
                          {options.nodes, options.nemesis, target.avoid, target.stack})
              .empty();
}

void LeaveOutAvoided(const TargetInfo& target, TestOptions* options) {
  const std::vector<std::string> anywhere = AvoidedOnAnyNode(target);
  if (anywhere.empty()) return;
  const SequenceLimits limits = {options->nodes, options->nemesis, target.avoid, target.stack};
  std::vector<std::string> words;
  for (const std::string& fault : options->nemesis) {
    std::vector<std::string> left = ShapesLeft(fault, {options->nodes, {}, anywhere});
    if (left == ShapesLeft(fault, {options->nodes, {}})) {
      words.push_back(fault);
    } else if (!options->sequences.empty()) {
      // The steps of a sequence keep to the limits, but a fault that none uses would strike freely.
      if (FaultsInSequences(options->sequences, limits).contains(fault)) words.push_back(fault);
    } else if (left == ShapesLeft(fault, {options->nodes, {}, target.avoid})) {
      words.append_range(left);
    } else {
      for (const StackRole& role : target.stack) {
        if (!RoleSurvives(role, fault, target.avoid)) continue;
        words.push_back(Format("{}:{}:one", fault, role.name));
      }
    }
  }
  options->nemesis = std::move(words);
}

std::vector<std::string> FaultsOfSequences(const TargetInfo& target, const TestOptions& options) {
  SequenceLimits limits{options.nodes, ExpandPackages({"all"}, options.nodes), target.avoid,
                        target.stack};
  for (const FaultSequence& sequence : FaultSequences()) {
    if (!std::ranges::contains(options.sequences, sequence.name)) continue;
    for (const Json& step : sequence.steps) {
      const std::string fault = step.value("start", "");
      if (fault == kMembership || fault == "replace") limits.faults.push_back(fault);
    }
  }
  std::vector<std::string> faults;
  for (const FaultSequence* sequence : ChooseSequences(options.sequences, limits)) {
    for (const auto& choice : FaultsFor(*sequence, limits)) {
      if (!std::ranges::contains(faults, choice.second[0])) faults.push_back(choice.second[0]);
    }
  }
  return faults;
}

void RequireAvoidable(const std::vector<std::string>& avoid) {
  if (avoid.empty()) return;
  std::vector<std::string> known = Packages();
  std::erase(known, "all");
  for (const FaultInfo& fault : FaultsAndActions()) known.push_back(fault.name);
  known.insert(known.end(), {kAllActions, kTargetDefaults, kApiWorkload});
  for (const FaultSequence& sequence : FaultSequences()) known.push_back(sequence.name);
  for (const WorkloadInfo& workload : Workloads()) known.push_back(workload.name);
  for (const std::string& word : avoid) {
    const RequestedFault requested(word);
    const FaultInfo* info = FindFault(requested.fault);
    if (info == nullptr && !std::ranges::contains(known, word)) {
      throw UsageError(UnknownWord("name to avoid", word, known));
    }
    if (info != nullptr && requested.shape &&
        !std::ranges::contains(info->shapes, *requested.shape)) {
      throw UsageError(
          UnknownWord(Format("selector of fault {}", info->name), *requested.shape, info->shapes));
    }
  }
}

void PlanSequences(const TargetInfo& target, TestOptions* options) {
  RequireAvoidable(target.avoid);
  if (!options->schedule.empty()) options->rounds = 0;
  if (!options->schedule.empty() || !HasSequences(target, *options)) options->sequences.clear();
  if (options->sequences.empty()) {
    if (options->rounds == 0 || AnyFaultHas(options->nemesis, kSendsRequests)) return;
    throw UsageError("--rounds needs --sequences, and their faults, or --nemesis storm:leaders");
  }
  if (options->calm > 0 || !options->during.empty() ||
      options->nemesis_overlap != TestOptions{}.nemesis_overlap) {
    throw UsageError(
        "--calm, --during and --nemesis-overlap are for random faults, not for --sequences");
  }
  const SequenceLimits limits = {options->nodes, options->nemesis, target.avoid, target.stack};
  std::vector<std::string> backgrounds = options->nemesis;
  for (const FaultSequence* sequence : ChooseSequences(options->sequences, limits)) {
    for (const auto& choice : FaultsFor(*sequence, limits)) std::erase(backgrounds, choice.first);
  }
  for (const std::string& word : backgrounds) RequireBackground(word);
}

}  // namespace cleave
