// Describes violations of isolation levels in words.
#pragma once

#include "checkers/transactions/registers/isolation_core.h"
#include "checkers/transactions/registers/register_history.h"
#include "checkers/transactions/registers/weak_levels.h"
#include "harness/history/verdict.h"

namespace cleave {

/// Describes `core`, which violates the level called `level_name` by itself. The anomaly has Elle's
/// name for the class of a shortest cycle of certain relations. Without such a cycle its name is
/// "non-" and the level.
Anomaly ExplainCore(const TransactionColumns& registers, const IsolationHistory& history,
                    const std::vector<uint32_t>& core, const IsolationLevel& level,
                    const std::string& level_name);

/// Describes a cycle that a weak level forbids. The anomaly is called "G1c" if the cycle has only
/// reads, "G1c-process" if it needs sessions as well, "fractured-read" if one transaction read two
/// versions of a key, and otherwise "non-" and the level.
Anomaly ExplainWeakCycle(const TransactionColumns& registers, const IsolationHistory& history,
                         const std::vector<WeakStep>& cycle, const std::string& level_name);

/// Describes "cyclic-versions": what is assumed about a key's versions contradicts itself (see
/// CyclicVersions). `premise` begins the text, e.g. "With monotonic-reads".
Anomaly ExplainCyclicVersions(const TransactionColumns& registers, const IsolationHistory& history,
                              const std::vector<AssumedOrder>& circle, const std::string& premise);

}  // namespace cleave
