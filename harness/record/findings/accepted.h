// The words of --known, and the findings of the target `directory` that they accept.
#pragma once

#include "harness/record/directory_record.h"
#include "harness/record/findings/seen_anomaly.h"

namespace cleave {

/// Replaces the name of each file with its lines. Throws UsageError.
std::vector<std::string> KnownPatterns(const std::vector<std::string>& words);

/// With its mark. A suite gives the finding the same one.
std::string IdOfCrash(const CrashFinding& finding);
/// No pattern accepts a finding whose cause is not known.
bool IsAccepted(const CrashFinding& finding, const std::vector<std::string>& patterns);

/// What tells two anomalies of one kind apart: the message without its values, or the whole cause
/// of a directory's finding.
std::string MessageOfAnomaly(const SeenAnomaly& seen);

}  // namespace cleave
