// The violation that a report begins with: its operations, its moment, and the faults before it.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/history/faults/fault_spans.h"
#include "harness/record/cited_operations.h"
#include "harness/record/results.h"
#include "harness/run/section.h"

namespace cleave {

/// An operation that an anomaly cites, or the crash that it is.
struct AccusedEvent {
  int64_t time = 0, end = 0;  // on the page's clock
  std::string node, text;
};
std::vector<AccusedEvent> AccusedEvents(const History& history, const Anomaly& anomaly);
/// What nodes have told of their state: "answers" or "recent" of an anomaly's detail.
std::vector<AccusedEvent> AnswersOfNodes(const History& history, const Json& answers);

/// An operation of an anomaly with this `detail`. Of a transaction, it has only what matters.
std::string DescribeBriefly(const History& history, uint32_t operation, const Json& detail);

/// The faults of the test that struck between the first call and the last return of the operations.
std::vector<FaultSpan> FaultsDuring(const History& history, std::span<const uint32_t> operations);

/// The worst anomaly of the invalid checks, with which the terminal begins too.
struct FirstViolation {
  size_t number = 0;  // in AnomaliesOf
  std::string checker;
  Anomaly anomaly;
  int64_t moment = 0;               // when the violation was certain
  std::string what;                 // happened then: "n2 answered `read k0 = 3`"
  int64_t focus = 0;                // where the logs open: at the moment, or at a lost write
  int64_t from = 0;                 // when the first of its operations and `faults` began
  std::vector<FaultSpan> faults;    // the few that are nearest to its operations, in their order
  size_t other_faults = 0;          // that also began before the moment
};
std::optional<FirstViolation> FirstViolationOf(const ReportInput& input);

/// Relative to the working directory, if it lies below that.
std::filesystem::path ShortPath(const std::filesystem::path& path);

/// What to do with a failed run: each command, after what it is for. `cleave` is the program.
std::vector<std::pair<std::string, std::string>> NextCommands(const std::string& cleave,
                                                              const std::filesystem::path& run);

}  // namespace cleave
