// Tells the bugs of a search apart. One bug shows as different anomalies, depending on the workload
// and on chance, and one run may show several bugs.
#pragma once

#include <string>
#include <vector>

#include "harness/commands/suite/results/finding_ids.h"
#include "harness/commands/suite/results/night.h"
#include "harness/record/severity.h"

namespace cleave {

/// Whether a run that shows `seen` has repeated the failure `wanted`. A lost write is not repeated
/// by a stale read, which is the milder failure, unless its write is still missing at the end. A
/// crash is not repeated by one with another message.
bool RepeatsFailure(const SeenAnomaly& wanted, const SeenAnomaly& seen);

struct Occurrence {
  const NightRun* run = nullptr;
  const SeenAnomaly* anomaly = nullptr;

  /// The place of this anomaly in the run's report, relative to the night.
  std::string Link() const;
};

/// Points into the runs.
struct SearchFinding {
  std::vector<const NightRun*> runs = {};
  std::vector<Occurrence> all = {};
  std::vector<Occurrence> occurrences = {};  // the first one of each kind
  /// They accept all anomalies of this finding, and none of another. The first stands for it.
  std::vector<std::string> ids = {};
  std::string covers = {};               // see CoverWords; of the first id
  Severity severity = Severity::kCrash;  // with that of its consequences

  /// The faults that came before it in every run. A shape stays only if it was always the same.
  std::vector<std::string> FaultsInCommon() const;
  /// In how many of its runs no fault came before it.
  size_t RunsWithoutFaults() const;
  /// How it shows in one of its runs.
  const Occurrence& In(const NightRun& run) const;
  /// Whether somebody has tried to shrink this finding in that run.
  bool ShrunkIn(const NightRun& run) const;
};

/// The findings of those runs that have failed with an anomaly, the worst first. They are made of
/// the anomalies without a ticket, or of those with one if `accepted`. With `fixed`, their ids name
/// no other faults than these.
std::vector<SearchFinding> FindingsOfSearch(const std::vector<const NightRun*>& runs,
                                            bool accepted = false, const FaultsOfId& fixed = {});

/// Says that the store fails without any fault, and how a search can look beyond that. "" if a
/// fault came before the finding in each of its runs.
std::string CalmFailureWords(const SearchFinding& finding);

/// The stems of the anomalies that this ticket has accepted in these runs.
std::vector<std::string> AcceptedBy(const std::string& ticket, const std::vector<NightRun>& runs);

/// The word by which `cleave shrink --anomaly` finds this anomaly in its run: its kind, or its
/// number if the run has several of that kind.
std::string WordForShrink(const Occurrence& one);

/// The file to open for a run, relative to the night: its report, or else what it printed.
std::string EvidencePath(const RunAttempt& attempt);

/// Its sentence, and what the server said.
std::string SentenceOf(const SeenAnomaly& anomaly);

}  // namespace cleave
