// Tells the bugs of a search apart. One bug shows as different anomalies, depending on the workload
// and on chance, and one run may show several bugs.
#pragma once

#include <string>
#include <vector>

#include "reports/suite/night.h"

namespace cleave {

/// The first words of a line, without those that vary: "12:01 n2 leads term 7" is "leads term".
std::string LogTemplate(const std::string& line);

/// The line of a server's log that says best why it ended; "" if none does.
std::string LineOfCrash(const std::string& log);

/// Whether a run that shows `seen` has repeated the failure `wanted`. A lost write is not repeated
/// by a stale read, although one bug may cause both, because it is the worse failure.
bool RepeatsFailure(const SeenAnomaly& wanted, const SeenAnomaly& seen);

struct Sighting {
  const NightRun* run = nullptr;
  const SeenAnomaly* anomaly = nullptr;
};

/// Points into the runs.
struct SearchFinding {
  std::vector<const NightRun*> runs = {};
  std::vector<Sighting> sightings = {};  // the first one of each kind

  /// Whether somebody has tried to shrink this finding in that run.
  bool ShrunkIn(const NightRun& run) const;
};

/// The findings of those runs that have failed with an anomaly, in the order of their appearance.
/// Anomalies that have a ticket belong to none.
std::vector<SearchFinding> FindingsOfSearch(const std::vector<const NightRun*>& runs);

/// Its sentence, and what the server said.
std::string SentenceOf(const SeenAnomaly& anomaly);

}  // namespace cleave
