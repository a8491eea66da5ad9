// The sentences on the history of a finding.
#pragma once

#include "harness/commands/suite/results/finding_history.h"

namespace cleave {

/// Puts the past before the `history` and the `lines` that tonight has given the news. `finding`
/// includes tonight. `result` is nullptr if its test is not in the night.
void PrependHistory(const FindingPast& finding, const TestResult* result, bool partial,
                    FindingNews* news);

/// The words, and then what may have caused a failure within the range.
HistoryLine LineWithSuspects(const std::string& words, const BuildRange& range);

}  // namespace cleave
