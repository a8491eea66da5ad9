// Finds out what each record says: its function, its input, its output and its outcome. A doubtful
// outcome becomes info, which cannot cause a false alarm.
#pragma once

#include <vector>

#include "harness/history/records/record_table.h"
#include "harness/history/records/timed_operations.h"

namespace cleave {

/// `structs` says that the records are Go's, in which a field that was not set is false, 0 or "".
/// Reports what it cannot understand, and notes what it assumed.
std::vector<TimedOperation> OperationsOf(const std::vector<Record>& records, bool structs,
                                         const RecordNames& names, EventCollector* collector);

}  // namespace cleave
