// Finds out what each record says: its function, its input, its outcome and its output.
#pragma once

#include "harness/history/records/record_table.h"

namespace cleave {

/// Hands the history to the collector. Reports what it cannot understand, and notes what it
/// assumed. The collector's guesses keep the file if it has another reading.
void AddRecords(RecordFile file, EventCollector* collector);

}  // namespace cleave
