// What the evidence of a fault says: whether it struck, when, and with which effect on the servers.
#pragma once

#include <string>
#include <vector>

#include "harness/history/faults/fault_spans.h"

namespace cleave {

/// A short description of a fault: "partition halves: n1 n2 | n3 n4 n5", "kill: n3".
std::string Describe(const FaultSpan& fault);

/// FaultSpans, in which a fault at a system call begins when it struck, not when its trap was set.
/// A power loss begins when the disk lost its data.
std::vector<FaultSpan> FaultsAsStruck(const History& history);

/// Whether Cleave has injected it only to read another replica. Such a fault comes after the load,
/// so it is never named as a cause.
bool IsOfAudit(const FaultSpan& fault);

/// Whether the fault was refused, or its trap was never sprung. Pictures leave such a fault out.
bool NeverStruck(const FaultSpan& fault);

/// Whether the servers of the fault's nodes were down until it healed.
bool EndsServers(const FaultSpan& fault);

}  // namespace cleave
