// What the columns without a role could be. Their names say nothing, so their cells decide: a
// column may be an outcome or a result, a part of the key, or the client.
#pragma once

#include <vector>

#include "harness/history/records/record_outcomes.h"
#include "harness/history/records/timed_operations.h"

namespace cleave {

/// Names these columns in a note, and adds a doubt for each that could change the verdict. In
/// another reading, it makes them a part of the key, or the client. O(cells).
void DoubtLeftOutColumns(RecordReading* reading, RecordOutcomes* outcomes,
                         std::vector<TimedOperation>* operations);

}  // namespace cleave
