// The few lines in which a terminal tells of a failure. The report has the proof.
#pragma once

#include "reports/screen/summary.h"

namespace cleave {

/// What follows a run's headline: the anomaly's name, the deciding steps of its story or else its
/// operations, and the other checks that have failed.
SummaryLines LinesOfFailedRun(const Judgement& judgement, const RunSummary& summary,
                              const CheckResult& failed, const History& history);

/// For a history of another tool. The first anomaly of `failed`: its sentence, its operations, and
/// the faults during them. A last line counts what else the judgement has found.
SummaryLines LinesOfFailure(const Judgement& judgement, const CheckResult& failed,
                            const History& history);

/// The steps of an anomaly's story that no summary may leave out, each with its time.
std::vector<std::string> DecidingSteps(const Anomaly& anomaly, const History& history);

}  // namespace cleave
