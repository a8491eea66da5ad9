// Facts that several sections derive from a run: what its faults did, and which operations
// results.json refers to.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/history/faults/fault_spans.h"
#include "harness/run/record/history_clock.h"
#include "harness/run/record/results.h"
#include "harness/run/section.h"

namespace cleave {

/// A short description of a fault: "partition halves: n1 n2 | n3 n4 n5", "kill: n3".
std::string Describe(const FaultSpan& fault);

/// For places that cannot set code apart, such as a drawing.
std::string WithoutBackticks(std::string text);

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

/// The style class of a fault, e.g. "kind-partition"; "kind-other" if the fault has no class.
std::string Kind(const std::string& fault);

/// The time as a link that selects it in the timeline.
std::string LinkToMoment(const Clock& clock, int64_t time);

/// The operation whose invocation is event `position`. results.json refers to operations this way.
std::optional<uint32_t> OperationAt(const History& history, uint64_t position);
/// The operations that an anomaly of results.json cites. Skips those that the history does not
/// contain.
std::vector<uint32_t> OperationsOf(const Json& anomaly, const History& history);

/// The failed calls of cas that have only met another value. They got a normal response, so the
/// banner counts them apart from the failures, and the charts draw them as ok.
uint64_t CountMismatches(const History& history);

/// The words of a command line, quoted for a shell.
std::string CommandLine(const std::vector<std::string>& words);

}  // namespace cleave
