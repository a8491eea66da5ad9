// Reads the runs of a finding and of its control from their directories, and says what they show.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/json.h"
#include "harness/cli/gallery/finding.h"
#include "harness/run/test_record.h"

namespace cleave {

/// The kind of an anomaly in results.json: "stale read", "stale row", "lost write", "duplicate",
/// "lost update", "write skew", "read-only anomaly" or "two holders". Any other anomaly keeps its
/// own name.
std::string KindOf(const Json& anomaly);

/// One run, as its directory describes it.
struct GalleryRun {
  std::filesystem::path directory;
  uint64_t seed = 0;
  double seconds = 0;              // of the whole run
  std::string verdict;             // of results.json; "" if there is none
  std::string reason;              // of the checker that decided the verdict
  std::vector<std::string> kinds;  // of its anomalies, each once, in the order of the report
  uint64_t ok = 0;                 // operations
  bool failed = false;             // the environment failed: the run says nothing about the store
  bool as_expected = false;
  Json results;  // the content of results.json; null if there is none
  std::optional<TestRecord> test;
};

/// Reads results.json and test.json. The run failed if it has no results, or if a file is damaged.
GalleryRun ReadGalleryRun(const std::filesystem::path& directory);

/// Whether the run is invalid, shows an anomaly of the finding's kind, and none of the kinds that
/// must not appear.
bool ShowsFinding(const Finding& finding, const GalleryRun& run);
/// Whether the control is valid. If the finding has no control: whether the comparison run is
/// valid, or shows the finding and nothing else.
bool IsClean(const Finding& finding, const GalleryRun& run);

/// "lost update, G-cursor, G-single and 8 more": the kinds of a run's anomalies, the expected one
/// first, and only three by name.
std::string KindsInWords(const Finding& finding, const GalleryRun& run);

/// All runs of one finding (`broken`) and of its control or comparison (`clean`).
struct GalleryEntry {
  const Finding* finding = nullptr;
  std::vector<GalleryRun> broken, clean;
  /// Found: at least four of five runs show the finding, and none failed. Clean: every control is
  /// valid. Both are true if nothing was run.
  bool Found() const;
  bool Clean() const;
  /// Whether all runs together are as expected.
  bool Holds() const { return Found() && Clean(); }
};

/// How many of these are as expected, and how many show the finding.
size_t AsExpected(const std::vector<GalleryRun>& runs);
size_t Showing(const Finding& finding, const std::vector<GalleryRun>& runs);

/// gallery.json: every entry with its commands and runs, for machines.
Json ToJson(const std::vector<GalleryEntry>& entries);

}  // namespace cleave
