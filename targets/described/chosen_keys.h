// The key "when" of a target file, by which settings choose its other keys:
//
//   "when": {"topology=sharded": {"nodes": 8}, "read=one|two write=one": {"promises": "eventual"}}
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>

#include "targets/described/description_reader.h"

namespace cleave {

/// Applies each entry whose condition holds, in the file's order. An entry replaces whole keys, and
/// null removes one. A setting that is not given has its default. Throws UsageError.
Json WithChosenKeys(const std::filesystem::path& file, const Json& json,
                    const std::map<std::string, std::string>& settings);

/// The settings that some condition names.
std::set<std::string> SettingsThatChooseKeys(const DescriptionReader& in);

}  // namespace cleave
