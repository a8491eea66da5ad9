// What each fault did to the service, as the check `availability` has measured it. Reports and a
// run's pace read these figures, and compute none of them again.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/history/faults/fault_spans.h"
#include "harness/record/results.h"

namespace cleave {

/// Times are nanoseconds. A fault that was not measured has none.
struct FaultOutage {
  std::optional<int64_t> downtime, write_downtime;
  /// From the healing until the nodes had answered again, apart from the silent ones.
  std::optional<int64_t> recovery;
  std::string slowest;              // the node that answered last
  std::vector<std::string> silent;  // the nodes that never answered again
  bool alone = true;                // No other fault was in force at the same time.
};

/// One for each of `faults`.
std::vector<FaultOutage> OutagesOfFaults(const Judgement& judgement,
                                         std::span<const FaultSpan> faults);

}  // namespace cleave
