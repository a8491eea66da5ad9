// What a test that explores has covered, and what it has not.
#pragma once

#include <string>

#include "harness/commands/suite/results/digest.h"

namespace cleave {

/// "Covered 4 of 9 workloads, 12 of 26 sequences, 7 of 20 faults."; "" if the test does not
/// explore.
std::string CoverageSentence(const TestDigest& test);
std::string CoverageHtml(const TestDigest& test);
/// The small schedule of a finding; "" if nobody has tried to shrink it.
std::string ShrunkHtml(const NightRun& run);
/// "set: crash-all, one-way", or the random faults in place of sequences.
std::string TrialInBrief(const ExploredRun& run);

}  // namespace cleave
