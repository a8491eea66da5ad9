// Settings that make a store do its rare work within seconds, and the evidence that it did.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/run/target.h"

namespace cleave {

/// A setting of a compiled target, which it hands to its servers: --set NAME=VALUE.
struct Tuning {
  std::string name, summary;
  std::vector<std::string> tries;  // see TargetFlag
};

/// Adds the settings. Unless they are given, the server keeps its own defaults.
void AddTuning(TargetInfo* target, const std::vector<Tuning>& settings);

/// Name and value of those settings that were given.
std::vector<std::pair<std::string, std::string>> GivenTuning(const TargetOptions& options,
                                                             const std::vector<Tuning>& settings);

/// Gives each setting that `flags` lack its first value to try. Throws UsageError if the target
/// has no such settings.
void ChooseSmallThresholds(const TargetInfo& target, std::map<std::string, std::string>* flags);

/// The names of the paths whose trace is on some node of the run in this directory.
std::vector<std::string> EnteredPaths(const std::vector<RarePath>& paths,
                                      const std::filesystem::path& run);

/// "rare paths: entered snapshot; not seen: compaction". "" unless the run had one of the values
/// to try, or another value of such a setting.
std::string RarePathsLine(const TargetInfo& target, const std::map<std::string, std::string>& flags,
                          const std::filesystem::path& run);

/// Keeps the answer of EnteredPaths in the run, before the data with the traces is removed.
void RecordEnteredPaths(const std::vector<RarePath>& paths, const std::filesystem::path& run);

}  // namespace cleave
