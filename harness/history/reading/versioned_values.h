// Recognises the values of a register with versions, which Jepsen's test of etcd writes as
// [version value].
#pragma once

#include "harness/history/history.h"

namespace cleave {

/// Whether a value is a pair whose first part is an integer or null.
bool IsVersionAndValue(const ValueTable& values, ValueId value);

/// Whether all operations are reads, writes and cas of such pairs, and one of them shows that the
/// first part is a version: its invocation leaves it open, or a cas compares nothing else.
/// O(operations).
bool LooksVersioned(const History& history);

}  // namespace cleave
