// gallery.html: all findings on one page, each with its evidence beside its control.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/commands/cli/gallery/outcome.h"

namespace cleave {

/// Returns the whole page. It loads nothing, and links to the reports of the runs, which lie below
/// `directory`. Reads the history of one run of each finding. Throws HistoryError if that cannot be
/// read.
std::string RenderGallery(const std::vector<GalleryEntry>& entries,
                          const std::filesystem::path& directory);

}  // namespace cleave
