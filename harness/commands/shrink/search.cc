// See search.h.
#include "harness/commands/shrink/search.h"

#include "harness/commands/shrink/candidates.h"
#include "harness/commands/shrink/edits.h"
#include "harness/commands/shrink/size.h"
#include "harness/commands/shrink/storm_candidates.h"
#include "harness/commands/shrink/strike_candidates.h"

namespace cleave {
namespace {

// These pass after 4, 8 and 16 failures in a row, or after more with a valid run among them. The
// less a step gains, the less of the failure rate it may cost.
constexpr Hurdle kFrequent = {0.95, 0.5, 2.5, 2.2};
constexpr Hurdle kAsFrequent = {0.97, 0.7, 2.6, 1};
constexpr Hurdle kReliable = {0.97, 0.75, 4, 2.2};
constexpr size_t kRunsToConfirm = 16;

struct ShrinkPass {
  Scenarios (*propose)(const Original&, const Scenario&);
  bool major;
};
constexpr ShrinkPass kShrinkPasses[] = {
    {FewerLines, true},   {FewerStrikes, true}, {FewerFaults, true},   {WithoutStorms, true},
    {FoldedFaults, true}, {LeastLoad, true},    {FewerNodes, false},   {FewerRounds, false},
    {LessTime, false},    {LessLoad, false},    {PlainerRoles, false},
};

Scenarios Joined(Scenarios first, const Scenarios& second) {
  first.append_range(second);
  return first;
}

/// The times of a few runs differ by chance, and a schedule's first fault comes after a second.
bool IsClearlySlower(double seconds, double other) { return seconds > 1.25 * other + 1; }

Tolerance ToleranceOf(const Original& original) {
  Tolerance tolerance(original.shape);
  for (const Scenario& whole : WholeRuns(original)) tolerance.Include(whole);
  return tolerance;
}

class ShrinkSearch {
 public:
  ShrinkSearch(const Original& original, Trials& trials, const ShrinkOptions& options)
      : original_(original),
        whole_(WholeRuns(original)[0]),
        options_(options),
        contest_(trials, ToleranceOf(original), options.jobs) {}

  ShrinkTrail Run() {
    if (IsAlreadySmall(original_)) return Unchanged();
    if (options_.only_if_frequent && !FailsSoon()) return {{}, contest_.hurried()};
    NarrowStalls();
    const bool frequent = ShortenStorm(original_.recorded) || MakeFrequent();
    if (!frequent && !contest_.Failing().empty()) Take(contest_.Failing()[0]);
    if (!steps_.empty()) {
      Reduce(frequent);
      if (!Trim()) return Unchanged();
      Confirm();
      UndoSlowSteps();
    }
    return {steps_, contest_.hurried(), TimeOfOriginal()};
  }

 private:
  const Scenario& best() const { return steps_.back().scenario; }

  ShrinkTrail Unchanged() {
    ShrinkStep step = {original_.as_run, {.failed = 1, .runs = 1}};
    step.scenario.change = "the run itself";
    return {{step}, contest_.hurried(), TimeOfOriginal(), true};
  }

  bool Take(const std::optional<Scenario>& scenario) {
    if (!scenario) return false;
    if (!steps_.empty() && ScenarioKey(*scenario) == ScenarioKey(best())) return true;
    steps_.push_back({*scenario, contest_.TallyOf(*scenario)});
    if (options_.on_step) options_.on_step(steps_.back());
    return true;
  }

  /// The run itself counts as one failure, beside the repetitions of all of its faults.
  double TimeOfOriginal() {
    const FailureTally again = contest_.TallyOf(whole_);
    const double own = static_cast<double>(std::ranges::max(original_.accused)) / 1e9;
    return (own + again.seconds) / (1 + again.failed);
  }

  double TimeOf(const Scenario& scenario) { return contest_.TallyOf(scenario).TimeToFail(); }

  /// A storm fails the more surely the longer it is, so its shorter forms compete by their failures
  /// per second. Confirm makes the winner reliable, by repeating it.
  bool ShortenStorm(const Scenario& scenario) {
    const Scenarios candidates =
        NoLarger(Joined(Joined(LastStrikes(original_, scenario), LastRounds(original_, scenario)),
                        Handovers(original_, scenario)));
    const std::optional<Scenario> fastest = contest_.Fastest(candidates, EndOfAmplifying());
    if (!fastest) return false;
    return (steps_.empty() || TimeOf(*fastest) < TimeOf(best())) && Take(fastest);
  }

  /// The original may have failed early by luck, so it gets more runs before it wins.
  void UndoSlowSteps() {
    if (!IsClearlySlower(TimeOf(best()), TimeOfOriginal())) return;
    contest_.Fastest({whole_}, DeadlineBefore(options_.fresh_runs, 0.3));
    Scenarios earlier = {whole_};
    for (const ShrinkStep& step : steps_) earlier.push_back(step.scenario);
    const auto last = std::find_if(earlier.rbegin(), earlier.rend(), [this](const Scenario& one) {
      return !IsClearlySlower(TimeOf(one), TimeOfOriginal()) && !IsLarger(original_, one);
    });
    if (last == earlier.rend()) return;
    last->change = "back to what fails sooner";
    Take(*last);
  }

  /// Until the failure has come back, there is nothing else to spend the budget on.
  double EndOfAmplifying() const {
    return (contest_.Failing().empty() ? 0.8 : 0.55) * options_.budget;
  }

  /// A candidate that misses here gets its second run when Reduce proposes it again.
  bool TryFrequent(const Scenarios& candidates) {
    Hurdle hasty = kFrequent;
    hasty.least_runs = 1;
    return Take(contest_.Winner(candidates, hasty, EndOfAmplifying()));
  }

  /// Climbs from the smallest scenario that has failed, and from the most frequent one.
  bool Amplify(int rounds) {
    for (std::string last; rounds > 0; --rounds) {
      const Scenarios failing = contest_.Failing();
      if (failing.empty()) return false;
      const Scenario& smallest = *std::ranges::min_element(failing, {}, FaultCount);
      const Scenarios next = Amplified(original_, failing[0]);
      // One valid run puts a candidate out, although it may be a step in the right direction.
      const std::string key = ScenarioKey(failing[0]);
      if (std::exchange(last, key) == key) contest_.Sample(next, EndOfAmplifying());
      if (TryFrequent(failing) || TryFrequent(Amplified(original_, smallest)) ||
          TryFrequent(next)) {
        return true;
      }
    }
    return false;
  }

  /// Goes on until one run fails.
  void Insist(const Scenarios& starts) {
    constexpr size_t kRounds = 6;
    Scenarios again = {WholeRuns(original_)[0]};
    again[0].seed = original_.seed;
    again[0].change = "with the original seed";
    for (const Scenario& start : starts) {
      again.push_back(start.time < 20 * kSecond ? Repeated(start, 3) : start);
    }
    for (size_t round = 1; round <= kRounds && contest_.Failing().empty(); ++round) {
      contest_.Sample(Amplified(original_, starts[round % starts.size()]), options_.budget);
      if (contest_.Failing().empty()) contest_.Sample(again, options_.budget);
    }
  }

  bool FailsSoon() {
    constexpr int kRounds = 3;
    Scenarios likeliest = {WholeRuns(original_)[0], Pressed(original_, Excerpts(original_)[0])};
    for (int round = 0; round < kRounds && contest_.Failing().empty(); ++round) {
      contest_.Sample(likeliest, options_.budget);
    }
    return !contest_.Failing().empty();
  }

  /// If one kind of log line is enough, the search goes on as if the run had stalled no other.
  void NarrowStalls() {
    constexpr int kRounds = 4;
    const Scenarios singles = SingleLines(original_);
    for (int round = 1; round <= kRounds; ++round) {
      // About two failures pass, and each round forgives one more valid run.
      const Hurdle sometimes = {0.4, 0.02, 3.1, 0.45 * round};
      if (!Take(contest_.Winner(singles, sometimes, 0.6 * options_.budget))) continue;
      original_.recorded = best();
      original_.written.reset();
      return;
    }
  }

  /// Cheap scenarios come first, because the whole run may have taken hours.
  bool MakeFrequent() {
    constexpr size_t kFewFaults = 3;
    Scenarios small, pressed, large = WholeRuns(original_);
    for (const Scenario& excerpt : Excerpts(original_)) {
      const size_t faults = FaultCount(excerpt);
      (faults <= kFewFaults ? small : large).push_back(excerpt);
      if (faults <= kFewFaults) pressed.push_back(Pressed(original_, excerpt));
    }
    if (!original_.rounds.empty()) std::ranges::stable_sort(small, {}, &Scenario::time);
    if (TryFrequent(Crowded(original_))) return true;
    if (TryFrequent(small) || Amplify(2) || TryFrequent(pressed) || TryFrequent(large)) return true;
    Insist(Joined(small, large));
    return Amplify(12);
  }

  /// Leaves time for so many runs of the best scenario, but at most this share of the budget.
  double DeadlineBefore(size_t runs, double share) const {
    const size_t batches = (options_.fresh_runs + options_.jobs - 1) / options_.jobs;
    const double wanted =
        1.25 * contest_.Cost(best(), runs) + static_cast<double>(batches) * options_.fresh_wait;
    // Only fresh runs confirm what hurried ones have shown, so one batch must fit.
    const double least =
        options_.fresh_wait > 0 ? 1.5 * contest_.Cost(best(), 1) + options_.fresh_wait : 0;
    return options_.budget - std::max(least, std::min(wanted, share * options_.budget));
  }

  /// A rare failure is held to its rate at the beginning, so that small losses do not add up.
  void Reduce(bool frequent) {
    const double rate = std::clamp(steps_.back().tally.rate(), 0.2, 0.8);
    const Hurdle rare = {rate, rate / 3, 2.2, 1.2};
    std::set<std::string> seen;
    for (size_t before = 0; before < steps_.size();) {
      before = steps_.size();
      for (const ShrinkPass& pass : kShrinkPasses) {
        const size_t faults = FaultCount(best());
        const Hurdle& hurdle = !frequent ? rare : pass.major ? kFrequent : kAsFrequent;
        for (bool gained = true; gained;) {
          seen.insert(ScenarioKey(best()));
          Scenarios candidates = pass.propose(original_, best());
          std::erase_if(candidates,
                        [&](const Scenario& s) { return seen.contains(ScenarioKey(s)); });
          const double deadline =
              DeadlineBefore(options_.fresh_runs + 2 * kRunsToConfirm, pass.major ? 0.3 : 0.5);
          const std::optional<Scenario> next = contest_.Winner(candidates, hurdle, deadline);
          gained =
              next && (pass.major || !IsClearlySlower(TimeOf(*next), TimeOf(best()))) && Take(next);
        }
        if (pass.propose == FewerFaults && FaultCount(best()) < faults) ShortenStorm(best());
      }
    }
  }

  Scenarios NoLarger(const Scenarios& candidates) const {
    Scenarios list;
    for (const Scenario& candidate : candidates) {
      Scenario trimmed = Trimmed(original_, candidate);
      if (!IsLarger(original_, trimmed)) list.push_back(std::move(trimmed));
    }
    return list;
  }

  const Scenario& MostFrequent(const Scenarios& candidates) {
    const auto rate = [this](const Scenario& one) { return contest_.TallyOf(one).rate(); };
    return *std::ranges::max_element(candidates, {}, rate);
  }

  /// Takes back what has made the test larger than the run. Returns false if nothing else fails.
  bool Trim() {
    if (!IsLarger(original_, best())) return true;
    Scenarios earlier = {whole_};
    for (const ShrinkStep& step : steps_) earlier.insert(earlier.begin(), step.scenario);
    const Scenarios candidates = NoLarger(earlier);
    if (candidates.empty()) return false;
    const double deadline = DeadlineBefore(options_.fresh_runs, 0.2);
    std::optional<Scenario> next = contest_.Winner(candidates, kFrequent, deadline);
    // Without a result, the time for fresh runs is of no use.
    if (contest_.TallyOf(MostFrequent(candidates)).failed == 0) {
      contest_.Sample(candidates, options_.budget);
    }
    if (!next) next = MostFrequent(candidates);
    next->change = "no larger than the run";
    return contest_.TallyOf(*next).failed > 0 && Take(next);
  }

  /// A step may have passed by luck. Then it is taken back, or the result is amplified again.
  void Confirm() {
    constexpr int kRounds = 3;
    const size_t faults = FaultCount(best());
    if (contest_.Winner({best()}, kReliable, DeadlineBefore(options_.fresh_runs, 0.3))) return;
    for (int round = 0; round < kRounds && kReliable.Rejects(contest_.TallyOf(best())); ++round) {
      Scenarios candidates = Amplified(original_, best());
      const Scenario longer = Trimmed(original_, Repeated(best(), 2));
      for (const ShrinkStep& step : steps_) {
        if (FaultCount(step.scenario) == faults) candidates.push_back(step.scenario);
      }
      std::ranges::stable_sort(candidates, {}, &Scenario::time);
      // What repeats already is a race, and more rounds are sure to help.
      candidates.insert(best().schedule.repeat ? candidates.begin() : candidates.end(), longer);
      candidates = NoLarger(candidates);
      const double deadline = DeadlineBefore(3 * options_.fresh_runs, 0.3);
      std::optional<Scenario> next = contest_.Winner(candidates, kReliable, deadline);
      if (!next && !best().schedule.repeat && !candidates.empty()) next = MostFrequent(candidates);
      if (!next || ScenarioKey(*next) == ScenarioKey(best())) next = longer;
      if (contest_.TallyOf(*next).failed == 0) return;
      next->change = "more reliable";
      Take(next);
    }
  }

  Original original_;
  const Scenario whole_;
  const ShrinkOptions& options_;
  Contest contest_;
  std::vector<ShrinkStep> steps_;
};

}  // namespace

ShrinkTrail Shrink(const Original& original, Trials& trials, const ShrinkOptions& options) {
  return ShrinkSearch(original, trials, options).Run();
}

FailureTally MeasureFresh(const Scenario& scenario, Trials& trials, const ShrinkOptions& options) {
  FailureTally tally;
  for (size_t left = options.fresh_runs; left > 0 && trials.Now() < options.budget;) {
    const std::vector<const Scenario*> batch(std::min(left, options.jobs), &scenario);
    const std::vector<TrialResult> results = trials.Run(batch, options.budget);
    if (std::ranges::contains(results, TrialEnd::kStopped, &TrialResult::end)) break;
    left -= batch.size();
    for (const TrialResult& result : results) tally.Add(result);
  }
  return tally;
}

}  // namespace cleave
