// The workloads that a description lists in "workloads".
#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "harness/run/target.h"
#include "targets/described/description_reader.h"

namespace cleave {

/// The files by their names without the extension. `file` is the description's absolute path.
std::map<std::string, std::filesystem::path> ReadOwnWorkloads(const DescriptionReader& in,
                                                              const std::filesystem::path& file);

/// The same for a target; empty unless a description defines it.
std::map<std::string, std::filesystem::path> OwnWorkloadsOf(const TargetInfo& target);
/// A description whose workloads all bring their clients needs no "client".
bool HasDescribedClient(const TargetInfo& target);
/// Whether its clients are Cleave's own, because it is built in or borrows them.
bool HasBuiltInClient(const TargetInfo& target);

}  // namespace cleave
