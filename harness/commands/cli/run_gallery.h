// Runs findings of the gallery and their controls, as a suite.
#pragma once

#include <filesystem>
#include <span>
#include <string>
#include <vector>

#include "harness/commands/cli/gallery/finding.h"

namespace cleave {

struct GalleryOptions {
  int seeds = 1;
  int jobs = 1;
  uint64_t seed = 1;  // the first
  std::string only;   // "finding", "control" or "": both
  std::filesystem::path store = "store";
  bool quiet = false;
  bool hunt = false;  // a finding is repeated until it shows, or until luck is no excuse
};

/// All findings, in the order of their targets.
std::span<const Finding> Findings();
/// Returns nullptr if no finding has this name.
const Finding* FindFinding(std::string_view name);

/// Runs the findings and their controls. Prints a line for each run and a table at the end, and
/// writes gallery.html and gallery.json. Returns the exit code: 0 as expected, 1 not as expected,
/// 255 a run failed.
int RunGallery(const std::vector<const Finding*>& findings, const GalleryOptions& options);

}  // namespace cleave
