// The table with which the page of a search begins, and with which its terminal ends.
#pragma once

#include <string>

#include "harness/suite/results/digest.h"

namespace cleave {

/// Both have a row for each finding: the worst first, and the accepted ones last. They return "" if
/// there is none.
std::string FindingTableHtml(const NightDigest& digest);
std::string FindingTableText(const NightDigest& digest);

/// The id of the place on the page that has the commands for this one of the digest's groups.
inline std::string AnchorOfGroup(size_t group) { return "finding-" + std::to_string(group + 1); }

}  // namespace cleave
