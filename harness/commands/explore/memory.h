// What the explorations of one command have learnt. It lies in a file that several of them may
// share, and that may be deleted at any time.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/commands/suite/results/night.h"

namespace cleave {

/// What the run has chosen in a dimension such as "variant="; "" if nothing.
std::string ValueChosen(const ExploredRun& run, std::string_view prefix);

/// That the search has chosen for the run.
int TimeRateOf(const ExploredRun& run);

struct SearchMemory {
  struct Finding {
    std::vector<std::string> words, chosen;  // see ExploredRun
    int misses = 0;                          // how often it has passed since
  };
  size_t runs = 0;
  std::map<std::string, double> tries, fruitful;  // runs of each choice; those that had news
  std::set<std::string> seen;                     // see ExploredRun::news
  std::map<std::string, Finding> findings;        // by anomaly
  double overhead = 0, failover = 0;              // see ExploredRun; recent runs count most
  std::map<std::string, double> failovers;        // by variant, which may have timers of its own
  std::map<std::string, double> time_rates;       // by variant, of those that fail over slowly

  /// Of all runs, if this variant has had no failover yet.
  double FailoverOf(const std::string& variant) const;
  /// The rate at which a slow store fails over in half a second; 1 for any other.
  int TimeRateFor(const std::string& variant) const;
  /// From 1 to 3, by the share of this choice's runs in which a Sometimes held for the first time.
  double FavourByAssertions(const std::string& choice) const;
  /// Returns those of the run's news that are new.
  std::vector<std::string> Add(const NightRun& run);
};

/// Empty if there is no file. Throws std::exception if it is damaged or of a newer Cleave.
SearchMemory ReadSearchMemory(const std::filesystem::path& file);
/// Adds the run to what the file holds now. Throws like ReadSearchMemory, or if it cannot write.
void RememberRun(const std::filesystem::path& file, const NightRun& run);

}  // namespace cleave
