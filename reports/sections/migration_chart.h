// Draws a migration over time: where clients worked, the steps of the procedure, faults, and how
// far the destination was behind.
#pragma once

#include <span>
#include <string>

#include "harness/history/faults/fault_spans.h"
#include "reports/sections/migration_facts.h"

namespace cleave {

/// `data` is that of the migration checker. Its "series" has [milliseconds, rows, lag in
/// milliseconds], and "missing" has [milliseconds, rows]. Returns SVG.
std::string MigrationChart(const MigrationFacts& facts, std::span<const FaultSpan> faults,
                           const Json& data, int64_t end);

}  // namespace cleave
