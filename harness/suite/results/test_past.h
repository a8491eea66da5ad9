// What the earlier nights know of one test. Each night stores it, so --against needs only the last
// night, and the trend follows the same rules.
#pragma once

#include <string>

#include "harness/suite/results/tested_build.h"

namespace cleave {

/// The result of one test in one night.
struct TestNight {
  std::string start;  // "2026-11-20 20:56 UTC"; "": there is no such night
  TestedBuild build = {};
  size_t failures = 0, decided = 0;  // runs

  /// "build 9c0d1e2 (Skip the sync) of 2026-11-20 20:56 UTC", or only the time.
  std::string Words() const;
};

struct TestPast {
  TestNight passed;      // the last night without a failure
  TestNight broke;       // the first failure since then
  TestNight same_build;  // the sum of the latest nights, as long as they had one build
  TestNight unfixed;     // the first failure since the last fix, with the sum of all runs since
  bool flaky = false;    // it has passed and failed without a fix

  /// Nights come in their order. One without a verdict changes nothing.
  void Add(const TestNight& night);
  bool HasSameBuild(const TestNight& night) const;
  /// Whether a night without a failure shows a fix. That needs a changed build, and more runs than
  /// would pass by luck.
  bool IsFixedBy(const TestNight& night) const;
};

Json ToJson(const TestPast& past);
TestPast TestPastFromJson(const Json& json);

}  // namespace cleave
