// Facts that several sections derive from a run: the page's clock, how nodes recovered from faults,
// and which operations results.json refers to.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/history/faults/fault_spans.h"
#include "harness/run/section.h"

namespace cleave {

/// The evidence that names the system call at which the fault struck; null if there is none.
const Json& EvidenceOfPlace(const FaultSpan& fault);
/// A short description of a fault: "partition halves: n1 n2 | n3 n4 n5", "kill: n3".
std::string Describe(const FaultSpan& fault);

/// For places that cannot set code apart, such as a drawing.
std::string WithoutBackticks(std::string text);

/// FaultSpans, in which a fault at a system call begins when it struck, not when its trap was set.
/// A power loss begins when the disk lost its data.
std::vector<FaultSpan> FaultsAsStruck(const History& history);
/// Whether the fault was refused, or its trap was never sprung. Pictures leave such a fault out.
bool NeverStruck(const FaultSpan& fault);
/// Whether the servers of the fault's nodes were down until it healed.
bool EndsServers(const FaultSpan& fault);

/// The style class of a fault, e.g. "kind-partition"; "kind-other" if the fault has no class.
std::string Kind(const std::string& fault);

/// The page's clock: nanoseconds, or event positions if the history has no times.
class Clock {
 public:
  explicit Clock(const History& history);
  bool has_times() const { return has_times_; }
  int64_t Call(size_t operation) const;
  /// When the completion was recorded; kNoTime if there is none.
  int64_t Return(size_t operation) const;
  /// kNoTime if there was no such event.
  int64_t At(const FaultMoment& moment) const;
  int64_t end() const { return end_; }
  /// A time as text: "12.345 s" or "event 17".
  std::string Text(int64_t time) const;

 private:
  const History& history_;
  bool has_times_ = true;
  int64_t end_ = 0;
};

/// The time as a link that selects it in the timeline.
std::string LinkToMoment(const Clock& clock, int64_t time);

/// For each node, when it first answered ok to an operation that was called after the heal; kNoTime
/// if it never did. Empty if the fault was never healed.
using NodeRecoveries = std::vector<std::pair<std::string, int64_t>>;
/// The recoveries from each of `faults`. O(operations + faults × nodes).
std::vector<NodeRecoveries> Recoveries(const History& history, const Clock& clock,
                                       const std::vector<FaultSpan>& faults);

/// The operation whose invocation is event `position`. results.json refers to operations this way.
std::optional<uint32_t> OperationAt(const History& history, uint64_t position);
/// The operations that an anomaly of results.json cites. Skips those that the history does not
/// contain.
std::vector<uint32_t> OperationsOf(const Json& anomaly, const History& history);

/// An anomaly of results.json with its checker. AnomaliesOf returns them in the order of the page.
struct CitedAnomaly {
  std::string checker;
  const Json* anomaly;
};
std::vector<CitedAnomaly> AnomaliesOf(const Json& results);

/// The words of a command line, quoted for a shell.
std::string CommandLine(const std::vector<std::string>& words);

}  // namespace cleave
