// The entries of the gallery: known anomalies of real stores, and the settings that prevent them.
#pragma once

#include <string>
#include <vector>

#include "harness/commands/suite/suite.h"

namespace cleave {

/// How many runs have shown a finding when it was measured. Both are 0 if it never was.
struct MeasuredRate {
  size_t shown = 0, runs = 0;

  /// "shown in 4 of 5 runs"
  std::string Words() const;
  /// After so many runs that all miss the finding, luck explains only one case in 10,000. A rate
  /// from a few runs is itself uncertain, so even 5 of 5 allow 14. Without a hit it is 1.
  size_t MostMisses() const;
};

/// A row of a gallery.json: two tests, and what the reader learns about them.
struct GalleryEntry {
  std::string name;    // "redis-sentinel-lost-writes"
  std::string title;   // one line: what happens
  std::string why;     // why it happens, and what prevents it
  std::string source;  // who found it first
  std::string link;    // where to read about it; may be ""
  /// Why there is no control, if no setting prevents the anomaly. `control` is then a test to
  /// compare with. It may show the same anomaly, but no other.
  std::string no_control;
  MeasuredRate measured;
  SuiteTest test, control;
};

/// Reads the gallery.json in the folder of each target, and sorts the entries like their targets.
/// Throws UsageError if one is wrong.
std::vector<GalleryEntry> ReadGallery();

}  // namespace cleave
