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
#include "harness/suite/run_files.h"

namespace cleave {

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
  std::string
      other_version;  // why this version of the store need not show the finding, and did not
  Json results;       // the content of results.json; null if there is none
  std::optional<TestRecord> test;
};

/// Reads results.json and test.json. The run failed if it has no results, or if a file is damaged.
GalleryRun ReadGalleryRun(const std::filesystem::path& directory);
/// The same for a run of the night in `directory`, with what the suite has made of it.
GalleryRun ReadGalleryRun(const std::filesystem::path& directory, const NightRun& result);

/// "lost update, G-cursor, G-single and 8 more": the kinds of a run's anomalies, the expected one
/// first, and only three by name.
std::string KindsInWords(const Finding& finding, const GalleryRun& run);

/// All runs of one finding (`broken`) and of its control or comparison (`clean`).
struct GalleryEntry {
  const Finding* finding = nullptr;
  std::vector<GalleryRun> broken, clean;
  /// Found: at least four of five runs show the finding, and none failed. Clean: every control is
  /// valid. Both are true if nothing was run. Runs of a version without the finding do not count.
  bool Found() const;
  bool Clean() const;
  /// Why no run needed to show the finding; "" if one did show it, or should have.
  std::string OtherVersion() const;
  /// Whether all runs together are as expected.
  bool Holds() const { return Found() && Clean(); }
};

/// How many of these are as expected, and how many show the finding.
size_t AsExpected(const std::vector<GalleryRun>& runs);
size_t Showing(const Finding& finding, const std::vector<GalleryRun>& runs);

/// gallery.json: every entry with its commands and runs, for machines.
Json ToJson(const std::vector<GalleryEntry>& entries);

}  // namespace cleave
