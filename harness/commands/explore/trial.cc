// See trial.h. The kind of run comes first, because it lists the values of the other choices.
#include "harness/commands/explore/trial.h"

#include <algorithm>
#include <cmath>

#include "harness/base/format.h"
#include "harness/commands/explore/aims.h"
#include "harness/commands/explore/kind_needs.h"
#include "harness/commands/explore/trial_faults.h"
#include "harness/history/convergence.h"
#include "workloads/own/api/api_plan.h"
#include "workloads/own/own_plan.h"

namespace cleave {
namespace {

constexpr double kIdleSeconds = 20;  // for some dozens of operations

InTurn<std::string> InDecimal(const InTurn<int>& numbers) {
  InTurn<std::string> words;
  for (const int number : numbers) words.push_back(std::to_string(number));
  return words;
}

bool SuitsClass(const WorkloadTraits& workload, WorkloadClass wanted) {
  switch (wanted) {
    case WorkloadClass::kKeepsWrites: return workload.keeps_writes;
    case WorkloadClass::kTransactions: return workload.keeps_writes && workload.keyed;
    case WorkloadClass::kQuick: return workload.quick;
    case WorkloadClass::kIsolation: return workload.needs_no_faults;
    case WorkloadClass::kContended: return workload.quick && workload.keyed;
    case WorkloadClass::kAnyModel: return true;
    case WorkloadClass::kApi: return false;
  }
  return false;
}

class Trial {
 public:
  /// `nodes` is "" if their number does not vary.
  Trial(const SearchSpace& space, const SearchMemory& memory, ChoiceTurns& turns, Random& random,
        std::string nodes)
      : space_(space), memory_(memory), turns_(turns), random_(random), nodes_(std::move(nodes)) {}

  TestRequest Choose(double most) {
    const RunKind& kind = turns_.kind();
    const WorkloadTraits workload = PickWorkload();
    const std::string load = PickLoad(workload);
    if (load == kBallastLoad) most = std::max(1.0, most / 2);  // it may take as long as the faults
    const RunLength& length = turns_.Length();
    double seconds = std::max(length.seconds, length.work_per_overhead * memory_.overhead);
    if (load == kIdleLoad) seconds = std::max(seconds, kIdleSeconds);
    const std::string variant = PickVariant();
    // A single node has no election to wait for.
    const double failover = nodes_ == "1" ? 0 : memory_.FailoverOf(variant) / PickTimeRate(variant);
    const TrialFaults faults =
        ChooseTrialFaults({space_, turns_, random_, failover, seconds, ChosenWorkload()});
    options_ = options_.With(faults.options);
    const auto suits = [&](const std::string& nodes) { return MayHaveNodes(variant, nodes); };
    if (nodes_.empty()) nodes_ = PickOption("nodes", InDecimal(kind.nodes), faults, suits);
    if (load != kIdleLoad) PickOption("rate", InDecimal(kind.rates), faults);
    const bool spread =
        !kind.keys_of_transactions.empty() && SendsKeyedTransactions(ChosenWorkload());
    if (ChosenWorkload() == kApiWorkload && !space_.base().target->api.empty()) {
      Set("concurrency", std::to_string(ClientsOfRequests(*space_.base().target, Nodes())));
    } else {
      const bool crowd = spread && !turns_.IsStrained();
      PickOption("concurrency", InDecimal(crowd ? kind.clients_of_transactions : kind.clients),
                 faults);
    }
    // Operations that time out show nothing.
    const InTurn<std::string> patient = {"2s"};
    if (!kind.patience.empty()) {
      Set("op-timeout", kind.patience);
    } else {
      PickOption("op-timeout", turns_.IsStrained() ? patient : kind.timeouts, faults);
    }
    // A run that has diverged waits for all of this time.
    if (OnlyConverges(Base().consistency)) {
      Set("recovery-time", Format("{}s", kConvergenceTime / kSecond));
    }
    if (workload.keyed && kind.name == kCalmKind) {
      Set("key-count", turns_.PickListed(space_, "key-count", {"0", "3"}));
      Set("ops-per-key", turns_.PickListed(space_, "ops-per-key", {"0", "8"}));
    }
    if (workload.keyed && !kind.keys.empty()) {
      PickOption("key-count", InDecimal(spread ? kind.keys_of_transactions : kind.keys), faults);
      if (spread) {
        PickOption("key-skew", {"0"}, faults);
        PickOption("max-txn-length", {"8"}, faults);  // Only writes to several shards can tear.
      }
      if (ChosenWorkload() != TestOptions().workload)
        PickOption("ops-per-key", {kOpsOfLastingKey}, faults);
    }
    if (!kind.value_sizes.empty()) PickOption("value-size", InDecimal(kind.value_sizes), faults);
    PickSettings();
    options_ = options_.With(SearchSpace::Load(load));
    options_ = options_.With(space_.Variant(variant));
    for (const auto& [name, variants] : space_.base().target->workload_variants) {
      if (options_.options().workload == name || Base().workload == name)
        options_ = options_.With(space_.Variant(Pick(name)));
    }
    if (ChosenWorkload() != kApiWorkload && !kind.SendsOwnRequests() && !turns_.IsEarly()) {
      const std::string beside = turns_.PickListed(space_, "beside", PreferencesOfSearch().beside);
      if (beside != "none") Set("beside", beside);
    }
    // A migration, and faults in an order that the user has given, need their usual time.
    const Plan& base = space_.base();
    if (!base.target->steps.empty()) return options_;
    seconds = faults.seconds;
    if (kind.name.empty() && !space_.Values("fault").empty())
      seconds = static_cast<double>(base.options.time_limit) / 1e9;
    Set("time-limit", Format("{}s", std::lround(std::min(seconds, most))));
    return options_;
  }

 private:
  std::string Pick(const std::string& dimension, const ChoiceTurns::Filter& fits = nullptr,
                   const ChoiceTurns::Weigh& weigh = nullptr) {
    return turns_.Pick(space_, dimension, fits, weigh);
  }

  void Set(const std::string& option, const std::string& value) {
    if (!value.empty() && !space_.Fixed(option)) options_.Add(TestOptionNamed(option), value);
  }

  const TestOptions& Base() const { return space_.base().options; }
  std::string ChosenWorkload() const {
    return space_.setup().request.With(options_).options().workload;
  }
  int Nodes() const { return nodes_.empty() ? Base().nodes : std::stoi(nodes_); }

  /// Sets the value that the faults prefer, if it fits. Returns "" if the option does not vary.
  std::string PickOption(const std::string& option, InTurn<std::string> listed,
                         const TrialFaults& faults, const ChoiceTurns::Filter& fits = nullptr) {
    if (turns_.IsStrained() && listed[0] != "1") listed.resize(1);  // The first is the lightest.
    const std::string wish = faults.prefers.contains(option) ? faults.prefers.at(option) : "";
    if (space_.Has(option, wish) && (!fits || fits(wish))) listed = {wish};
    const std::string value = turns_.PickListed(space_, option, listed, fits);
    Set(option, value);
    return value;
  }

  /// On a store with only registers, the keys that `register` writes once show a loss. Without this
  /// rule, the slow workloads would get these runs too.
  WorkloadClass WantedWorkloads() const {
    using enum WorkloadClass;
    const std::vector<WorkloadClass>& listed = turns_.kind().workloads;
    const WorkloadClass wanted = listed[turns_.RunsOfKind() % listed.size()];
    if (wanted != kKeepsWrites && wanted != kTransactions) return wanted;
    const auto keeps = [](const auto& one) { return TraitsOfWorkload(one.first).keeps_writes; };
    return std::ranges::any_of(space_.Values("workload"), keeps) ? wanted : kQuick;
  }

  WorkloadTraits PickWorkload() {
    const RunKind& kind = turns_.kind();
    if (kind.workloads.empty()) {
      const std::string listed = turns_.PickListed(space_, "workload", {kind.workload});
      if (kind.workload != TestOptions().workload) Set("workload", listed);
      return TraitsOfWorkload(listed);
    }
    const WorkloadClass wanted = WantedWorkloads();
    // The space knows only of this workload that it takes large values.
    const auto fits = [&](const std::string& one) {
      return kind.value_sizes.empty() || one == Base().workload;
    };
    const std::string name = Pick("workload", fits, [&](const auto& one, double weight) {
      if (one == kApiWorkload) return wanted == WorkloadClass::kApi ? weight : 0;
      const WorkloadTraits traits = TraitsOfWorkload(one);
      // Each data type has its own way to merge, so none stands for the others.
      if (OnlyConverges(Base().consistency)) return weight / traits.weight;
      // In an application, each workload reaches other code.
      if (!space_.limits().roles.empty()) return weight / traits.weight;
      const bool declared = weight > traits.weight && wanted != WorkloadClass::kApi;
      if (SuitsClass(traits, wanted) || declared) return weight;
      return weight * PreferencesOfSearch().unsuited_weight;
    });
    Set("workload", name);
    WorkloadTraits traits = TraitsOfWorkload(name.empty() ? Base().workload : name);
    traits.quick = traits.quick || space_.Fixed("workload");
    return traits;
  }

  std::string PickLoad(const WorkloadTraits& workload) {
    // A sequence waits for the answers of every node, which an idle cluster gives slowly.
    const std::string& kind = turns_.kind().name;
    const bool waits = kind != kRandomKind && kind != kPointsKind && nodes_ != "1";
    return turns_.PickListed(space_, "load", turns_.kind().loads, [&](const std::string& load) {
      if (load == kIdleLoad && (waits || workload.rests)) return false;
      return (workload.quick && !turns_.IsStrained()) || load == kSteadyLoad;
    });
  }

  /// If the number of nodes still varies, ChooseTrial has decided against a single node.
  bool MayHaveNodes(const std::string& variant, const std::string& nodes) const {
    return nodes != "1" && space_.VariantFits(variant, std::stoi(nodes));
  }

  /// It comes before the faults, because its timers set their pace.
  std::string PickVariant() {
    const std::string& shortest = space_.base().target->storms.variant;
    const bool storm = turns_.kind().SendsOwnRequests() || turns_.kind().name == kStrikesKind;
    if (storm && !shortest.empty()) return shortest;
    const Weighted& counts = space_.Values("nodes");
    const auto fits = [&](const std::string& one) {
      if (counts.empty()) return space_.VariantFits(one, Nodes());
      return std::ranges::any_of(counts,
                                 [&](const auto& count) { return MayHaveNodes(one, count.first); });
    };
    // Variants mostly shorten the timers, with which a strained store may never elect a leader.
    if (turns_.IsStrained()) return turns_.PickListed(space_, "variant", {"none"}, fits);
    return Pick("variant", fits, [this](const std::string& one, double weight) {
      return one == "none" && turns_.RunsOfKind() < 2 ? 0 : weight;
    });
  }

  /// Some races need many requests within one timeout, so a long search also has the normal rate.
  int PickTimeRate(const std::string& variant) {
    constexpr int kRunsPerNormalOne = 8;
    const int rate = memory_.TimeRateFor(variant);
    const bool is_normal = turns_.tonight().all.begun % kRunsPerNormalOne == kRunsPerNormalOne - 1;
    if (rate == 1 || (is_normal && !turns_.IsEarly()) || !MayHurry(space_)) return 1;
    Set("time-rate", std::to_string(rate));
    return rate;
  }

  /// Each setting takes its turns by itself, so that their values combine.
  void PickSettings() {
    for (const auto& choices : ChoicesOfOwnWorkload(*space_.base().target, ChosenWorkload())) {
      const std::string setting =
          Pick("setting", [&](const auto& one) { return std::ranges::contains(choices, one); });
      if (!setting.empty()) options_.Add(TestOptionNamed("set"), setting);
    }
    const std::vector<Thresholds>& thresholds = turns_.kind().thresholds;
    const bool small = thresholds[turns_.RunsOfKind() % thresholds.size()] == Thresholds::kSmall;
    for (const TargetFlag& flag : space_.base().target->flags) {
      if (flag.tries.empty()) continue;
      const std::string prefix = flag.name + "=", unset = flag.name + kUnsetSetting;
      // A setting with one value is a switch, and the work that it causes can also hide a bug.
      const std::string setting = Pick("tuning", [&](const std::string& one) {
        return small && flag.tries.size() > 1 ? one == prefix + flag.tries[0]
                                              : one.starts_with(prefix);
      });
      if (!setting.empty() && setting != unset) options_.Add(TestOptionNamed("set"), setting);
    }
  }

  const SearchSpace& space_;
  const SearchMemory& memory_;
  ChoiceTurns& turns_;
  Random& random_;
  std::string nodes_;
  TestRequest options_;
};

std::string PickKind(const SearchSpace& space, ChoiceTurns& turns) {
  const auto pick = [&](const char* wanted) {
    return turns.Pick(space, "order", [wanted](const std::string& kind) { return kind == wanted; });
  };
  if (!NamedFaultDue(space, turns.tonight()).empty()) {
    turns.Aim(kAimAtNamedFault);
    return pick(kRandomKind);
  }
  if (!SequencesAfterLateSync(space, turns.tonight()).empty()) {
    turns.Aim(kAimAtLateSync);
    const bool storm = space.Has("order", kLeadersKind) && space.Has("shape", kSlowDisks);
    return pick(storm ? kLeadersKind : kWrittenKind);
  }
  // These runs are long, so they come first only if the store is mainly a log.
  InTurn<std::string> kinds;
  for (const char* kind : {kLateRequestsKind, kLastReplicaKind}) {
    if (space.Has("order", kind) && HasMainDataType(space, kind)) kinds.emplace_back(kind);
  }
  const bool logs_first = turns.tonight().all.begun < std::ssize(kinds);
  if (space.Has("order", kMovesKind) && ShareOfKind(turns.tonight(), kMovesKind) <= 0.5 &&
      !logs_first) {
    return pick(kMovesKind);
  }
  if (StrikesAreDue(space, turns.tonight(), turns.Length().share_of_strikes) && !logs_first) {
    turns.Aim(kAimAtRequests);
    return pick(kStrikesKind);
  }
  bool isolation = TraitsOfWorkload(space.base().options.workload).needs_no_faults;
  for (const auto& one : space.Values("workload")) {
    isolation = isolation || TraitsOfWorkload(one.first).needs_no_faults;
  }
  // Each workload of an application first meets the usual faults of each role.
  kinds.insert(kinds.end(), std::max<size_t>(1, space.Values("workload").size()), kRolesKind);
  // A bug is likelier in the user's command than in the store, so these runs come first.
  constexpr size_t kFirstRunsOfCommands = 3;
  kinds.insert(kinds.end(), kFirstRunsOfCommands, kOneFaultKind);
  for (const std::string& kind : PreferencesOfSearch().kinds) {
    if (space.Has("order", kind)) kinds.emplace_back(kOneFaultKind);
    kinds.push_back(kind);
    if (isolation && space.Has("order", kind)) kinds.emplace_back(kCalmKind);
  }
  // These runs are long, and a store may have no elections, or no snapshots within reach.
  return turns.PickListed(space, "order", kinds, [&](const std::string& kind) {
    const ChoiceCounts::Count& count = turns.tonight().Of("order=" + kind);
    return !RunKindNamed(kind).SendsOwnRequests() ||
           (count.missed <= count.ended && !ShowsNoLeader(space, turns.tonight()));
  });
}

ChosenTrial ChooseInSpace(const SearchSpace& space, const SearchMemory& memory, ChoiceTurns& turns,
                          double most, double most_of_storm, Random& random) {
  const std::string kind = PickKind(space, turns);
  if (turns.kind().SendsOwnRequests()) most = std::min(most, most_of_storm);
  const SearchSpace* single = space.single();
  const bool alone =
      single != nullptr && turns.aim().empty() && (kind.empty() || single->Has("order", kind)) &&
      ChoiceTurns(turns).PickListed(space, "nodes", InDecimal(turns.kind().nodes)) == "1";
  if (!alone) {
    const bool fixed = space.Values("nodes").empty() && space.base().options.nodes == 1;
    const TestRequest options = Trial(space, memory, turns, random, fixed ? "1" : "").Choose(most);
    return {options, turns.chosen()};
  }
  turns.PickListed(space, "nodes", {"1"});
  ChosenTrial trial = {Trial(*single, memory, turns, random, "1").Choose(most), turns.chosen()};
  trial.options.Add(TestOptionNamed("nodes"), "1");
  return trial;
}

}  // namespace

ChosenTrial ChooseTrial(const SearchSpace& space, const SearchMemory& memory,
                        const ChoiceCounts& tonight, double most, Random& random,
                        double most_of_storm) {
  ChoiceTurns turns(memory, tonight, random);
  const std::string rare = turns.IsEarly() ? "" : turns.Pick(space, "rare-variant");
  const auto choose_in = [&](const SearchSpace& some) {
    return ChooseInSpace(some, memory, turns, most, most_of_storm, random);
  };
  if (rare.empty() || rare == "none") return choose_in(space);
  ChosenTrial trial = choose_in(space.WithRareVariant(rare));
  trial.options = space.RareVariant(rare).With(trial.options);
  return trial;
}

}  // namespace cleave
