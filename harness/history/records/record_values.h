// Gives the values of records the form that Cleave's models read: versions, strings that grow, and
// the zero by which a Go program says that a key is absent.
#pragma once

#include <vector>

#include "harness/history/records/record_reading.h"
#include "harness/history/records/timed_operations.h"

namespace cleave {

/// `tells_absence` says that some read has null as its result, or says that its key does not exist.
void ShapeRecordValues(RecordReading* reading, bool tells_absence,
                       std::vector<TimedOperation>* operations);

/// 0 or "" if the user gave that as the initial value, otherwise kNoValue.
ValueId GivenZero(RecordReading* reading);

}  // namespace cleave
