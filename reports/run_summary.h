// Puts what a run has shown into the sentences of its summary.
#pragma once

#include <string>
#include <vector>

#include "harness/record/summary_record.h"
#include "harness/run/section.h"

namespace cleave {

/// Leaves `untried` and `known` empty, because they need the registries of targets and faults.
RunSummary Summarize(const ReportInput& input);
/// The stored one. The results of older releases have none, so they get a new one.
RunSummary SummaryOfRun(const ReportInput& input);

/// The options that change the store or its promise. Without them, a verdict would accuse a store
/// of what it was told to do.
std::vector<std::string> ChangedOptions(const TestOptions& options);

}  // namespace cleave
