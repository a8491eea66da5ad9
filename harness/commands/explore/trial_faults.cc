// See trial_faults.h.
#include "harness/commands/explore/trial_faults.h"

#include <algorithm>
#include <cmath>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/commands/explore/aims.h"
#include "harness/commands/explore/kind_needs.h"
#include "harness/history/convergence.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/plan/plan_actions.h"
#include "harness/run/nodes/shard_mover.h"
#include "nemesis/actions/action.h"
#include "nemesis/points/log_stall_fault.h"
#include "nemesis/points/point_fault.h"
#include "nemesis/registry.h"
#include "nemesis/sequences/move_faults.h"

namespace cleave {
namespace {

constexpr double kBeatsPerFault = 2.5, kBeatsPerSequence = 6;
constexpr double kLongestWaitAtPoints = 8;  // seconds; a slow election says nothing about points

const FaultInfo& FaultOfWord(const std::string& word) { return *ResolveFault(word); }

class FaultChooser {
 public:
  explicit FaultChooser(const TrialSoFar& trial)
      : trial_(trial), space_(trial.space), turns_(trial.turns), random_(trial.random) {}

  TrialFaults Choose() {
    const std::string& kind = turns_.kind().name;
    if (turns_.kind().SendsOwnRequests()) return ChooseLeaderStorm();
    if (kind == kStrikesKind) return ChooseStrikes();
    const bool calm = kind == kCalmKind || kind == kRequestsKind;
    const std::string rhythm =
        calm ? "" : turns_.PickListed(space_, "rhythm", PreferencesOfSearch().rhythms);
    beat_ = BeatOfTrial(trial_, rhythm);
    run_.seconds = trial_.seconds;
    if (kind == kWrittenKind) AddWritten();
    if (kind == kRolesKind) AddTurnsOfRoles();
    if (kind == kRandomKind) AddRandom();
    if (kind == kOneFaultKind) AddOneFault();
    if (kind == kPointsKind) AddPoints();
    if (kind == kMaintenanceKind) AddMaintenance();
    if (kind == kMovesKind) AddMoves();
    if (kind == kAimedWritesKind) AddAimedWrites();
    if (kind == kLastReplicaKind || kind == kLateRequestsKind) AddSequenceOfLogs(kind);
    if (kind == kRecoveryKind) AddRecovery();
    if (kind == kLargeValuesKind) AddRestarts();
    if (calm && random_.Chance(0.4)) AddCalmActions();
    // A sequence may restart all nodes, so it gets longer than a storm.
    const TestOptions& base = space_.base().options;
    const bool plays = kind == kWrittenKind || !base.sequences.empty();
    if (plays && !OnlyConverges(base.consistency))
      ShortenRecovery(static_cast<double>(base.recovery_time) / 2e9);
    MayAddStalls();
    std::erase_if(faults_, [this, all = faults_](const std::string& word) {
      return ClashesWithMembership(*space_.base().target, all, word);
    });
    Set("nemesis", faults_.empty() ? "none" : Join(faults_, ","));
    return run_;
  }

 private:
  std::string Pick(const std::string& dimension, const ChoiceTurns::Filter& fits = nullptr) {
    return turns_.Pick(space_, dimension, fits);
  }
  bool Has(const std::string& word) const { return std::ranges::contains(faults_, word); }
  bool Chooses() const { return !space_.Fixed("nemesis"); }

  void Set(const std::string& option, const std::string& value) {
    if (!value.empty() && !space_.Fixed(option)) run_.options.Add(TestOptionNamed(option), value);
  }

  void SetInterval(double seconds) {
    Set("nemesis-interval", Format("{}ms", 100 * std::lround(10 * seconds)));
  }

  /// Stalls at log lines test nothing if the server is silent, so they only join other faults.
  void AddShapeOf(const std::string& fault) {
    const std::string word = turns_.Pick(
        space_, "shape", [&](const auto& shape) { return RequestedFault(shape).fault == fault; },
        [](const std::string& shape, double weight) {
          return FaultOfWord(shape).Has(kOnlySharpens) ? 0 : weight;
        });
    if (!word.empty()) faults_.push_back(word);
  }

  void AddFaultWithShape(const ChoiceTurns::Filter& fits) { AddShapeOf(Pick("fault", fits)); }

  /// The first run of a kind takes the likely outcome, because a short search may have no second.
  bool Draws(double chance) {
    return turns_.RunsOfKind() == 0 ? chance >= 0.5 : random_.Chance(chance);
  }

  /// With this chance, adds one of these faults with their shapes. Returns whether it did.
  bool MayAdd(double chance, const std::set<std::string>& words) {
    if (!Draws(chance)) return false;
    const std::string word = Pick("shape", [&](const auto& one) { return words.contains(one); });
    if (!word.empty()) faults_.push_back(word);
    return !word.empty();
  }

  void MayAddStalls() {
    const std::vector<bool>& stalls = turns_.kind().stalls;
    const bool has_stalls = std::ranges::any_of(
        faults_, [](const std::string& word) { return RequestedFault(word).fault == kStallPoint; });
    if (stalls[turns_.RunsOfKind() % stalls.size()] && !has_stalls && turns_.aim().empty()) {
      MayAdd(1, {kLogStalls});
    }
  }

  /// An action that takes a node away needs a healthy cluster, and may outlast a short run.
  void AddActions(int64_t count) {
    const size_t before = faults_.size();
    const auto fits = [&](const std::string& name) {
      const StoreAction& action = *FindAction(space_.base().target->actions, name);
      const bool removes = action.changes_members || action.then == StoreAction::kReplace;
      // Only the first may remove members, because two such actions clash.
      return !Has(name) && !(removes && (turns_.IsEarly() || faults_.size() > before));
    };
    for (; count > 0; --count) {
      const std::string action = Pick("action", fits);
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
    run_.seconds = std::max({run_.seconds, at_points ? turns_.Length().seconds_at_points : 0,
                             interval * static_cast<double>(2 * kinds + 2)});
  }

  static bool Mixes(const std::string& word) { return MixesFreely(FaultOfWord(word)); }

  /// The fault is alone, so that the run says something about it.
  void AddNamed() {
    const std::string word = NamedFaultDue(space_, turns_.tonight());
    Pick("fault", [&](const std::string& one) { return one == RequestedFault(word).fault; });
    MayAdd(1, {word});
    run_.seconds = std::max(run_.seconds, PreferencesOfSearch().late.seconds);
    Scatter(std::max(0.5, beat_));
  }

  void AddRandom() {
    if (turns_.aim() == kAimAtNamedFault) return AddNamed();
    if (Chooses()) {
      AddFaultWithShape(
          [](const std::string& fault) { return !FaultOfWord(fault).Has(kForcesElections); });
      for (auto more = Mixes(faults_.at(0)) ? random_.Between(1, 2) : 0; more > 0; --more) {
        AddFaultWithShape(Mixes);
      }
      // Some runs have no action, because one such as a compaction can also hide a bug.
      if (Mixes(faults_[0])) AddActions(random_.Between(0, 2));
    }
    Set("nemesis-overlap", Pick("nemesis-overlap"));
    run_.seconds = std::max(run_.seconds, PreferencesOfSearch().late.seconds);  // They must meet.
    Scatter(kBeatsPerFault * beat_);
  }

  /// A command is usually on the leader, or on the only node.
  void AddOneFault() {
    const std::string fault = turns_.PickListed(space_, "fault", turns_.kind().faults);
    if (!MayAdd(1, {fault + ":leader"})) AddShapeOf(fault);
    ShortenRecovery();
    Scatter(std::max(1.0, kBeatsPerFault * beat_));
  }

  /// A short search must outlast a majority or a shard that is stuck. A slow store still gets
  /// several times its longest election, and ten times its start. The first call decides, because
  /// a run refuses an option that is given twice.
  void ShortenRecovery(double seconds = 20) {
    constexpr double kFailoversPerRecovery = 10;
    if (run_.options.Has(&TestOptions::recovery_time)) return;
    // A queue may take much longer than a failover to hand a dead worker's job to another worker.
    if (!space_.base().target->traits.effects.empty()) return;
    const double recovery = std::max(seconds, kFailoversPerRecovery * trial_.failover);
    Set("recovery-time", Format("{}s", std::lround(recovery)));
  }

  /// About half of the storms get one or two.
  void AddCompanions() {
    if (space_.base().options.nemesis_overlap == "none") return;
    if (turns_.aim() == kAimAtLateSync) return void(MayAdd(1, {kSlowDisks}));
    const InTurn<std::vector<std::string>>& first = turns_.kind().companions;
    const size_t aimed = turns_.tonight().Of(kAimAtLateSync).by_kind.count(turns_.kind().name);
    const size_t run = turns_.RunsOfKind() - aimed;
    const bool listed = run < first.size();
    const std::vector<std::string>& words = listed ? first[run] : PreferencesOfSearch().companions;
    const int64_t count = listed ? std::ssize(words) : random_.Between(-1, 2);
    for (int64_t i = 0; i < count; ++i) MayAdd(1, {words.begin(), words.end()});
  }

  TrialFaults ChooseLeaderStorm() {
    constexpr double kMostSecondsOfRound = 30;
    AddCompanions();
    run_.options = OptionsOfStorm(space_, turns_.kind().name, faults_);
    if (!space_.Fixed("time-limit")) Set("rounds", std::to_string(turns_.Length().rounds));
    ShortenRecovery();
    SetInterval(0.5);
    run_.seconds = kMostSecondsOfRound * turns_.Length().rounds;
    return run_;
  }

  TrialFaults ChooseStrikes() {
    MayAddStalls();
    run_.options = OptionsOfStorm(space_, kStrikesKind, faults_);
    // A store that only converges keeps its whole recovery time, in which the replicas must agree.
    if (!OnlyConverges(space_.base().options.consistency)) ShortenRecovery();
    run_.seconds = std::max(trial_.seconds, turns_.Length().seconds_of_strikes);
    return run_;
  }

  void AddPointFault() {
    const auto at_points = [](const auto& fault) { return StrikesAtPoints(FaultOfWord(fault)); };
    AddShapeOf(turns_.PickListed(space_, "fault", RunKindNamed(kPointsKind).faults, at_points));
  }

  /// The actions make the store pass the points that its usual work lacks.
  void AddPoints() {
    AddPointFault();
    if (space_.limits().nodes > 1 && random_.Chance(0.3)) {
      AddFaultWithShape(
          [](const auto& fault) { return Mixes(fault) && !StrikesAtPoints(FaultOfWord(fault)); });
    }
    if (Draws(0.7)) AddActions(random_.Between(1, 3));
    Scatter(std::clamp(kBeatsPerFault * beat_, 1.0, kLongestWaitAtPoints));
  }

  /// The servers must read their files again, with nobody to make up for a loss if possible.
  /// A small record saves the page of a failed sync again, so only large ones show that loss.
  void AddRestarts() {
    const bool errors = turns_.RunsOfKind() % 2 == 0 && MayAdd(1, {"disk-errors:one"});
    if (!MayAdd(1, {errors ? "" : "kill:all", "power-loss:all"})) MayAdd(1, {"kill:one"});
    if (!faults_.empty()) Scatter(std::max(1.0, kBeatsPerFault * beat_));
  }

  void AddCalmActions() {
    AddActions(random_.Between(1, 2));
    if (!faults_.empty()) Scatter(2);
  }

  /// The time limit is one that they will hardly reach.
  void Play(const std::vector<std::string>& sequences, size_t rounds, double beats) {
    constexpr double kLeastSeconds = 300;
    Set("sequences", Join(sequences, ","));
    if (!space_.Fixed("time-limit")) Set("rounds", std::to_string(rounds));
    SetInterval(10 * beat_);
    run_.seconds =
        std::max(kLeastSeconds, 4 * beats * beat_ * static_cast<double>(rounds * sequences.size()));
  }

  double MostSeconds() const {
    constexpr double kBeatsOfOverhead = 20;
    const RunLength& length = turns_.Length();
    return std::max({length.most_seconds, 2 * trial_.seconds,
                     length.work_per_overhead * kBeatsOfOverhead * beat_});
  }

  size_t CountFor(double beats, size_t least) const {
    constexpr size_t kMost = 12;
    if (&turns_.Length() == &PreferencesOfSearch().early) return least;
    return std::clamp(static_cast<size_t>(run_.seconds / beats / beat_), least, kMost);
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

  /// Whether earlier searches have played it more often than another. The first of all has the
  /// power loss that no search may lack.
  bool IsAhead(const std::string& sequence) const {
    const auto runs = [this](const auto& one) {
      return turns_.tonight().Earlier("sequence=" + one);
    };
    return sequence != PreferencesOfSearch().first_sequences[0] &&
           std::ranges::any_of(space_.Values("sequence"), [&](const auto& other) {
             return runs(other.first) < runs(sequence);
           });
  }

  void AddPowerLossesOnSlowDisks() {
    constexpr size_t kRounds = 2;
    const std::vector<std::string> names = SequencesAfterLateSync(space_, turns_.tonight());
    for (const std::string& name : names) {
      Pick("sequence", [&name](const std::string& one) { return one == name; });
      AddFaultsOf(SequenceNamed(name));
    }
    Play(names, kRounds, kBeatsPerSequence);
  }

  void AddWritten() {
    if (turns_.aim() == kAimAtLateSync) return AddPowerLossesOnSlowDisks();
    std::set<std::string> suited;
    for (const auto& [name, weight] : space_.Values("sequence")) {
      if (SuitsSequence(space_, trial_.workload, SequenceNamed(name))) suited.insert(name);
    }
    const bool surveys = !std::ranges::all_of(
        suited, [this](const std::string& name) { return turns_.tonight().Tried(name); });
    size_t count = CountFor(kBeatsPerSequence, turns_.Length().sequences);
    // There are few, and each data type must meet all of them.
    if (OnlyConverges(space_.base().options.consistency)) {
      count = space_.Values("sequence").size();
    }
    const auto fits = [&](const std::string& one) {
      return suited.contains(one) && Agrees(SequenceNamed(one)) &&
             !(surveys && turns_.tonight().Tried(one));
    };
    const auto cheap_first = [&](const std::string& one, double weight) {
      return surveys && (!SequenceNamed(one).prefers.empty() || IsAhead(one)) ? 0 : weight;
    };
    std::vector<std::string> names;
    while (names.size() < count) {
      std::string name;
      for (const std::string& first : PreferencesOfSearch().first_sequences) {
        if (!name.empty() || turns_.tonight().Tried(first) || IsAhead(first)) continue;
        name = Pick("sequence", [&first](const auto& one) { return one == first; });
      }
      if (name.empty()) name = turns_.Pick(space_, "sequence", fits, cheap_first);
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

  /// A store meets both a kill and a power loss, because either may hide what the other shows.
  void AddTurnsOfRoles() {
    constexpr double kBeatsPerRole = 30;
    std::vector<std::string> names;
    for (const auto& [name, weight] : space_.Values("sequence")) {
      if (!SequenceNamed(name).usual) continue;
      names.push_back(Pick("sequence", [&name](const std::string& one) { return one == name; }));
      for (const auto& [start, faults] : FaultsFor(SequenceNamed(name), space_.limits())) {
        std::ranges::copy_if(faults, back_inserter(faults_), [this](auto& f) { return !Has(f); });
      }
    }
    Play(names, 1, kBeatsPerRole);
  }

  void AddAimedWrites() {
    constexpr size_t kRounds = 3;
    const std::string sequence = SequenceOfAimedWrites(space_);
    AddFaultsOf(SequenceNamed(sequence));
    Play({sequence}, kRounds, kBeatsPerSequence);
  }

  /// Its faults must outlast the timeouts of replicas and clients, which no failover reveals.
  void AddSequenceOfLogs(const std::string& sequence) {
    constexpr size_t kRounds = 2;
    constexpr double kLeastBeat = 2;
    beat_ = std::max(beat_, kLeastBeat);
    AddFaultsOf(SequenceNamed(sequence));
    Play({sequence}, kRounds, kBeatsPerSequence);
  }

  void AddRecovery() {
    constexpr size_t kRounds = 4;
    AddFaultsOf(SequenceNamed(kSequenceOfRecovery));
    Play({kSequenceOfRecovery}, kRounds, kBeatsPerSequence);
    run_.seconds = MostSeconds();
  }

  /// A strike must outlast the timeouts between the groups, which are longer than an election.
  void AddMoves() {
    constexpr size_t kStrikesOfRun = 9;
    faults_.push_back(Pick("action", [this](const std::string& name) {
      return IsMove(*FindAction(space_.base().target->actions, name));
    }));
    for (const auto& [start, faults] : FaultsFor(SequenceNamed(kMovesSequence), space_.limits())) {
      if (start != kAnyAction) faults_.append_range(faults);
    }
    beat_ = std::max(beat_, kFirstBeat);
    // A store that only converges gets the time for that instead.
    if (!OnlyConverges(space_.base().options.consistency)) ShortenRecovery();
    // Each run takes the tour up where the one before has left it.
    const uint64_t length = MoveTour().Length();
    const uint64_t first = Random::For(turns_.tonight().first_seed, "moves").Below(length);
    const std::string turn = std::to_string(first + kStrikesOfRun * turns_.RunsOfKind());
    Play({Format("{}:{}", kMovesSequence, turn)}, kStrikesOfRun, kBeatsPerSequence);
  }

  /// Each action meets each sequence that aims at one. Or crashes come at any time, because what
  /// an action has done may not be on the disk long after its end.
  void AddMaintenance() {
    AddActions(2);
    const size_t actions = faults_.size();
    if (random_.Chance(0.5)) {
      MayAdd(turns_.kind().slow_disk, {"disk-slow:all"});
      AddFaultWithShape([](const auto& fault) { return FaultOfWord(fault).Has(kMayCrashAll); });
      return Scatter(std::max(1.0, kBeatsPerFault * beat_));
    }
    std::vector<std::string> names;
    for (const auto& [name, weight] : space_.Values("sequence")) {
      if (!FaultsFor(SequenceNamed(name), space_.limits()).contains(kAnyAction)) continue;
      names.push_back(name);
      AddFaultsOf(SequenceNamed(name));
    }
    Play(names, actions + 1, kBeatsPerSequence);
    run_.seconds = MostSeconds();  // an action may take minutes
  }

  const TrialSoFar& trial_;
  const SearchSpace& space_;
  ChoiceTurns& turns_;
  Random& random_;
  TrialFaults run_;
  std::vector<std::string> faults_;
  double beat_ = 0;
};

}  // namespace

TrialFaults ChooseTrialFaults(const TrialSoFar& trial) { return FaultChooser(trial).Choose(); }

}  // namespace cleave
