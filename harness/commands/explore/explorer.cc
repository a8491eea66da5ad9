// See explorer.h. A night begins with the options that failed in earlier nights.
#include "harness/commands/explore/explorer.h"

#include <algorithm>
#include <iostream>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/commands/explore/kind_needs.h"
#include "harness/commands/explore/observe.h"
#include "harness/commands/explore/trial.h"
#include "harness/commands/suite/results/refused_workload.h"
#include "harness/record/slow_store.h"
#include "nemesis/package.h"
#include "nemesis/registry.h"
#include "nemesis/sequences/move_faults.h"
#include "reports/html.h"
#include "targets/common/tuning/tuning.h"
#include "workloads/own/api/api_plan.h"

namespace cleave {
namespace {

class Explorer : public RunSearch {
 public:
  explicit Explorer(ExploreSetup setup)
      : space_(std::move(setup)), go_on_(space_.setup().has_known_failures) {}

  Exploration Describe() const override {
    Exploration described = {.space = space_.items()};
    if (space_.Has("order", kMovesKind)) {
      for (const std::string& name : MoveTour(space_.limits()).Names()) {
        described.space[Format("{}={}", kMoveTurn, name)] = "";
      }
    }
    const std::vector<std::string> named =
        ExpandPackages(space_.setup().survives, space_.base().options.nodes);
    for (const auto& [word, why] : space_.setup().impossible) {
      const bool offered =
          described.space.contains("fault=" + word) || described.space.contains("shape=" + word);
      if (!offered) continue;
      described.impossible.push_back(
          {word, why.substr(0, why.find('\n')), std::ranges::contains(named, word)});
    }
    return described;
  }

  size_t Begin(const std::vector<NightRun>& earlier,
               const std::vector<NightRun>& resumed) override {
    WithFile([this](const auto& file) { memory_ = ReadSearchMemory(file); });
    if (memory_.runs == 0) {
      for (const NightRun& run : earlier) memory_.Add(run);
      for (const NightRun& run : resumed) memory_.Add(run);
    }
    if (space_.setup().continues && resumed.empty()) {
      tonight_.earlier_runs = memory_.runs;
      tonight_.earlier = memory_.tries;
    }
    for (const NightRun& run : resumed) {
      if (DropRefusedChoice(run)) continue;
      CountTrial(run.explored, &tonight_);
      CountOutcome(run, &tonight_);
      NoteCulprits(run);
      go_on_ = go_on_ || run.first.judgement.verdict == Verdict::kInvalid;
    }
    for (const auto& [anomaly, finding] : memory_.findings) {
      if (resumed.empty() && StillAllowed(finding))
        again_.push_back({finding.words, finding.chosen});
    }
    return memory_.runs - std::min(memory_.runs, resumed.size());
  }

  std::optional<ExploredRun> Next(uint64_t seed, double seconds_left) override {
    constexpr double kShortestRun = 3;  // seconds
    // Until the store has run once, its start may take half of the time.
    const double most =
        memory_.runs > 0 ? seconds_left - 1.2 * memory_.overhead - 1 : seconds_left / 2;
    if (seconds_left < 1 || (most < kShortestRun && tonight_.all.begun > 0)) return std::nullopt;
    if (!space_.setup().refused.empty() && !space_.Fixed("workload") &&
        space_.Values("workload").empty()) {
      return std::nullopt;
    }
    if (tonight_.all.begun == 0) tonight_.first_seed = seed;
    if (!again_.empty()) {
      ExploredRun run = std::move(again_.back());
      again_.pop_back();
      CountTrial(run, &tonight_);
      return run;
    }
    const double failover = memory_.time_rates.empty() ? memory_.failover : 0;
    const double least = std::max(30 * failover, 4 * memory_.overhead);
    // Sequences wait for the store, and one that recovers slowly must not use up a short search.
    const double longest = std::max({120.0, least, seconds_left / 6});
    const double limit = std::clamp(most, 1.0, longest);
    // Even with one job, a short search has time for each storm and for the first sequences.
    const double of_storm = std::max({50.0, least, seconds_left / 4});
    Random random = Random::For(seed, "explore");
    for (int attempts = 1;; ++attempts) {
      ChosenTrial trial = ChooseTrial(space_, memory_, tonight_, limit, random, of_storm);
      if (go_on_ && !space_.Fixed("keep-going")) trial.options.Set(&TestOptions::keep_going, true);
      SkipKnownRequests(random, &trial.options);
      ExploredRun run{trial.options.Words(), trial.chosen};
      run.ends_if_slow =
          MayHurry(space_) && !memory_.time_rates.contains(ValueChosen(run, "variant="));
      CountTrial(run, &tonight_);
      const std::string refusal = space_.Refusal(trial.options);
      if (refusal.empty()) return run;
      if (attempts == 50) throw std::runtime_error(refusal);
    }
  }

  bool Surveys() const override { return HasUntriedSequence(space_, tonight_); }

  void Observe(const std::filesystem::path& directory, ExploredRun* run) const override {
    ObserveRun(directory, run);
    for (const std::string& path : EnteredPaths(paths_, directory))
      run->covered.push_back("path=" + path);
  }

  void Learn(NightRun* run) override {
    WithFile([run](const auto& file) { RememberRun(file, *run); });
    run->explored.news = memory_.Add(*run);
    if (!run->first.store_version.empty()) version_ = run->first.store_version;
    // A run that has only measured the store gives its turn to one in faster time.
    const bool measured = std::ranges::contains(run->explored.covered, kSignOfSlowStore) &&
                          run->status != RunStatus::kFailed;
    if (measured && tonight_.all.seconds == 0) {  // The search stops its other runs too.
      tonight_.all = {};
      return tonight_.choices.clear();
    }
    if (measured || DropRefusedChoice(*run)) return CountTrial(run->explored, &tonight_, -1);
    CountOutcome(*run, &tonight_);
    go_on_ = go_on_ || run->first.judgement.verdict == Verdict::kInvalid;
  }

  void LearnFromShrinking(const NightRun& run) override {
    constexpr size_t kSimilarRuns = 3;
    NoteCulprits(run);
    if (TextAt(run.explored.shrunk, "status") != "not-reproduced") return;
    again_.insert(again_.end(), kSimilarRuns, {run.explored.words, run.explored.chosen});
  }

 private:
  /// Returns whether the run had one. A later search tries it again, because the store may grow.
  bool DropRefusedChoice(const NightRun& run) {
    const std::string choice = RefusedChoiceOf(run);
    if (choice.empty()) return false;
    ExploreSetup setup = space_.setup();
    setup.refused.insert(choice);
    space_ = SearchSpace(std::move(setup));
    return true;
  }

  void NoteCulprits(const NightRun& run) {
    std::vector<std::string> names;
    for (const Json& name : ListAt(run.explored.shrunk, "to-skip")) {
      if (name.is_string()) names.push_back(name);
    }
    if (!names.empty()) culprits_.insert(Join(names, ","));
  }

  /// A bug that comes within seconds hides others. But the request that shows it may also be a step
  /// towards another bug, so it is skipped only in most runs.
  void SkipKnownRequests(Random& random, TestRequest* options) const {
    const TestOptions all = space_.setup().request.With(*options).options();
    if (space_.Fixed("skip-requests") || (all.workload != kApiWorkload && all.beside.empty()))
      return;
    std::set<std::string> culprits = culprits_;
    for (const KnownBug& bug : space_.setup().bugs) {
      if (!bug.skip.empty() && IsAffected(bug.versions, version_))
        culprits.insert(Join(bug.skip, ","));
    }
    std::vector<std::string> skipped;
    for (const std::string& names : culprits) {
      if (random.Chance(0.75)) skipped.push_back(names);
    }
    if (!skipped.empty()) options->Add(TestOptionNamed("skip-requests"), Join(skipped, ","));
  }

  /// The target's declarations may have changed, and an earlier night may come from anywhere. So
  /// only what could be chosen tonight is repeated.
  bool StillAllowed(const SearchMemory::Finding& finding) const {
    try {
      const TestRequest options = space_.setup().parse(finding.words);
      const auto allowed = [this](const GivenOption& given) { return MayChoose(given); };
      return std::ranges::all_of(options.given(), allowed) && space_.Refusal(options).empty();
    } catch (const UsageError&) {
      return false;
    }
  }

  bool MayChoose(const GivenOption& given) const {
    const auto open = [this](const std::string& item) {
      return space_.items().contains(item) && space_.items().at(item).empty();
    };
    if (space_.setup().request.Mentions(given)) return false;
    const TestOption& option = *given.option;
    if (!given.Flag().empty() && open("tuning=" + given.text)) return true;
    if (!given.Flag().empty() && open("setting=" + given.text)) return true;
    std::vector<TestRequest> bundles;
    for (const auto& one : space_.Values("variant")) bundles.push_back(space_.Variant(one.first));
    for (const auto& [name, variants] : space_.base().target->workload_variants) {
      for (const auto& one : space_.Values(name)) bundles.push_back(space_.Variant(one.first));
    }
    for (const auto& one : space_.Values("rare-variant"))
      bundles.push_back(space_.RareVariant(one.first));
    bundles.push_back(space_.Variant(space_.base().target->storms.variant));
    for (const auto& one : space_.Values("load")) bundles.push_back(SearchSpace::Load(one.first));
    for (const char* kind : {kLeadersKind, kSnapshotsKind, kStrikesKind}) {
      if (space_.Has("order", kind)) bundles.push_back(OptionsOfStorm(space_, kind));
    }
    for (const TestRequest& options : bundles) {
      for (const auto& [own, text] : options.given()) {
        if (own->name == option.name && text == given.text) return true;
      }
    }
    if (option.Sets(&TestOptions::time_limit) || option.Sets(&TestOptions::rounds) ||
        option.Sets(&TestOptions::nemesis_interval) || option.Sets(&TestOptions::keep_going) ||
        option.Sets(&TestOptions::skip_requests) || option.Sets(&TestOptions::recovery_time) ||
        option.Sets(&TestOptions::time_rate)) {
      return true;
    }
    constexpr int kMostClients = 20;  // Those of `api` follow the nodes, and are no dimension.
    if (option.Sets(&TestOptions::concurrency) && std::stoi(given.text) <= kMostClients)
      return true;
    const auto allowed = [&](const std::string& value) {
      if (option.Sets(&TestOptions::sequences)) {
        if (value == kMovesSequence || FirstTurnIn(value)) return space_.Has("order", kMovesKind);
        if (value == kLastReplicaKind || value == kLateRequestsKind)
          return space_.Has("order", value);
        if (value == SequenceOfAimedWrites(space_)) return space_.Has("order", kAimedWritesKind);
        return open("sequence=" + value);
      }
      if (option.Sets(&TestOptions::op_timeout) &&
          value == RunKindNamed(kLateRequestsKind).patience) {
        return true;
      }
      if (!option.Sets(&TestOptions::nemesis)) return open(Format("{}={}", option.name, value));
      if (AnyFaultHas({value}, kForcesElections))
        return open("order=" + RequestedFault(value).shape.value_or(kStrikesKind));
      return value == "none" || open("fault=" + value) || open("shape=" + value) ||
             open("action=" + value);
    };
    const std::vector<std::string> values = Alternatives(given.text, ',');
    return !values.empty() && std::ranges::all_of(values, allowed);
  }

  /// A night is worth more than its memory.
  void WithFile(const std::function<void(const std::filesystem::path&)>& use) {
    try {
      if (has_file_) use(space_.setup().memory);
    } catch (const std::exception& error) {
      has_file_ = false;
      std::cerr << "cleave: going on without " << space_.setup().memory.string() << ": "
                << error.what() << "\n";
    }
  }

  SearchSpace space_;
  /// Other threads read this copy while `space_` changes.
  const std::vector<RarePath> paths_ = space_.base().target->paths;
  SearchMemory memory_;
  ChoiceCounts tonight_;
  std::vector<ExploredRun> again_;
  std::set<std::string> culprits_;  // of each shrunk script, what its last request has used
  std::string version_;             // of the store, once it has run
  bool has_file_ = true;
  bool go_on_;  // a run must not stop at a bug that is known, because it may have another one
};

}  // namespace

std::shared_ptr<RunSearch> MakeExplorer(ExploreSetup setup) {
  return std::make_shared<Explorer>(std::move(setup));
}

}  // namespace cleave
