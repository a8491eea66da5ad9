// The kinds of run that a search makes. Each looks in one place where real stores have had bugs,
// and weighs the other choices for that. They are the values of the dimension "order".
#pragma once

#include <map>
#include <string>

#include "harness/run/workload.h"

namespace cleave {

struct RunKind {
  std::string name;
  double weight = 1;  // its share of the time
  /// Runs of one scope take turns with each other in every other dimension.
  std::string scope = name;
  /// Whether it looks for what a crash does to the data. That needs a workload in which no write
  /// hides the loss of another, and thresholds that the store reaches all the time.
  bool crashes = false;
  std::map<std::string, double> weights = {};  // of choices, in place of the usual ones; 0: never
};

inline constexpr char kWrittenKind[] = "sequences", kRandomKind[] = "random",
                      kComposedKind[] = "composed", kPointsKind[] = "points",
                      kMaintenanceKind[] = "maintenance", kCalmKind[] = "calm",
                      kRequestsKind[] = "requests", kStormKind[] = "storms";

/// Any other name is taken for a run whose faults do not vary.
const RunKind& RunKindNamed(const std::string& name);
/// The weights of a search's first minute, which goes to the faults that most stores meet.
const std::map<std::string, double>& OpeningWeights();

/// The weights until every sequence has run once. The cheapest sequences come first, and a light
/// load leaves the processor to further runs.
const std::map<std::string, double>& SurveyWeights();

/// Factors for the weights while the store answers slowly, perhaps because the machine is busy.
/// Operations that time out show nothing.
const std::map<std::string, double>& StrainFactors();

/// A user's file has the usual traits.
WorkloadTraits TraitsOfWorkload(const std::string& name);

}  // namespace cleave
