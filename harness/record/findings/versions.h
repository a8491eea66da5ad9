// The versions of a store that have an expected anomaly.
#pragma once

#include <string>
#include <vector>

#include "harness/base/json.h"

namespace cleave {

struct AffectedVersions {
  std::vector<std::string> ranges;   // any of these; empty: every version
  std::string of;                    // the store, if the target has two
  std::string note;                  // what is different in the others
  std::vector<std::string> instead;  // anomalies that the others may show in its place
};

/// The "versions" of a row of a suite. Throws UsageError if they are wrong.
AffectedVersions VersionsOfRow(const Json& row);

/// Whether the first dotted number in `version` meets all terms of a range such as ">=3.5 <3.5.28".
/// A term compares only as many parts as it has, so "3.1" holds 3.1.7. Throws UsageError for a
/// wrong range.
bool InVersionRange(const std::string& version, const std::string& range);

/// `version` is what the target says of itself. A version that cannot be read counts as affected,
/// so that it excuses nothing.
bool IsAffected(const AffectedVersions& versions, const std::string& version);

/// "The anomaly is known in versions <11.6.2.", and the note.
std::string VersionsInWords(const AffectedVersions& versions);

}  // namespace cleave
