// A finding of the target `directory` as an anomaly.
#pragma once

#include "harness/history/verdict.h"
#include "harness/record/directory_record.h"

namespace cleave {

/// What the check, the dump or the failed start has said, in one sentence.
std::string AnswerInFinding(const CrashFinding& finding);
/// For the report's page.
Json DetailOfCrash(const CrashFinding& finding);
/// "" if its state was not kept.
std::string KeptStateLine(const CrashFinding& finding);
Anomaly AnomalyOfCrash(const CrashFinding& finding);

}  // namespace cleave
