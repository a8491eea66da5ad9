// The sentences on the history of a finding.
#pragma once

#include "harness/suite/results/finding_history.h"

namespace cleave {

/// See FindingNews::history. `finding` includes tonight. `result` is nullptr if its test is not in
/// the night.
std::string HistoryOfFinding(const FindingNews& news, const FindingPast& finding,
                             const TestResult* result, bool partial);

}  // namespace cleave
