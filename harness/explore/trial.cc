// See trial.h. The kind of run comes first, because it weighs all other choices.
#include "harness/explore/trial.h"

#include <algorithm>
#include <cmath>

#include "harness/base/words.h"
#include "harness/explore/trial_faults.h"
#include "harness/history/convergence.h"
#include "workloads/own/api/api_plan.h"
#include "workloads/own/own_plan.h"

namespace cleave {
namespace {

/// The main phase takes this multiple of the time for starting, stopping and judging.
constexpr double kWorkPerOverhead = 3;
constexpr double kIdleSeconds = 20;  // for some dozens of operations

class Trial {
 public:
  /// `nodes` is "" if their number does not vary.
  Trial(const SearchSpace& space, const SearchMemory& memory, ChoiceTurns& turns, Random& random,
        std::string nodes)
      : space_(space), memory_(memory), turns_(turns), random_(random), nodes_(std::move(nodes)) {}

  TestRequest Choose(double most) {
    const WorkloadTraits workload = PickWorkload();
    const std::string load = PickLoad(workload);
    if (load == "ballast") most = std::max(1.0, most / 2);  // it may take as long as the faults
    double seconds = std::max(8.0, kWorkPerOverhead * memory_.overhead);
    if (load == "idle") seconds = std::max(seconds, kIdleSeconds);
    const std::string variant = PickVariant();
    const TrialFaults faults = ChooseTrialFaults(
        {space_, turns_, random_, workload, memory_.FailoverOf(variant), seconds});
    options_ = options_.With(faults.options);
    const auto suits = [&](const std::string& nodes) { return MayHaveNodes(variant, nodes); };
    if (const std::string nodes = PickOption("nodes", faults, suits); !nodes.empty()) {
      nodes_ = nodes;
    }
    if (load != "idle") PickOption("rate", faults);
    if (ChosenWorkload() == kApiWorkload && !space_.base().target->api.empty()) {
      Set("concurrency", std::to_string(ClientsOfRequests(*space_.base().target, Nodes())));
    } else if (Storms()) {
      Set("concurrency", std::to_string(Nodes()));
    } else {
      PickOption("concurrency", faults);
    }
    PickOption("op-timeout", faults);
    // A run that has diverged waits for all of this time.
    if (OnlyConverges(Base().consistency)) {
      Set("recovery-time", std::to_string(kConvergenceTime / kSecond) + "s");
    }
    if (workload.keyed && turns_.kind().name == kCalmKind) {
      for (const char* option : {"key-count", "ops-per-key"}) Set(option, Pick(option));
    }
    PickSettings(load == "idle");
    options_ = options_.With(SearchSpace::Load(load));
    options_ = options_.With(space_.Variant(variant));
    for (const auto& [name, variants] : space_.base().target->workload_variants) {
      if (options_.options().workload == name || Base().workload == name)
        options_ = options_.With(space_.Variant(Pick(name)));
    }
    const auto fits = [this](const std::string& beside) {
      return beside == "none" || options_.options().workload != kApiWorkload;
    };
    if (const std::string beside = Pick("beside", fits); beside != "none") Set("beside", beside);
    // A migration, and faults in an order that the user has given, need their usual time.
    const Plan& base = space_.base();
    if (!base.target->steps.empty()) return options_;
    seconds = faults.seconds;
    if (turns_.kind().name.empty() && !space_.Values("fault").empty())
      seconds = static_cast<double>(base.options.time_limit) / 1e9;
    Set("time-limit", std::to_string(std::lround(std::min(seconds, most))) + "s");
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

  bool Storms() const { return turns_.kind().name == kStormKind; }
  const TestOptions& Base() const { return space_.base().options; }
  std::string ChosenWorkload() const {
    return space_.setup().request.With(options_).options().workload;
  }
  int Nodes() const { return nodes_.empty() ? Base().nodes : std::stoi(nodes_); }

  /// Sets the value that the faults prefer, if it fits. Returns "" if the option does not vary.
  std::string PickOption(const std::string& option, const TrialFaults& faults,
                         const ChoiceTurns::Filter& fits = nullptr) {
    const std::string wish = faults.prefers.contains(option) ? faults.prefers.at(option) : "";
    std::string value;
    if (!wish.empty() && (!fits || fits(wish))) {
      value = Pick(option, [&wish](const auto& one) { return one == wish; });
    }
    if (value.empty()) value = Pick(option, fits);
    Set(option, value);
    return value;
  }

  WorkloadTraits PickWorkload() {
    const RunKind& kind = turns_.kind();
    // The calm runs are left to the workloads with a model.
    const auto fits = [&](const std::string& one) {
      if (kind.name == kRequestsKind) return one == kApiWorkload;
      return one != kApiWorkload || kind.name != kCalmKind || space_.Fixed("nemesis");
    };
    const std::string name = Pick("workload", fits, [&](const auto& one, double weight) -> double {
      const WorkloadTraits traits = TraitsOfWorkload(one);
      // Each data type has its own way to merge. Registers have a second workload, with deletes.
      if (OnlyConverges(Base().consistency)) return traits.keyed ? 1 : 3;
      // A sequence that runs only once needs a workload in which every lost write shows.
      if (turns_.surveys() && !(traits.keeps_writes && traits.quick)) return weight / 20;
      // The bursts of a chase go to registers.
      if (Storms())
        return traits.keeps_writes && traits.quick ? 2 : traits.keyed && traits.quick ? 1 : 0.05;
      const bool declared = weight > traits.weight;
      if (kind.name == kCalmKind && traits.needs_no_faults) return 16 * weight;
      return kind.crashes && !traits.keeps_writes && !declared ? weight / 4 : weight;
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
    return Pick("load", [&](const std::string& load) {
      if (load == "idle" && (waits || workload.rests)) return false;
      return workload.quick || load == "steady";
    });
  }

  /// If the number of nodes still varies, ChooseTrial has decided against a single node.
  bool MayHaveNodes(const std::string& variant, const std::string& nodes) const {
    return nodes != "1" && space_.VariantFits(variant, std::stoi(nodes));
  }

  /// It comes before the faults, because its timers set their pace.
  std::string PickVariant() {
    const std::string& shortest = space_.base().target->storms.variant;
    if (Storms() && !shortest.empty()) return shortest;
    const Weighted& counts = space_.Values("nodes");
    return Pick("variant", [&](const std::string& one) {
      if (counts.empty()) return space_.VariantFits(one, Nodes());
      return std::ranges::any_of(counts,
                                 [&](const auto& count) { return MayHaveNodes(one, count.first); });
    });
  }

  /// Each setting takes its turns by itself, so that their values combine.
  void PickSettings(bool idle) {
    for (const auto& choices : ChoicesOfOwnWorkload(*space_.base().target, ChosenWorkload())) {
      const std::string setting =
          Pick("setting", [&](const auto& one) { return std::ranges::count(choices, one) > 0; });
      if (!setting.empty()) options_.Add(TestOptionNamed("set"), setting);
    }
    for (const TargetFlag& flag : space_.base().target->flags) {
      if (flag.tries.empty()) continue;
      const std::string prefix = flag.name + "=", unset = flag.name + kUnsetSetting;
      const std::string least = prefix + std::ranges::min(flag.tries, {}, [](const auto& value) {
                                  return std::strtod(value.c_str(), nullptr);
                                });
      const auto weigh = [&](const std::string& one, double weight) {
        // A setting with one value is a switch, and the work that it causes can also hide a bug.
        if (flag.tries.size() == 1) return 1.0;
        if (!turns_.kind().crashes) return weight;
        return one != least ? 1.0 : idle ? 10.0 : 4.0;
      };
      const std::string setting = Pick(
          "tuning", [&prefix](const auto& one) { return one.starts_with(prefix); }, weigh);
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

ChosenTrial ChooseInSpace(const SearchSpace& space, const SearchMemory& memory, ChoiceTurns& turns,
                          double most, Random& random) {
  const auto is_storm = [](const std::string& order) { return order == kStormKind; };
  std::string kind;
  if (!turns.Had(std::string("order=") + kStormKind)) kind = turns.Pick(space, "order", is_storm);
  if (kind.empty()) kind = turns.Pick(space, "order");
  const SearchSpace* single = space.single();
  const bool alone = single != nullptr &&
                     (kind.empty() || std::ranges::count(single->Values("order"), kind,
                                                         &Weighted::value_type::first) > 0) &&
                     ChoiceTurns(turns).Pick(space, "nodes") == "1";
  if (!alone) {
    const bool fixed = space.Values("nodes").empty() && space.base().options.nodes == 1;
    const TestRequest options = Trial(space, memory, turns, random, fixed ? "1" : "").Choose(most);
    return {options, turns.chosen()};
  }
  turns.TakeSingleNode();
  ChosenTrial trial = {Trial(*single, memory, turns, random, "1").Choose(most), turns.chosen()};
  trial.options.Add(TestOptionNamed("nodes"), "1");
  return trial;
}

}  // namespace

ChosenTrial ChooseTrial(const SearchSpace& space, const SearchMemory& memory,
                        const ChoiceCounts& tonight, double most, Random& random) {
  ChoiceTurns turns(space, memory, tonight, random);
  const bool plain = turns.opening() || HasUntriedSequence(space, tonight);
  const std::string rare = plain ? "" : turns.Pick(space, "rare-variant");
  if (rare.empty() || rare == "none") return ChooseInSpace(space, memory, turns, most, random);
  ChosenTrial trial = ChooseInSpace(space.WithRareVariant(rare), memory, turns, most, random);
  trial.options = space.RareVariant(rare).With(trial.options);
  return trial;
}

}  // namespace cleave
