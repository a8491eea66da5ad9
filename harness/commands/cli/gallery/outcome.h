// Says what the runs of a finding and of its control show. They are runs of a night.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/base/json.h"
#include "harness/commands/cli/gallery/finding.h"
#include "harness/commands/suite/results/night.h"

namespace cleave {

inline bool AsExpected(const NightRun& run) { return run.status == RunStatus::kPassed; }
/// The environment failed: the run says nothing about the store.
inline bool DidNotRun(const NightRun& run) { return !run.first.error.empty(); }

/// "lost update, G-cursor, G-single and 8 more": the kinds of a run's anomalies, the expected one
/// first, and only three by name.
std::string KindsInWords(const Finding& finding, const NightRun& run);

/// All runs of one finding (`broken`) and of its control or comparison (`clean`).
struct GalleryEntry {
  const Finding* finding = nullptr;
  std::vector<NightRun> broken, clean;
  bool hunted = false;  // the finding was run until it showed
  /// Found: at least four of five runs show the finding, or one of a hunt, and none failed. Clean:
  /// every control is valid. Both are true if nothing was run. Runs of a version without the
  /// finding do not count.
  bool Found() const;
  bool Clean() const;
  /// Why no run needed to show the finding; "" if one did show it, or should have.
  std::string OtherVersion() const;
  /// Whether luck may still explain that no run has shown the finding, and nothing else is wrong.
  bool HuntGoesOn() const;
  /// Whether all runs together are as expected.
  bool Holds() const { return Found() && Clean(); }
};

/// How many of these are as expected, and how many show the finding.
size_t AsExpected(const std::vector<NightRun>& runs);
size_t Showing(const Finding& finding, const std::vector<NightRun>& runs);

/// gallery.json: every entry with its commands and runs, for machines. The runs lie below
/// `directory`.
Json ToJson(const std::vector<GalleryEntry>& entries, const std::filesystem::path& directory);

}  // namespace cleave
