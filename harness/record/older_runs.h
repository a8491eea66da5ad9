// Older releases stored some facts only in sentences. This is the one place that reads Cleave's own
// sentences, and it knows them as those releases wrote them.
#pragma once

#include <filesystem>
#include <string>

#include "harness/record/test_record.h"

namespace cleave {

/// Fills in the members that the record's release did not write. `json` is its test.json.
void CompleteOlderRecord(const Json& json, TestRecord* record);

/// Gives each anomaly in this entry of results.json its "kind" and its "log-line".
Json CompleteOlderResult(Json checker);
/// What this entry of results.json has stored apart from its "reason".
std::string RestOfOlderReason(const Json& checker);
/// For an anomaly of results.json that has no "kind".
std::string KindOfOlderAnomaly(const Json& anomaly);

/// The line of harness.log whose time is the origin of the history's times; "" if there is none.
std::string FirstLineOfOlderRun(const std::filesystem::path& run);

}  // namespace cleave
