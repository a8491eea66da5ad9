// The settings that a user's workload declares, and that --set gives. Every process of the workload
// gets their values in variables such as CLEAVE_SETTING_BATCH.
#pragma once

#include <map>
#include <string>

#include "harness/base/json.h"
#include "workloads/own/workload_file.h"

namespace cleave {

inline constexpr const char* kSettingVariable = "CLEAVE_SETTING_";

/// Reads "settings" of the answer to "describe", which has the form of a description's. The file
/// gets their defaults. Throws UsageError.
void ReadWorkloadSettings(const Json& answer, WorkloadFile* file);

/// Takes from `given` the settings that the file declares, and returns whether one has changed.
/// Throws UsageError for a value that a setting does not have.
bool ChooseWorkloadSettings(const std::map<std::string, std::string>& given, WorkloadFile* file);

}  // namespace cleave
