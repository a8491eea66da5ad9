// Connects the sequences of faults to the options and the store of a run.
#pragma once

#include "harness/record/request/test_options.h"
#include "harness/run/fault.h"
#include "harness/run/target.h"

namespace cleave {

/// In TargetInfo::avoid: the store keeps its promise only with one of its variants.
inline constexpr char kTargetDefaults[] = "defaults";

/// Whether the run's store only converges, so that no leader is worth aiming at.
bool IsLeaderless(const TargetInfo& target, const TestOptions& options);
bool PromisesOnlyConvergence(const TargetInfo& target, const TestOptions& options);

/// Leaves out of the default faults what the target need not survive.
void LeaveOutAvoided(const TargetInfo& target, TestOptions* options);

/// The faults of --sequences, for a run that has no --nemesis.
std::vector<std::string> FaultsOfSequences(const TargetInfo& target, const TestOptions& options);

/// Throws UsageError if a word of `avoid` is no fault, package or sequence.
void RequireAvoidable(const std::vector<std::string>& avoid);

/// Throws UsageError if the sequences cannot be played with the other options. Clears them if the
/// run has a schedule, or no fault that a usual sequence could use.
void PlanSequences(const TargetInfo& target, TestOptions* options);

/// Whether the options have sequences that can be played.
bool HasSequences(const TargetInfo& target, const TestOptions& options);

}  // namespace cleave
