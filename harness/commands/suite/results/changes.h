// Compares a night with the nights before it.
#pragma once

#include <string>
#include <vector>

#include "harness/commands/suite/results/digest.h"

namespace cleave {

/// "2 of 3 failed: stale-read".
std::string FailureWords(const TestDigest& test);

/// What the next night knows of each test: the past of this night, and its own results.
PastOfTests PastAfter(const Night& night);

/// Sets the digest's `results` and `findings`, and with an earlier night its `changes`.
void AddFindings(const Night* earlier, NightDigest* digest);

/// A run of tonight that shows the finding; the anomaly is nullptr if the run has none.
Occurrence ExampleOf(const NightFinding& finding, const NightDigest& digest);

}  // namespace cleave
