// Recognises the bugs that the gallery and the targets' pages describe. Their signs are data, in
// the known-bugs.json beside each target: see docs/reference/suites.md.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/record/findings/seen_anomaly.h"
#include "harness/record/findings/versions.h"
#include "harness/record/test_record.h"

namespace cleave {

/// All of its signs must hold. In the texts, | separates alternatives.
struct KnownBug {
  PublishedBug about;
  std::vector<std::string> anomalies;  // one of these: as in --known, but without @
  std::vector<std::string> options;    // each is in the run's options
  std::vector<std::string> unless;     // none is
  std::string message;                 // is in that of a crashed server, or else of the anomaly
  AffectedVersions versions;
  std::vector<std::string> skip;         // no sign: what --skip-requests needs to get past the bug
  std::vector<std::string> faults = {};  // each has preceded the anomaly; "*": any fault
  std::vector<std::string> requests = {};  // each was sent to every affected scope
  bool spreads = false;    // to innocent scopes, so any anomaly of the run may show the requests
  std::string keeps = {};  // a level of isolation that the anomaly's check has not refuted
  std::string where = {};  // the place of FaultsByPlace in which `faults` lie; "": anywhere before
  std::vector<std::string> functions = {};  // each has reached its keys: see AnomalyContext
  /// In a stack: its store with the options, as in "postgres --topology standby".
  std::string store = {};
};

/// Those of one target, from all folders in `targets`. Throws UsageError if a file is wrong.
std::vector<KnownBug> ReadKnownBugs(const std::filesystem::path& targets,
                                    const std::string& target);

struct StoreInStack {
  std::string role, words;  // "db", and "postgres --topology standby"
  size_t nodes = 1;
  bool serves = false;  // the clients talk to it
};
/// Those of a stack's stores.
std::vector<KnownBug> ReadKnownBugsOfStack(const std::filesystem::path& targets,
                                           const std::vector<StoreInStack>& stores);

/// Whether the pattern, with a shell's wildcards, is this word. Spaces and hyphens are the same.
bool NamesAnomaly(const std::string& pattern, const std::string& word);

/// Gives each anomaly of a run the first bug whose signs hold. `arguments` are those of the run.
void RecogniseBugs(const std::vector<KnownBug>& bugs, const std::string& arguments,
                   const std::string& store_version, SeenAnomalies* all);
/// The same with the shipped bugs, for a run's summary. `worst`: see RunSummary::anomaly.
std::vector<KnownCause> KnownCausesOf(const std::filesystem::path& targets, const TestRecord& test,
                                      const Judgement& judgement, size_t worst);

}  // namespace cleave
