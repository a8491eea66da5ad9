// Finds out what each record says: its function, its input, its outcome and its output.
#pragma once

#include <vector>

#include "harness/history/records/record_outcomes.h"
#include "harness/history/records/record_reading.h"
#include "harness/history/records/record_table.h"
#include "harness/history/records/timed_operations.h"

namespace cleave {

/// Hands the history to the collector. Reports what it cannot understand, and notes what it
/// assumed. The collector's guesses keep the file if it has another reading.
void AddRecords(RecordFile file, EventCollector* collector);

/// Names these columns in a note, and adds a doubt for each that could change the verdict. In
/// another reading, it makes them a part of the key, or the client. O(cells).
void DoubtLeftOutColumns(RecordReading* reading, RecordOutcomes* outcomes,
                         std::vector<TimedOperation>* operations);

/// `tells_absence` says that some read has null as its result, or says that its key does not exist.
void ShapeRecordValues(RecordReading* reading, bool tells_absence,
                       std::vector<TimedOperation>* operations);

/// 0 or "" if the user gave that as the initial value, otherwise kNoValue.
ValueId GivenZero(RecordReading* reading);

}  // namespace cleave
