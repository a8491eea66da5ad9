// See turns.h.
#include "harness/explore/turns.h"

#include <algorithm>
#include <cmath>

namespace cleave {
namespace {

constexpr std::string_view kKindChoice = "order=", kWorkloadChoice = "workload=";
constexpr char kRunsCounted[] = "runs", kSecondsCounted[] = "seconds", kStrainCounted[] = "strain";
/// Before a choice: its sequence is tried; runs that have ended with it; those that have failed.
constexpr char kTriedCounted[] = "tried ", kEndedCounted[] = "ended ", kFailedCounted[] = "failed ";
constexpr std::string_view kSequenceChoice = "sequence=";
constexpr std::string_view kSingleNode = "nodes=1";
constexpr double kSlowMedianMs = 50;
constexpr double kUsualRunSeconds = 30, kOpeningSeconds = 60, kOpeningRuns = 6;

double CountIn(const ChoiceCounts& counts, const std::string& choice) {
  return counts.contains(choice) ? counts.at(choice) : 0;
}

/// The key under which a choice is counted, in a run of this scope that has made these choices.
std::string InScope(const std::string& scope, const std::vector<std::string>& chosen,
                    const std::string& choice) {
  if (choice.starts_with(kKindChoice) || choice.starts_with("rare-variant=")) return "/" + choice;
  const bool alone = !choice.starts_with("nodes=") && std::ranges::count(chosen, kSingleNode) > 0;
  // Few runs have a single node. If each kind began anew, all would get the heaviest workload.
  if (alone && choice.starts_with(kWorkloadChoice)) return "alone/" + choice;
  return scope + (alone ? " alone/" : "/") + choice;
}

/// Nearly every run has the light load and lacks the rare variants, so these are in the failed runs
/// too. Avoiding them would leave the search to its most costly runs.
bool MayLeadToFinding(const std::string& choice) {
  return !choice.ends_with("=none") && choice != "load=steady" && !choice.starts_with("rate=") &&
         !choice.starts_with("concurrency=");
}

void CountOutcome(const NightRun& run, ChoiceCounts* counts) {
  const bool failed = run.first.verdict == "invalid";
  for (const std::string& choice : run.explored.chosen) {
    const bool missed = choice.starts_with(kSequenceChoice) &&
                        std::ranges::count(run.explored.covered, choice) == 0;
    if (missed) {
      // The run has ended before this sequence, which gets one more chance.
      if (CountIn(*counts, choice) < 2) counts->erase(kTriedCounted + choice);
      continue;
    }
    ++(*counts)[kEndedCounted + choice];
    if (failed && MayLeadToFinding(choice)) ++(*counts)[kFailedCounted + choice];
  }
}

}  // namespace

bool HasUntriedSequence(const SearchSpace& space, const ChoiceCounts& tonight) {
  return std::ranges::any_of(space.Values("sequence"), [&tonight](const auto& sequence) {
    return !tonight.contains(kTriedCounted + std::string(kSequenceChoice) + sequence.first);
  });
}

void CountTrial(const ExploredRun& run, ChoiceCounts* counts) {
  const bool thorough = TraitsOfWorkload(ValueChosen(run, kWorkloadChoice)).keeps_writes;
  const std::string& scope = RunKindNamed(ValueChosen(run, kKindChoice)).scope;
  ++(*counts)[kRunsCounted];
  for (const std::string& choice : run.chosen) {
    ++(*counts)[choice];
    if (choice.starts_with(kSequenceChoice)) (*counts)[kTriedCounted + choice] = 1;
    (*counts)[InScope(scope, run.chosen, choice)] +=
        thorough || !choice.starts_with(kSequenceChoice) ? 1 : 0.5;
  }
}

void ForgetTrial(const ExploredRun& run, ChoiceCounts* counts) {
  ChoiceCounts own;
  CountTrial(run, &own);
  for (const auto& [key, count] : own) {
    (*counts)[key] -= count;
    if (counts->at(key) == 0 || key.starts_with(kTriedCounted)) counts->erase(key);
  }
}

void CountTrialTime(const NightRun& run, ChoiceCounts* counts) {
  CountOutcome(run, counts);
  (*counts)[kSecondsCounted] += run.first.seconds;
  const std::string kind = std::string(kKindChoice) + ValueChosen(run.explored, kKindChoice);
  // The first runs keep their ratio, however short they are.
  if ((*counts)[kSecondsCounted] > kOpeningSeconds)
    (*counts)[InScope("", {}, kind)] += run.first.seconds / kUsualRunSeconds - 1;
  // Recent runs count most, but one alone is not enough: some workloads wait by design.
  double& strain = (*counts)[kStrainCounted];
  if (run.first.p50 >= 0) strain = 0.6 * strain + (run.first.p50 > kSlowMedianMs ? 0.4 : 0);
}

ChoiceTurns::ChoiceTurns(const SearchSpace& space, const SearchMemory& memory,
                         const ChoiceCounts& tonight, Random& random)
    : memory_(memory),
      tonight_(tonight),
      random_(random),
      opening_(CountIn(tonight, kSecondsCounted) < kOpeningSeconds &&
               CountIn(tonight, kRunsCounted) < kOpeningRuns),
      untried_(HasUntriedSequence(space, tonight)) {}

bool ChoiceTurns::Tried(const std::string& sequence) const {
  return tonight_.contains(kTriedCounted + std::string(kSequenceChoice) + sequence);
}

double ChoiceTurns::WeightOf(const std::string& choice, double usual) const {
  const bool is_kind = choice.starts_with(kKindChoice);
  double weight = kind_->weights.contains(choice) ? kind_->weights.at(choice) : usual;
  // A kind of run that the space has raised for this store does not wait for the opening's end.
  const bool raised = is_kind && weight > RunKindNamed(choice.substr(kKindChoice.size())).weight;
  if (opening_ && !raised && OpeningWeights().contains(choice))
    weight = OpeningWeights().at(choice);
  if ((is_kind ? untried_ : surveys()) && SurveyWeights().contains(choice)) {
    weight = SurveyWeights().at(choice);
  }
  if (CountIn(tonight_, kStrainCounted) > 0.5 && StrainFactors().contains(choice)) {
    weight *= StrainFactors().at(choice);
  }
  // What has mostly failed leads to a finding that the search has, which may mask deeper bugs.
  const double ended = CountIn(tonight_, kEndedCounted + choice);
  const double passing = (ended - CountIn(tonight_, kFailedCounted + choice) + 1) / (ended + 1);
  return weight * passing * passing;
}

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
    weight = WeightOf(choice, weight);
    if (weigh) weight = weigh(value, weight);
    // A value without weight is taken only if there is no other.
    best = std::min(best, {Turn(choice, std::max(weight, 1e-9), space.setup().favour_new), value});
  }
  if (!best.second.empty()) chosen_.push_back(prefix + best.second);
  if (prefix == kKindChoice) kind_ = &RunKindNamed(best.second);
  return best.second;
}

}  // namespace cleave
