// Facts that several sections derive from a run: what its faults did, and which operations
// results.json refers to.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/history/faults/fault_spans.h"
#include "harness/record/cited_operations.h"
#include "harness/record/history_clock.h"
#include "harness/record/results.h"
#include "harness/record/struck_faults.h"
#include "harness/run/section.h"

namespace cleave {

/// For places that cannot set code apart, such as a drawing.
std::string WithoutBackticks(std::string text);

/// The style class of a fault, e.g. "kind-partition"; "kind-other" if the fault has no class.
std::string Kind(const std::string& fault);

/// The time as a link that selects it in the timeline.
std::string LinkToMoment(const Clock& clock, int64_t time);

/// The failed calls of cas that have only met another value. They got a normal response, so the
/// banner counts them apart from the failures, and the charts draw them as ok.
uint64_t CountMismatches(const History& history);

/// The words of a command line, quoted for a shell.
std::string CommandLine(const std::vector<std::string>& words);

}  // namespace cleave
