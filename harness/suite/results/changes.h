// Compares a night with the nights before it, test by test.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/suite/results/digest.h"

namespace cleave {

/// "2 of 3 failed: stale-read".
std::string FailureWords(const TestDigest& test);
/// It has no decided runs if none has failed, and too many lack a verdict.
TestNight ResultOfTest(const TestDigest& test, const Night& night);

/// What the next night knows of each test: the past of this night, and its own results.
std::map<std::string, TestPast> PastAfter(const Night& night);

/// The new failures come first.
std::vector<TestChange> ChangesSince(const Night& earlier, const NightDigest& digest);

}  // namespace cleave
