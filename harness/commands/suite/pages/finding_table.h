// The table with which the page of a search begins, and with which its terminal ends.
#pragma once

#include <string>

#include "harness/base/format.h"
#include "harness/commands/suite/results/digest.h"

namespace cleave {

/// Both have a row for each finding that is the worst of some run, with the other findings below
/// it. The worst row comes first, and accepted ones last. They return "" if there is no finding.
std::string FindingTableHtml(const NightDigest& digest);
/// Scripts read the text, so each finding keeps its own row unless it goes to a `terminal`.
std::string FindingTableText(const NightDigest& digest, bool terminal);

/// The id of the place on the page that has the commands for this one of the digest's groups.
inline std::string AnchorOfGroup(size_t group) { return Format("finding-{}", group + 1); }

}  // namespace cleave
