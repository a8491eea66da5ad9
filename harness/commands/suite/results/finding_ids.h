// The ids by which a user accepts a finding. A narrow id names the anomaly and what it needed, such
// as "stale-read-after-partition-leader". A broad id names a whole family.
#pragma once

#include <string>
#include <vector>

#include "harness/commands/suite/results/night.h"
#include "harness/record/findings/causes.h"

namespace cleave {

/// The faults that an id names; not set: those near the anomaly in its own run.
using FaultsOfId = std::optional<std::vector<std::string>>;

/// The narrowest id that accepts this anomaly.
std::string FindingId(const NightRun& run, const SeenAnomaly& seen, const FaultsOfId& faults = {});
/// The same without the requests and faults.
std::string StemOfFinding(const NightRun& run, const SeenAnomaly& seen);
/// One or two sentences on what FindingId accepts.
std::string CoverWords(const NightRun& run, const SeenAnomaly& seen, const FaultsOfId& faults = {});

/// Whether a narrow id accepts the anomaly: it has its stem, and all that the id says it needs.
bool NarrowIdAccepts(const std::string& id, const NightRun& run, const SeenAnomaly& seen);
/// The ids that accept the anomaly and may be given with wildcards: its own, that of its family,
/// the same within its workload, and those of each of its features of SQL.
std::vector<std::string> AcceptingIds(const NightRun& run, const SeenAnomaly& seen);

}  // namespace cleave
