// What the counts of a finding can prove. All tests here are Fisher's exact test.
#pragma once

#include "harness/commands/suite/results/test_past.h"

namespace cleave {

/// The chance that all failures fall on the first runs if nothing differs.
double ChanceOfSplit(size_t failures, size_t first_runs, size_t other_runs);

/// The largest chance that counts as proof, for a finding that has shown in so many nights. Each of
/// these nights begins a new wait for a lucky streak. The limits of all add up to less than 1/6.
double MostLuckAfter(size_t nights);

/// The runs that give its old rate. They include those of earlier builds, unless it was clearly
/// absent from these. A rare bug is always first seen in a lucky night.
size_t OldRunsOf(const FindingPast& finding);
/// The chance that it has only stayed away by luck.
double LuckOfAbsence(const FindingPast& finding);

/// Whether the build before its first occurrence had enough runs to show it.
bool BeganInItsRange(const FindingPast& finding);

/// Whether tonight's rate is at least twice the old one, and luck hardly explains that.
bool RateHasJumped(const FindingPast& finding, size_t failures, size_t runs);

}  // namespace cleave
