// For tests and benchmarks: nights in a short notation.
#pragma once

#include <string>
#include <vector>

#include "harness/commands/suite/results/night.h"

namespace cleave {

/// Test i is named "t<i>", and has a run for each letter of tests[i]: passed, other version,
/// missed, known, undecided, error, failed. "g" fails with another anomaly, and "-" has not run.
inline Night SampleNight(const std::vector<std::string>& tests) {
  Night night;
  night.suite = "sample";
  night.started = "2026-11-20T01:17:00.000Z";
  night.seed = "42";
  for (const std::string& letters : tests) {
    const std::string name = "t" + std::to_string(night.tests.size());
    night.tests.push_back({name, "raft", "cleave test raft", {}, 0, {}});
    for (size_t seed = 0; seed < letters.size(); ++seed) {
      night.tests.back().seeds.push_back(seed);
      const char letter = letters[seed];
      if (letter == '-') continue;
      NightRun& run = night.runs.emplace_back();
      run.test = name;
      run.seed = seed;
      run.status =
          static_cast<RunStatus>(std::string_view("pomvkuef").find(letter == 'g' ? 'f' : letter));
      run.first.directory = "runs/" + name + "/" + std::to_string(seed);
      run.first.has_report = letter != 'e';
      run.first.p50 = static_cast<double>(seed + 1);
      run.first.p99 = run.first.recovery = 10 * run.first.p50;
      if (letter == 'p') continue;
      run.causes = {letter == 'g' ? "lost" : "stale-read"};
      run.sentence = "A read returned <b>1</b>.";
      if (letter == 'k') run.ticket = "https://tracker.example/7";
    }
  }
  return night;
}

}  // namespace cleave
