// See trial_faults.h.
#include "harness/explore/trial_faults.h"

#include <algorithm>
#include <cmath>

#include "harness/base/words.h"
#include "harness/controller/plan/plan_actions.h"
#include "harness/history/convergence.h"
#include "harness/history/faults/requested_fault.h"
#include "nemesis/actions/action.h"
#include "nemesis/composed/composed.h"
#include "nemesis/points/point_fault.h"
#include "nemesis/registry.h"
#include "nemesis/storm/storm.h"

namespace cleave {
namespace {

constexpr double kFirstBeat = 0.4, kShortestBeat = 0.2;  // seconds: see sequences.h
constexpr double kBeatsPerFault = 2.5, kBeatsPerSequence = 6, kBeatsPerComposed = 20;
constexpr size_t kSequencesOfSurvey = 3;  // in one run
constexpr double kLongRun = 75;  // seconds
constexpr double kLongestWaitAtPoints = 8;  // seconds; a slow election says nothing about points
constexpr double kSecondsAtPoints = 24;  // a store has dozens, and each strike takes a restart

const FaultInfo& FaultOfWord(const std::string& word) {
  return *FindFault(RequestedFault(word).fault);
}

const FaultSequence& SequenceNamed(const std::string& name) {
  return *std::ranges::find(FaultSequences(), name, &FaultSequence::name);
}

class FaultChooser {
 public:
  explicit FaultChooser(const TrialSoFar& trial)
      : trial_(trial), space_(trial.space), random_(trial.random) {}

  TrialFaults Choose() {
    const std::string& kind = trial_.turns.kind().name;
    const bool calm = kind == kCalmKind || kind == kRequestsKind;
    const std::string rhythm = calm || kind == kStormKind ? "" : Pick("rhythm");
    const bool measured = trial_.failover > 0 && !trial_.turns.opening();
    beat_ = std::max(measured ? kShortestBeat : kFirstBeat, trial_.failover);
    beat_ *= rhythm == "slow" ? 4 : rhythm == "fast" ? 0.5 : 1;
    // Without a leader, a fault must last until conflicts have piled up.
    if (OnlyConverges(space_.base().options.consistency)) {
      beat_ = std::max(beat_, kind == kWrittenKind ? kFirstBeat : 1);
    }
    run_.seconds = trial_.seconds;
    if (kind == kWrittenKind) AddWritten();
    if (kind == kRandomKind) AddRandom();
    if (kind == kComposedKind) AddComposed();
    if (kind == kPointsKind) AddPoints();
    if (kind == kMaintenanceKind) AddMaintenance();
    if (kind == kStormKind) AddStorm();
    if (calm && random_.Chance(0.4)) AddCalmActions();
    std::erase_if(faults_, [this, all = faults_](const std::string& word) {
      return ClashesWithMembership(*space_.base().target, all, RequestedFault(word).fault);
    });
    Set("nemesis", faults_.empty() ? "none" : Join(faults_, ","));
    return run_;
  }

 private:
  std::string Pick(const std::string& dimension, const ChoiceTurns::Filter& fits = nullptr) {
    return trial_.turns.Pick(space_, dimension, fits);
  }
  bool Has(const std::string& word) const { return std::ranges::count(faults_, word) > 0; }
  bool Chooses() const { return !space_.Fixed("nemesis"); }

  void Set(const std::string& option, const std::string& value) {
    if (!value.empty() && !space_.Fixed(option)) run_.options.Add(TestOptionNamed(option), value);
  }

  void SetInterval(double seconds) {
    Set("nemesis-interval", std::to_string(100 * std::lround(10 * seconds)) + "ms");
  }

  void AddFaultWithShape(const ChoiceTurns::Filter& fits) {
    const std::string fault = Pick("fault", fits);
    const std::string word =
        Pick("shape", [&](const auto& shape) { return RequestedFault(shape).fault == fault; });
    if (!word.empty()) faults_.push_back(word);
  }

  void AddActions(int64_t count) {
    for (; count > 0; --count) {
      const std::string action = Pick("action", [this](const auto& one) { return !Has(one); });
      if (!action.empty()) faults_.push_back(action);
    }
  }

  /// Lets the faults strike in a random order, each a few times.
  void Scatter(double interval) {
    SetInterval(interval);
    if (space_.Fixed("nemesis-interval"))
      interval = static_cast<double>(space_.base().options.nemesis_interval) / 1e9;
    const size_t kinds = Chooses() ? faults_.size() : space_.limits().faults.size();
    const bool at_points = std::ranges::any_of(
        faults_, [](const std::string& word) { return StrikesAtPoints(FaultOfWord(word)); });
    run_.seconds = std::max({run_.seconds, at_points ? kSecondsAtPoints : 0,
                             interval * static_cast<double>(2 * kinds + 2)});
  }

  /// A store that survives a lost or damaged disk may need all its other nodes for that.
  static bool Mixes(const std::string& word) { return !FaultOfWord(word).only_by_name; }

  void AddRandom() {
    if (Chooses()) {
      AddFaultWithShape(nullptr);
      const auto is_new = [this](const std::string& fault) {
        return Mixes(fault) && !trial_.turns.Had("fault=" + fault);
      };
      for (auto more = Mixes(faults_.at(0)) ? random_.Between(1, 2) : 0; more > 0; --more) {
        const size_t before = faults_.size();
        AddFaultWithShape(is_new);
        if (faults_.size() == before) AddFaultWithShape(Mixes);
      }
      // Some runs have no action, because one such as a compaction can also hide a bug.
      if (Mixes(faults_[0])) AddActions(random_.Between(0, 2));
    }
    Set("nemesis-overlap", Pick("nemesis-overlap"));
    Scatter(kBeatsPerFault * beat_);
  }

  /// It lasts for the whole run. Beside it may strike a fault that takes no node away, if no run
  /// has had that yet.
  void AddStorm() {
    constexpr double kSecondsOfStorm = 10;
    AddFaultWithShape([](const std::string& fault) { return fault == kStorm; });
    if (trial_.turns.Had(std::string("order=") + kStormKind) && random_.Chance(0.6)) {
      AddFaultWithShape([this](const std::string& fault) {
        const Strikes strikes = FaultOfWord(fault).strikes;
        return (strikes == Strikes::kPackets || strikes == Strikes::kClocks) && Mixes(fault) &&
               !trial_.turns.Had("fault=" + fault);
      });
    }
    run_.seconds = std::clamp(run_.seconds, kSecondsOfStorm, 2 * kSecondsOfStorm);
    SetInterval(run_.seconds / 5);
  }

  void AddPointFault() {
    AddFaultWithShape([](const auto& fault) { return StrikesAtPoints(FaultOfWord(fault)); });
  }

  /// The actions make the store pass the points that its usual work lacks.
  void AddPoints() {
    AddPointFault();
    if (space_.limits().nodes > 1 && random_.Chance(0.3)) {
      AddFaultWithShape(
          [](const auto& fault) { return Mixes(fault) && !StrikesAtPoints(FaultOfWord(fault)); });
    }
    if (random_.Chance(0.7)) AddActions(random_.Between(1, 3));
    // A node stays away for up to an interval, and may miss a whole burst in a long one.
    const bool bursts = std::ranges::count(trial_.turns.chosen(), "load=bursts") > 0;
    // A single node has no election to wait for.
    const double election = space_.limits().nodes > 1 ? kBeatsPerFault * beat_ : 0;
    Scatter(std::clamp(election, bursts ? 5.0 : 1.0, kLongestWaitAtPoints));
  }

  void AddCalmActions() {
    AddActions(random_.Between(1, 2));
    if (!faults_.empty()) Scatter(2);
  }

  /// The time limit is one that they will hardly reach.
  void Play(const std::vector<std::string>& sequences, size_t rounds, double beats,
            double least_seconds = 300) {
    Set("sequences", Join(sequences, ","));
    if (!space_.Fixed("time-limit")) Set("rounds", std::to_string(rounds));
    SetInterval(10 * beat_);
    run_.seconds =
        std::max(least_seconds, 4 * beats * beat_ * static_cast<double>(rounds * sequences.size()));
  }

  size_t CountFor(double seconds, double beats, double least) const {
    const double each =
        beats * std::max(beat_, trial_.turns.opening() ? kFirstBeat : kShortestBeat);
    return static_cast<size_t>(std::clamp(seconds / each, least, 12.0));
  }

  void AddFaultsOf(const FaultSequence& sequence) {
    for (const auto& choice : FaultsFor(sequence, space_.limits())) {
      const std::vector<std::string>& faults = choice.second;
      if (std::ranges::find_first_of(faults, faults_) != faults.end()) continue;
      faults_.push_back(faults[random_.Chance(0.5) ? 0 : random_.Below(faults.size())]);
    }
  }

  bool Agrees(const FaultSequence& sequence) const {
    return std::ranges::all_of(sequence.prefers, [this](const auto& wish) {
      return !run_.prefers.contains(wish.first) || run_.prefers.at(wish.first) == wish.second;
    });
  }

  void AddWritten() {
    const bool better = !trial_.workload.keeps_writes &&
                        std::ranges::any_of(space_.Values("workload"), [](const auto& other) {
                          return TraitsOfWorkload(other.first).keeps_writes;
                        });
    const bool surveys = trial_.turns.surveys();
    size_t count = CountFor(run_.seconds / (better ? 2 : 1), kBeatsPerSequence, better ? 2 : 5);
    if (surveys) count = kSequencesOfSurvey;
    // There are few, and each data type must meet all of them.
    if (OnlyConverges(space_.base().options.consistency)) {
      count = space_.Values("sequence").size();
    }
    const auto fits = [&](const std::string& one) {
      return Agrees(SequenceNamed(one)) && !(surveys && trial_.turns.Tried(one));
    };
    std::vector<std::string> names;
    while (names.size() < count) {
      const std::string name = Pick("sequence", fits);
      if (name.empty()) break;
      names.push_back(name);
      const FaultSequence& sequence = SequenceNamed(name);
      run_.prefers.insert(sequence.prefers.begin(), sequence.prefers.end());
      AddFaultsOf(sequence);
    }
    if (surveys) return Play(names, 1, kBeatsPerSequence);
    if (Chooses() && random_.Chance(0.5)) {
      AddFaultWithShape([this](const std::string& fault) {
        const Strikes strikes = FaultOfWord(fault).strikes;
        // It lasts through a sequence, whose steps would wait in vain for the only node's answers.
        if (FaultOfWord(fault).Has(kCutsClients) && space_.limits().nodes == 1) return false;
        return strikes != Strikes::kNodes && strikes != Strikes::kLinks && Mixes(fault) &&
               !Has(fault);
      });
    }
    AddActions(random_.Between(0, 2));
    Play(names, 1, kBeatsPerSequence);
  }

  void AddComposed() {
    if (Chooses()) {
      const std::set<std::string> possible = ComposableFaults(space_.limits());
      for (const char* fault : {"kill", "partition"}) {
        if (possible.contains(fault)) faults_.emplace_back(fault);
      }
      const std::string further = Pick("fault", [&](const std::string& fault) {
        return possible.contains(fault) && !Has(fault) && !StrikesAtPoints(FaultOfWord(fault));
      });
      if (!further.empty()) faults_.push_back(further);
      if (faults_.empty() || random_.Chance(0.55)) AddPointFault();
      if (faults_.empty() || random_.Chance(0.5)) AddActions(random_.Between(1, 2));
    }
    Play({kComposedSequence}, CountFor(run_.seconds, kBeatsPerComposed, 5), kBeatsPerComposed);
    // Nothing is left uncovered if it ends early, and the next run has other settings.
    run_.seconds = std::max({kLongRun, 2 * trial_.seconds, 3 * kBeatsPerComposed * beat_});
  }

  /// Each action meets each sequence that aims at one. Or crashes come at any time, because what
  /// an action has done may not be on the disk long after its end.
  void AddMaintenance() {
    AddActions(2);
    const size_t actions = faults_.size();
    if (random_.Chance(0.35)) {
      AddFaultWithShape([](const auto& fault) { return FaultOfWord(fault).Has(kMayCrashAll); });
      return Scatter(std::max(2.0, kBeatsPerFault * beat_));
    }
    std::vector<std::string> names;
    for (const auto& [name, weight] : space_.Values("sequence")) {
      if (!FaultsFor(SequenceNamed(name), space_.limits()).contains(kAnyAction)) continue;
      names.push_back(name);
      AddFaultsOf(SequenceNamed(name));
    }
    Play(names, actions + 1, kBeatsPerSequence, kLongRun);  // an action may take minutes
  }

  const TrialSoFar& trial_;
  const SearchSpace& space_;
  Random& random_;
  TrialFaults run_;
  std::vector<std::string> faults_;
  double beat_ = 0;
};

}  // namespace

TrialFaults ChooseTrialFaults(const TrialSoFar& trial) { return FaultChooser(trial).Choose(); }

}  // namespace cleave
