// Sums up the verdict of a run, and writes its results and reports. `test` does this at the end of
// a run, and `check RUN` repeats it. `report RUN` only writes the reports again.
#pragma once

#include <string>
#include <vector>

#include "harness/verdict/judge.h"

namespace cleave {

struct TargetInfo;

/// Replicas, transactions, other workloads and the classic faults, each with the option that tries
/// it. `target` is nullptr if it is unknown, and then only the faults are named.
std::vector<std::string> UntriedByRun(const TargetInfo* target, const TestOptions& options,
                                      const History& history);

/// Judge, with the summary and the known bugs that the anomalies look like.
Judgement JudgeAndSummarize(const RecordedRun& run, const Judges& judges);

/// WriteReports writes report.html and junit.xml; WriteResults writes results.json before them.
/// Print the verdict first, so that a directory that cannot be written does not lose it. If one
/// file fails, the others are written all the same. Both return an error text for each file that
/// could not be written.
std::vector<std::string> WriteReports(const RecordedRun& run, const Judgement& judgement);
std::vector<std::string> WriteResults(const RecordedRun& run, const Judgement& judgement);

}  // namespace cleave
