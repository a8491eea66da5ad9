// The warnings of a night's runs, such as that a store leaks. They fail nothing.
#pragma once

#include <string>
#include <vector>

#include "harness/suite/results/digest.h"

namespace cleave {

struct NightWarning {
  const NightRun* run;  // the first of its test that has warnings
  std::string test;     // "etcd (2 of 5 runs)"
  std::vector<std::string> lines;
};

/// One for each test with warnings. The last one counts the tests that are left out.
inline std::vector<NightWarning> WarningsOfNight(const NightDigest& digest) {
  constexpr size_t kMostTests = 10;
  std::vector<NightWarning> warnings;
  size_t left_out = 0;
  for (const TestDigest& test : digest.tests) {
    std::vector<const NightRun*> runs = test.runs;
    std::erase_if(runs, [](const NightRun* run) { return run->first.warnings.empty(); });
    if (runs.empty()) continue;
    if (warnings.size() == kMostTests) {
      ++left_out;
      continue;
    }
    const std::string name = test.test->name + " (" + std::to_string(runs.size()) + " of " +
                             std::to_string(test.runs.size()) + " runs)";
    warnings.push_back({runs[0], name, runs[0]->first.warnings});
  }
  if (left_out > 0)
    warnings.back().lines.push_back("More tests with warnings: " + std::to_string(left_out) + ".");
  return warnings;
}

}  // namespace cleave
