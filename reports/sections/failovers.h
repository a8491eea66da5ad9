// The table of a run's failovers, from results.json.
#pragma once

#include "harness/record/results.h"
#include "reports/html.h"

namespace cleave {

/// A row with null for each figure that cannot be told from those of a neighbouring fault.
Json WithoutAmbiguousFigures(const Json& row);

/// A row of FailoverData as plain text: the cause, the leaders, how long writes and reads were
/// down, the lost writes, whether two leaders took writes, and when the old leader was back.
Row FailoverCells(const Json& row);

/// "measured with ttl 20 (default 30)"; "" if the store had its own timers.
std::string ChangedTimersNote(const Json& data);

}  // namespace cleave
