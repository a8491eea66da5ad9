// What a run's results hide, although a replay or the user's own check needs it. The run's private
// data folder keeps it. Without that folder, a replay asks for the secrets, and the check sees
// their aliases.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/record/test_record.h"

namespace cleave {

/// Redacts the record of the run, and keeps what that and the aliases so far have hidden.
void HideSecretsOfRun(const std::filesystem::path& run, TestRecord* record);

/// Makes this process know those secrets, and their aliases. Returns the run's whole command, or
/// nothing if none of it was kept.
std::vector<std::string> RecallHiddenParts(const std::filesystem::path& run);

}  // namespace cleave
