// The warnings of a night's runs, such as that a store leaks. They fail nothing.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/base/format.h"
#include "harness/base/split.h"
#include "harness/commands/suite/results/digest.h"

namespace cleave {

struct NightWarning {
  const NightRun* run;  // the first of its test that has these warnings
  std::string test;     // "etcd (2 of 5 runs)"
  std::vector<std::string> lines;
};

/// Warnings that differ only in their figures, nodes and times are of one kind.
inline std::string KindOfWarning(const std::string& warning) {
  std::string kind;
  for (const std::string& word : SplitWords(warning)) {
    if (word.find_first_of("0123456789") == std::string::npos) kind += word + " ";
  }
  return kind;
}

/// One for each run that is the first of its test with some kind of warning.
inline std::vector<NightWarning> WarningsOfTest(const TestDigest& test) {
  constexpr size_t kMostRuns = 20;
  std::map<std::string, std::set<const NightRun*>> runs_by_kind;
  std::vector<NightWarning> warnings;
  for (const NightRun* run : test.runs) {
    NightWarning fresh = {run, test.test->name, {}};
    for (const std::string& line : run->first.warnings) {
      std::set<const NightRun*>& runs = runs_by_kind[KindOfWarning(line)];
      runs.insert(run);
      if (runs.size() == 1) fresh.lines.push_back(line);
    }
    if (!fresh.lines.empty()) warnings.push_back(fresh);
  }
  for (NightWarning& warning : warnings) {
    std::set<const NightRun*> runs;
    for (const std::string& line : warning.lines) runs.merge(runs_by_kind[KindOfWarning(line)]);
    warning.test += Format(" ({} of {} runs)", runs.size(), test.runs.size());
  }
  if (warnings.size() <= kMostRuns) return warnings;
  const std::string left_out = std::to_string(warnings.size() - kMostRuns);
  warnings.resize(kMostRuns);
  warnings.back().lines.push_back(Format("More runs with other warnings: {}.", left_out));
  return warnings;
}

/// Those of each test. The last one counts the tests that are left out.
inline std::vector<NightWarning> WarningsOfNight(const NightDigest& digest) {
  constexpr size_t kMostTests = 10;
  std::vector<NightWarning> warnings;
  size_t shown = 0, left_out = 0;
  for (const TestDigest& test : digest.tests) {
    const std::vector<NightWarning> own = WarningsOfTest(test);
    if (own.empty()) continue;
    if (shown == kMostTests) {
      ++left_out;
      continue;
    }
    ++shown;
    warnings.append_range(own);
  }
  if (left_out > 0)
    warnings.back().lines.push_back(Format("More tests with warnings: {}.", left_out));
  return warnings;
}

}  // namespace cleave
