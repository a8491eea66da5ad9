// The kinds of run and the sequences of a search's space: see space.h.
#include <algorithm>
#include <set>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/commands/explore/kind_needs.h"
#include "harness/commands/explore/kinds.h"
#include "harness/commands/explore/space.h"
#include "harness/commands/explore/store_traits.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/plan/plan_storm.h"
#include "nemesis/actions/action.h"
#include "nemesis/points/point_fault.h"
#include "nemesis/registry.h"
#include "nemesis/storm_names.h"
#include "workloads/own/api/api_plan.h"

namespace cleave {

void SearchSpace::AddOrders() {
  const bool given = Fixed("nemesis") && !base_.options.sequences.empty();
  if (Fixed("schedule") || given) return;
  if (Values("fault").empty()) {
    AddKind(kRequestsKind, Has("workload", kApiWorkload));
    return AddKind(kCalmKind, base_.target->steps.empty());
  }
  AddKind(kRandomKind, true);
  AddKind(kOneFaultKind, !base_.options.run.empty() && !Fixed("nemesis"));
  AddOption("nemesis-overlap", {"none", "minority"});
  // Faults that overlap freely can add up to one that the store need not survive.
  const bool careful = std::ranges::any_of(limits_.faults, [this](const std::string& word) {
    const std::string fault = RequestedFault(word).fault;
    return IsAvoided(limits_.avoid, fault, "all") || !limits_.roles.empty() ||
           (Fixed("nemesis") && !MixesFreely(*ResolveFault(word)));
  });
  if (!careful) AddOption("nemesis-overlap", {"any"});
  if (!Fixed("nemesis-interval") && limits_.roles.empty()) {
    for (const char* rhythm : {"fast", "usual", "slow"}) Add("rhythm", rhythm, 1);
  }
  std::string why_not;
  for (const std::string option : {"sequences", "nemesis-overlap", "calm", "during"}) {
    if (Fixed(option)) why_not = Format("--{} asks for random faults", option);
  }
  if (!Fixed("nemesis") && why_not.empty()) AddStrikes();
  if (!limits_.roles.empty()) return AddKindsOfStack(why_not);
  const bool leaderless = OnlyConvergesWithoutLeader(base_);
  const char* const group = leaderless ? kLeaderlessSequences : "all";
  if (why_not.empty() && Fixed("nemesis")) why_not = Refusal("sequences", group);
  for (const FaultSequence& sequence : FaultSequences()) {
    if (sequence.leaderless != leaderless || sequence.by_name) continue;
    if (sequence.on != FaultSequence::kAllNodes) continue;
    const auto suits = [&](const auto& one) { return SuitsSequence(*this, one.first, sequence); };
    const Weighted workloads =
        Fixed("workload") ? Weighted{{base_.options.workload, 1}} : Values("workload");
    if (!sequence.needs.empty() && std::ranges::none_of(workloads, suits)) {
      Add("sequence", sequence.name, 1,
          Format("no workload calls {}", Join(sequence.needs, " or ")));
      continue;
    }
    Add("sequence", sequence.name, 1,
        !why_not.empty() || !FaultsFor(sequence, limits_).empty() ? why_not
        : limits_.nodes < sequence.nodes                          ? "it needs more nodes"
        : IsAvoided(limits_.avoid, sequence.name) ? kNeedNotSurvive
                                                  : "it needs a fault that is left out");
  }
  AddKind(kWrittenKind, !Values("sequence").empty());
  if (!Fixed("nemesis") && why_not.empty()) AddLargeValues();
  AddKind(kMovesKind, why_not.empty() && CanStrikeMoves(*this));
  AddKind(kAimedWritesKind, (leaderless || base_.target->traits.leader.none) && why_not.empty() &&
                                !SequenceOfAimedWrites(*this).empty());
  if (leaderless) return;  // The other kinds of run look for what such a store does not promise.
  for (const char* kind : KindsOfLogs(*this)) AddKind(kind, why_not.empty());
  if (!Fixed("nemesis") && why_not.empty()) AddFocusedKinds();
}

void SearchSpace::AddKind(const char* name, bool possible) {
  if (possible) Add("order", name, 1);
}

/// Other targets can name sizes that suit them in their variants.
void SearchSpace::AddLargeValues() {
  if (!HasTableOfRequests(*base_.target) || base_.options.running || Fixed("rate")) return;
  for (const int size : RunKindNamed(kLargeValuesKind).value_sizes) {
    AddOption("value-size", {std::to_string(size)});
  }
  const bool has_workload = Fixed("workload") || Has("workload", base_.options.workload);
  AddKind(kLargeValuesKind, has_workload && !Values("value-size").empty());
}

void SearchSpace::AddStrikes() {
  const TestRequest storm = OptionsOfStorm(*this, kStrikesKind);
  const std::vector<std::string> avoid = AvoidedOnAnyNode(*base_.target);
  const bool survived = base_.target->faults && SurvivesOne("partition") && SurvivesOne("hold") &&
                        !IsAvoided(avoid, kStorm, kStrikesKind);
  // A single node has no links to hold.
  const bool strikes = limits_.nodes > 1 || !AvoidedInStorm(avoid).contains("kill");
  AddKind(kStrikesKind, survived && strikes && Refusal(storm).empty());
  const auto has_transactions = [](const auto& workload) {
    return SendsKeyedTransactions(workload.first);
  };
  if (!Has("order", kStrikesKind) || !(SendsKeyedTransactions(base_.options.workload) ||
                                       std::ranges::any_of(Values("workload"), has_transactions))) {
    return;
  }
  const RunKind& kind = RunKindNamed(kStrikesKind);
  for (const int keys :
       std::set(kind.keys_of_transactions.begin(), kind.keys_of_transactions.end()))
    AddOption("key-count", {std::to_string(keys)});
  for (const int clients : kind.clients_of_transactions)
    AddOption("concurrency", {std::to_string(clients)});
  AddOption("key-skew", {"0"});
  AddOption("max-txn-length", {"8"});
}

void SearchSpace::AddFocusedKinds() {
  const bool storms = Has("fault", kStorm);
  for (const char* kind : {kLeadersKind, kSnapshotsKind}) {
    AddKind(kind, storms && !base_.target->traits.leader.none &&
                      !IsAvoided(limits_.avoid, kStorm, kind) &&
                      (Fixed("workload") || Has("workload", TestOptions().workload)) &&
                      Refusal(OptionsOfStorm(*this, kind)).empty());
  }
  if (const std::string& variant = base_.target->storms.variant; storms && !variant.empty()) {
    const std::string why_not = Refusal(Variant(variant));
    if (!why_not.empty())
      throw UsageError(Format("the variant in \"storm\" is wrong: {}", why_not));
  }
  AddKind(kPointsKind, std::ranges::any_of(Values("fault"), [](const auto& fault) {
            return StrikesAtPoints(*FindFault(fault.first));
          }));
  AddKind(kMaintenanceKind, std::ranges::any_of(FaultSequences(), [this](const auto& one) {
            return !one.by_name && FaultsFor(one, limits_).contains(kAnyAction);
          }));
  AddKind(kRecoveryKind, Has("sequence", kSequenceOfRecovery) &&
                             (base_.target->single_node || limits_.nodes == 1));
  AddKind(kCalmKind, true);
  AddKind(kRequestsKind, Has("workload", kApiWorkload) || base_.options.workload == kApiWorkload);
}

}  // namespace cleave
