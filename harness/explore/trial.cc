// See trial.h.
#include "harness/explore/trial.h"

#include <algorithm>
#include <cmath>

#include "harness/base/words.h"
#include "harness/history/requested_fault.h"
#include "nemesis/points/point_fault.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

constexpr double kShortestBeat = 0.4;  // seconds: see nemesis/sequences.h
constexpr double kBeatsPerSequence = 6;
/// The main phase takes this multiple of the time for starting, stopping and judging.
constexpr double kWorkPerOverhead = 3;
constexpr double kIdleSeconds = 20;  // for some dozens of operations

double CountIn(const ChoiceCounts& counts, const std::string& choice) {
  return counts.contains(choice) ? counts.at(choice) : 0;
}

/// Whether every lost write shows. In a register, the next write hides it.
bool KeepsEveryWrite(const std::string& choice) {
  return choice == "workload=set" || choice == "workload=append";
}

class Trial {
 public:
  Trial(const SearchSpace& space, const SearchMemory& memory, const ChoiceCounts& tonight,
        Random& random)
      : space_(space), memory_(memory), tonight_(tonight), random_(random) {}

  ChosenTrial Choose(double most) {
    Set("workload", Pick("workload"));
    const std::string load = PickLoad();
    if (load == "ballast") most = std::max(1.0, most / 2);  // it may take as long as the faults
    // Sequences wait for many answers, which an idle store does not give.
    const std::string order =
        Pick("order", [&load](const auto& value) { return load != "idle" || value == "random"; });
    const std::string rhythm = Pick("rhythm");
    beat_ = std::max(kShortestBeat, memory_.failover) * (rhythm == "slow"   ? 4
                                                         : rhythm == "fast" ? 0.5
                                                                            : 1);
    double seconds = std::max(8.0, kWorkPerOverhead * memory_.overhead);
    if (load == "idle") seconds = std::max(seconds, kIdleSeconds);
    if (order == "sequences") seconds = AddSequences(seconds);
    if (order == "random") seconds = std::max(seconds, AddRandomFaults());
    Set("nemesis", faults_.empty() ? "none" : Join(faults_, ","));
    for (const char* option : {"nodes", "rate", "concurrency", "op-timeout"}) {
      if (load == "idle" && option == std::string_view("rate")) continue;
      const std::string preferred =
          Pick(option, [&](const auto& value) { return value == prefers_[option]; });
      // ChooseTrial has decided against a single node.
      const Filter several = [](const std::string& value) { return value != "1"; };
      Set(option, preferred.empty() ? Pick(option, several) : preferred);
    }
    PickSettings();
    run_.options = run_.options.With(SearchSpace::Load(load));
    run_.options = run_.options.With(space_.Variant(Pick("variant")));
    // A migration, and faults in an order that the user has given, need their usual time.
    const Plan& base = space_.base();
    if (!base.target->steps.empty()) return run_;
    if (order.empty() && !space_.Values("fault").empty())
      seconds = static_cast<double>(base.options.time_limit) / 1e9;
    Set("time-limit", std::to_string(std::lround(std::min(seconds, most))) + "s");
    return run_;
  }

  bool SingleNodeIsDue() { return space_.single() != nullptr && Pick("nodes") == "1"; }

 private:
  using Filter = std::function<bool(const std::string&)>;

  bool Has(const std::string& choice) const { return std::ranges::count(run_.chosen, choice) > 0; }

  /// When it is the turn of a choice: the lowest goes first. Earlier nights count for less than one
  /// round, so that a value that is new does not take over.
  double Turn(const std::string& choice, double weight) {
    const double tonight = CountIn(tonight_, choice), ever = CountIn(memory_.tries, choice);
    const double earlier = std::max(0.0, ever - 2 * tonight);
    if (space_.setup().favour_new)
      weight *= 0.5 + (CountIn(memory_.fruitful, choice) + 1) / (ever + 2);
    const double tries = tonight + (1 + random_.Unit()) / (tonight < 1 ? 2 : 1);
    return tries / weight + earlier / (earlier + weight);
  }

  /// "" if the dimension has no further value that fits.
  std::string Pick(const std::string& dimension, const Filter& fits = nullptr) {
    const std::string prefix = dimension + "=";
    std::pair<double, std::string> best = {HUGE_VAL, ""};
    for (const auto& [value, weight] : space_.Values(dimension)) {
      if (Has(prefix + value) || (fits && !fits(value))) continue;
      best = std::min(best, {Turn(prefix + value, weight), value});
    }
    if (!best.second.empty()) run_.chosen.push_back(prefix + best.second);
    return best.second;
  }

  void Set(const std::string& option, const std::string& value) {
    if (!value.empty() && !space_.Fixed(option)) run_.options.Add(TestOptionNamed(option), value);
  }

  /// Other workloads, such as a lock, may be too slow for thousands of operations.
  std::string PickLoad() {
    const bool quick = space_.Fixed("workload") || Has("workload=register") ||
                       std::ranges::any_of(run_.chosen, KeepsEveryWrite);
    return Pick("load", [quick](const std::string& load) { return quick || load == "steady"; });
  }

  /// Each setting takes its turns by itself, so that their values combine.
  void PickSettings() {
    for (const TargetFlag& flag : space_.base().target->flags) {
      const std::string prefix = flag.name + "=";
      const std::string setting =
          Pick("tuning", [&prefix](const std::string& one) { return one.starts_with(prefix); });
      if (!setting.empty() && setting != flag.name + kUnsetSetting)
        run_.options.Add(TestOptionNamed("set"), setting);
    }
  }

  void SetInterval(double beats) {
    Set("nemesis-interval", std::to_string(100 * std::lround(10 * beats * beat_)) + "ms");
  }

  void AddFaultWithShape(const Filter& fits) {
    const std::string fault = Pick("fault", fits);
    const std::string word =
        Pick("shape", [&](const auto& shape) { return RequestedFault(shape).fault == fault; });
    if (!word.empty()) faults_.push_back(word);
  }

  /// Some runs have no action, because one such as a compaction can also hide a bug.
  void AddActions() {
    if (space_.Values("action").empty()) return;
    for (auto more = random_.Between(0, 2); more > 0; --more) {
      const std::string action =
          Pick("action", [this](const auto& one) { return std::ranges::count(faults_, one) == 0; });
      if (!action.empty()) faults_.push_back(action);
    }
  }

  /// Returns the seconds that they need.
  double AddRandomFaults() {
    constexpr double kBeatsPerFault = 2.5;
    size_t kinds = space_.limits().faults.size();
    if (!space_.Fixed("nemesis")) {
      AddFaultWithShape(nullptr);
      // A store that survives a lost or damaged disk may need all its other nodes for that.
      const auto mixes = [](const std::string& word) {
        return !FindFault(RequestedFault(word).fault)->only_by_name;
      };
      for (auto more = mixes(faults_.at(0)) ? random_.Between(1, 2) : 0; more > 0; --more)
        AddFaultWithShape(mixes);
      if (mixes(faults_[0])) AddActions();
      kinds = faults_.size();
    }
    Set("nemesis-overlap", Pick("nemesis-overlap"));
    SetInterval(kBeatsPerFault);
    const double interval = space_.Fixed("nemesis-interval")
                                ? static_cast<double>(space_.base().options.nemesis_interval) / 1e9
                                : kBeatsPerFault * beat_;
    // A store has dozens of points, and each strike takes a restart.
    constexpr double kSecondsAtPoints = 24;
    const bool at_points = std::ranges::any_of(
        faults_, [](const std::string& word) { return RequestedFault(word).fault == kCrashPoint; });
    return std::max(at_points ? kSecondsAtPoints : 0,
                    interval * static_cast<double>(2 * kinds + 2));
  }

  static const FaultSequence& Named(const std::string& name) {
    return *std::ranges::find(FaultSequences(), name, &FaultSequence::name);
  }

  bool Agrees(const FaultSequence& sequence) const {
    return std::ranges::all_of(sequence.prefers, [this](const auto& wish) {
      return !prefers_.contains(wish.first) || prefers_.at(wish.first) == wish.second;
    });
  }

  void AddFaultsOf(const FaultSequence& sequence) {
    for (const auto& choice : FaultsFor(sequence, space_.limits())) {
      const std::vector<std::string>& faults = choice.second;
      if (std::ranges::find_first_of(faults, faults_) != faults.end()) continue;
      faults_.push_back(faults[random_.Chance(0.5) ? 0 : random_.Below(faults.size())]);
    }
  }

  /// Adds sequences for about so many seconds. Returns a time limit that they will hardly reach.
  double AddSequences(double seconds) {
    const bool better = std::ranges::none_of(run_.chosen, KeepsEveryWrite) &&
                        std::ranges::any_of(space_.Values("workload"), [](const auto& other) {
                          return KeepsEveryWrite("workload=" + other.first);
                        });
    if (better) seconds /= 2;
    const auto count = static_cast<size_t>(std::clamp(
        seconds / (kBeatsPerSequence * std::max(beat_, kShortestBeat)), better ? 2.0 : 5.0, 12.0));
    std::vector<std::string> names;
    while (names.size() < count) {
      const std::string name =
          Pick("sequence", [this](const auto& one) { return Agrees(Named(one)); });
      if (name.empty()) break;
      names.push_back(name);
      prefers_.insert(Named(name).prefers.begin(), Named(name).prefers.end());
      AddFaultsOf(Named(name));
    }
    if (!space_.Fixed("nemesis") && random_.Chance(0.5)) {
      AddFaultWithShape([this](const std::string& fault) {
        const FaultInfo& info = *FindFault(fault);
        const bool takes_nodes = info.strikes == Strikes::kNodes || info.strikes == Strikes::kLinks;
        return !takes_nodes && !info.only_by_name && std::ranges::count(faults_, fault) == 0;
      });
    }
    AddActions();
    Set("sequences", Join(names, ","));
    if (!space_.Fixed("time-limit")) Set("rounds", "1");
    SetInterval(10);
    return std::max(300.0, 4 * kBeatsPerSequence * beat_ * static_cast<double>(count));
  }

  const SearchSpace& space_;
  const SearchMemory& memory_;
  const ChoiceCounts& tonight_;
  Random& random_;
  ChosenTrial run_;
  std::vector<std::string> faults_;
  std::map<std::string, std::string> prefers_;
  double beat_ = 0;
};

}  // namespace

void CountTrial(const ExploredRun& run, ChoiceCounts* counts) {
  const bool thorough = std::ranges::any_of(run.chosen, KeepsEveryWrite);
  for (const std::string& choice : run.chosen) {
    (*counts)[choice] += thorough || !choice.starts_with("sequence=") ? 1 : 0.5;
  }
}

ChosenTrial ChooseTrial(const SearchSpace& space, const SearchMemory& memory,
                        const ChoiceCounts& tonight, double most, Random& random) {
  if (!Trial(space, memory, tonight, random).SingleNodeIsDue())
    return Trial(space, memory, tonight, random).Choose(most);
  ChosenTrial trial = Trial(*space.single(), memory, tonight, random).Choose(most);
  trial.options.Add(TestOptionNamed("nodes"), "1");
  trial.chosen.emplace_back("nodes=1");
  return trial;
}

}  // namespace cleave
