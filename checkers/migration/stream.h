// How the destination looked while data flowed: figures for the report, no verdict.
#pragma once

#include "checkers/findings.h"
#include "checkers/migration/tables.h"
#include "checkers/migration/writes_by_key.h"

namespace cleave {

/// Adds "stream" and "series" to the figures, if a `watch` saw the destination. `writes` are those
/// of orders and payments. O(watches · keys + size of what they saw).
void AddStream(const MigrationHistory& history, const WritesByKey& writes, Tables* tables,
               Json* data);

}  // namespace cleave
