// Each kind of run counts its own turns, so that it soon meets every setting. Some dimensions have
// too many values for that, and all kinds take these turns together.
#include "harness/commands/explore/turns.h"

#include <algorithm>
#include <cmath>

#include "harness/commands/suite/spare_cores.h"

namespace cleave {
namespace {

template <typename Number>
Number CountIn(const std::map<std::string, Number>& counts, const std::string& key) {
  return counts.contains(key) ? counts.at(key) : 0;
}

}  // namespace

const ChoiceCounts::Count& ChoiceCounts::Of(const std::string& choice) const {
  static const Count kNever;
  return choices.contains(choice) ? choices.at(choice) : kNever;
}

bool ChoiceCounts::Tried(const std::string& sequence) const {
  const Count& count = Of("sequence=" + sequence);
  return count.begun > std::min(count.missed, 1);
}

size_t ChoiceCounts::Earlier(const std::string& choice) const {
  return static_cast<size_t>(CountIn(earlier, choice));
}

bool HasUntriedSequence(const SearchSpace& space, const ChoiceCounts& tonight) {
  return std::ranges::any_of(space.Values("sequence"),
                             [&tonight](const auto& one) { return !tonight.Tried(one.first); });
}

double ShareOfKind(const ChoiceCounts& tonight, const std::string& kind) {
  constexpr double kSecondsOfOpenRun = 30;
  double own = 0, all = 0;
  for (const auto& [choice, count] : tonight.choices) {
    if (!choice.starts_with("order=")) continue;
    const int open = count.begun - count.ended - count.missed;
    const double seconds = count.seconds + kSecondsOfOpenRun * open;
    all += seconds;
    if (choice == "order=" + kind) own = seconds;
  }
  return all > 0 ? own / all : 0;
}

void CountTrial(const ExploredRun& run, ChoiceCounts* counts, int runs) {
  const auto add = [&](ChoiceCounts::Count& count) {
    count.begun += runs;
    count.by_kind[ValueChosen(run, "order=")] += runs;
  };
  add(counts->all);
  for (const std::string& choice : run.chosen) add(counts->choices[choice]);
}

void CountOutcome(const NightRun& run, ChoiceCounts* counts) {
  counts->all.seconds += run.first.seconds;
  const std::string kind = ValueChosen(run.explored, "order=");
  const bool scripted =
      RunKindNamed(kind).SendsOwnRequests() && run.first.judgement.verdict == Verdict::kValid;
  for (const std::string& choice : run.explored.chosen) {
    ChoiceCounts::Count& count = counts->choices[choice];
    const bool may_miss =
        choice.starts_with("sequence=") || (scripted && choice == "order=" + kind);
    if (may_miss && !std::ranges::contains(run.explored.covered, choice)) {
      ++count.missed;
      continue;
    }
    ++count.ended;
    count.seconds += run.first.seconds;
    // Nearly every run lacks the rare variants, so their absence explains no failure.
    count.failed += run.first.judgement.verdict == Verdict::kInvalid && !choice.ends_with("=none");
  }
  counts->late_syncs += std::ranges::contains(run.explored.covered, kSignOfLateSync);
  counts->led_runs += std::ranges::contains(run.explored.covered, kSignOfLeader);
  counts->leaderless_runs += std::ranges::contains(run.explored.covered, kSignOfNoLeader);
  if (run.first.p50 < 0) return;
  // One slow run alone is not enough, because some workloads wait by design.
  counts->strain = 0.6 * counts->strain + (WasSlow(run) ? 0.4 : 0);
}

size_t ChoiceTurns::RunsOfKind() const {
  return CountIn(tonight_.all.by_kind, kind_->name) + tonight_.Earlier("order=" + kind_->name);
}

bool ChoiceTurns::IsEarly() const {
  return tonight_.all.begun < PreferencesOfSearch().early_runs &&
         tonight_.all.seconds < PreferencesOfSearch().early_seconds;
}

const RunLength& ChoiceTurns::Length() const {
  constexpr double kSlowOverhead = 20;  // seconds; such a store gets few starts, and many faults
  return IsEarly() && memory_.overhead < kSlowOverhead ? PreferencesOfSearch().early
                                                       : PreferencesOfSearch().late;
}

double ChoiceTurns::TurnsTaken(const std::string& dimension,
                               const ChoiceCounts::Count& count) const {
  constexpr double kUsualRunSeconds = 15;
  if (dimension == "order") return count.begun - count.ended + count.seconds / kUsualRunSeconds;
  static const std::set<std::string> kShared = {"workload", "sequence", "fault", "action",
                                                "rare-variant"};
  return kShared.contains(dimension) ? count.begun : CountIn(count.by_kind, kind_->name);
}

std::string ChoiceTurns::Pick(const SearchSpace& space, const std::string& dimension,
                              const Filter& fits, const Weigh& weigh) {
  const std::string prefix = dimension + "=";
  std::pair<double, std::string> best = {HUGE_VAL, ""};
  for (auto [value, weight] : space.Values(dimension)) {
    const std::string choice = prefix + value;
    if (std::ranges::contains(chosen_, choice) || (fits && !fits(value))) continue;
    const ChoiceCounts::Count& count = tonight_.Of(choice);
    // A choice that has mostly failed leads to a bug that is found or accepted, and masks others.
    weight *= std::pow((count.ended - count.failed + 1.0) / (count.ended + 1), 2);
    if (weigh) weight = std::max(weigh(value, weight), 1e-9);
    const double ever = CountIn(memory_.tries, choice);
    if (space.setup().favour_new) {
      weight *= 0.5 + (CountIn(memory_.fruitful, choice) + 1) / (ever + 2);
    }
    weight *= memory_.FavourByAssertions(choice);
    // Earlier searches count for less than one round, so that a new value does not take over.
    const double earlier = std::max(0.0, ever - 2 * count.begun);
    const double turns = TurnsTaken(dimension, count) + random_.Unit() + 0.5;
    best = std::min(best, {turns / weight + earlier / (earlier + weight), value});
  }
  if (!best.second.empty()) chosen_.push_back(prefix + best.second);
  if (dimension == "order") kind_ = &RunKindNamed(best.second);
  return best.second;
}

std::string ChoiceTurns::PickListed(const SearchSpace& space, const std::string& dimension,
                                    InTurn<std::string> listed, const Filter& fits) {
  std::erase_if(listed, [&](const std::string& value) {
    return !space.Has(dimension, value) || (fits && !fits(value));
  });
  // Runs with moves or an aim come between the listed kinds, and take no turn of theirs.
  const int listed_runs = tonight_.all.begun - CountIn(tonight_.all.by_kind, kMovesKind) -
                          tonight_.Of(kAimAtNamedFault).begun - tonight_.Of(kAimAtLateSync).begun -
                          tonight_.Of(kAimAtRequests).begun;
  const size_t run = dimension == "order" ? listed_runs : RunsOfKind();
  // Each search has the same first kind. Then it goes on where the earlier ones have stopped.
  if (dimension == "order" && listed.size() > 1) {
    const auto done = static_cast<ptrdiff_t>(tonight_.earlier_runs % (listed.size() - 1));
    std::rotate(listed.begin() + 1, listed.begin() + 1 + done, listed.end());
  }
  if (run < listed.size()) listed = {listed[run]};
  return Pick(space, dimension, fits, [&listed](const std::string& value, double) {
    return static_cast<double>(std::ranges::count(listed, value));
  });
}

}  // namespace cleave
