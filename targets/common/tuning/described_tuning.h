// Reads what a description declares for searches and for other releases.
#pragma once

#include <vector>

#include "harness/base/json_reader.h"
#include "harness/run/target.h"

namespace cleave {

// All of these throw UsageError.

/// Gives the values of "tuning" to the settings that it names.
void ReadTuning(const JsonReader& in, std::vector<TargetFlag>* settings);
std::vector<RarePath> ReadRarePaths(const JsonReader& in);
/// `name` is that of the description.
ReleaseSources ReadReleaseSources(const JsonReader& in, const std::string& name);

}  // namespace cleave
