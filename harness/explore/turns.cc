// See turns.h.
#include "harness/explore/turns.h"

#include <algorithm>
#include <cmath>

namespace cleave {
namespace {

constexpr std::string_view kKindChoice = "order=", kWorkloadChoice = "workload=";
constexpr char kRunsCounted[] = "runs", kSecondsCounted[] = "seconds", kStrainCounted[] = "strain";
constexpr std::string_view kSingleNode = "nodes=1";
constexpr double kSlowMedianMs = 50;
constexpr double kUsualRunSeconds = 30, kOpeningSeconds = 60, kOpeningRuns = 6;

double CountIn(const ChoiceCounts& counts, const std::string& choice) {
  return counts.contains(choice) ? counts.at(choice) : 0;
}

std::string ValueChosen(const ExploredRun& run, std::string_view prefix) {
  for (const std::string& choice : run.chosen) {
    if (choice.starts_with(prefix)) return choice.substr(prefix.size());
  }
  return "";
}

/// The key under which a choice is counted, in a run of this scope that has made these choices.
std::string InScope(const std::string& scope, const std::vector<std::string>& chosen,
                    const std::string& choice) {
  if (choice.starts_with(kKindChoice) || choice.starts_with("rare-variant=")) return "/" + choice;
  const bool alone = !choice.starts_with("nodes=") && std::ranges::count(chosen, kSingleNode) > 0;
  return scope + (alone ? " alone/" : "/") + choice;
}

}  // namespace

void CountTrial(const ExploredRun& run, ChoiceCounts* counts) {
  const bool thorough = TraitsOfWorkload(ValueChosen(run, kWorkloadChoice)).keeps_writes;
  const std::string& scope = RunKindNamed(ValueChosen(run, kKindChoice)).scope;
  ++(*counts)[kRunsCounted];
  for (const std::string& choice : run.chosen) {
    ++(*counts)[choice];
    (*counts)[InScope(scope, run.chosen, choice)] +=
        thorough || !choice.starts_with("sequence=") ? 1 : 0.5;
  }
}

void CountTrialTime(const NightRun& run, ChoiceCounts* counts) {
  (*counts)[kSecondsCounted] += run.first.seconds;
  const std::string kind = std::string(kKindChoice) + ValueChosen(run.explored, kKindChoice);
  // The first runs keep their ratio, however short they are.
  if ((*counts)[kSecondsCounted] > kOpeningSeconds)
    (*counts)[InScope("", {}, kind)] += run.first.seconds / kUsualRunSeconds - 1;
  // Recent runs count most, but one alone is not enough: some workloads wait by design.
  double& strain = (*counts)[kStrainCounted];
  if (run.first.p50 >= 0) strain = 0.6 * strain + (run.first.p50 > kSlowMedianMs ? 0.4 : 0);
}

ChoiceTurns::ChoiceTurns(const SearchMemory& memory, const ChoiceCounts& tonight, Random& random)
    : memory_(memory),
      tonight_(tonight),
      random_(random),
      opening_(CountIn(tonight, kSecondsCounted) < kOpeningSeconds &&
               CountIn(tonight, kRunsCounted) < kOpeningRuns) {}

void ChoiceTurns::TakeSingleNode() { chosen_.emplace_back(kSingleNode); }

/// When it is the turn of a choice: the lowest goes first. Earlier nights count for less than one
/// round, so that a value that is new does not take over.
double ChoiceTurns::Turn(const std::string& choice, double weight, bool favour_new) {
  const double here = CountIn(tonight_, InScope(kind_->scope, chosen_, choice));
  const double ever = CountIn(memory_.tries, choice);
  const double earlier = std::max(0.0, ever - 2 * CountIn(tonight_, choice));
  if (favour_new) weight *= 0.5 + (CountIn(memory_.fruitful, choice) + 1) / (ever + 2);
  const double tries = here + (1 + random_.Unit()) / (here < 1 ? 2 : 1);
  return tries / weight + earlier / (earlier + weight);
}

std::string ChoiceTurns::Pick(const SearchSpace& space, const std::string& dimension,
                              const Filter& fits, const Weigh& weigh) {
  const std::string prefix = dimension + "=";
  std::pair<double, std::string> best = {HUGE_VAL, ""};
  for (auto [value, weight] : space.Values(dimension)) {
    const std::string choice = prefix + value;
    if (std::ranges::count(chosen_, choice) > 0 || (fits && !fits(value))) continue;
    if (kind_->weights.contains(choice)) weight = kind_->weights.at(choice);
    // A kind of run that the space has raised for this store does not wait for the opening's end.
    const bool raised = prefix == kKindChoice && weight > RunKindNamed(value).weight;
    if (opening_ && !raised && OpeningWeights().contains(choice))
      weight = OpeningWeights().at(choice);
    if (CountIn(tonight_, kStrainCounted) > 0.5 && StrainFactors().contains(choice))
      weight *= StrainFactors().at(choice);
    if (weigh) weight = weigh(value, weight);
    // A value without weight is taken only if there is no other.
    best = std::min(best, {Turn(choice, std::max(weight, 1e-9), space.setup().favour_new), value});
  }
  if (!best.second.empty()) chosen_.push_back(prefix + best.second);
  if (prefix == kKindChoice) kind_ = &RunKindNamed(best.second);
  return best.second;
}

}  // namespace cleave
