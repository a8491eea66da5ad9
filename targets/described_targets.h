// Targets that JSON files describe: stores (described/), migrations (migration/) and applications
// with their stores (stack/).
#pragma once

#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/base/json_reader.h"
#include "harness/run/target.h"

namespace cleave {

/// Whether `target` is the name of a description file, which ends in .json, and not the name of a
/// target.
bool IsTargetFile(std::string_view target);

/// The store, the stack or the migration that the file describes. A migration may move data between
/// `stores`, which are the shipped ones by default. Throws DescriptionError.
TargetInfo DescribedTarget(const std::filesystem::path& file,
                           std::optional<std::span<const TargetInfo>> stores = {});

/// For a target that joins others: the shipped store with this name, or that of a file in `folder`.
/// Its mistakes are those of `in`.
TargetInfo StoreNamed(const std::string& name, const std::filesystem::path& folder,
                      const JsonReader& in);
/// Lets `cleave install` of the `whole` install the `part` too.
void AddInstallation(const TargetInfo& part, TargetInfo* whole);

/// The one of DescribedTargets that has this name, without reading the others.
std::optional<TargetInfo> DescribedTargetIn(const std::filesystem::path& folder,
                                            const std::string& name,
                                            std::span<const TargetInfo> stores = {});

/// The targets in a folder, sorted by name. FOLDER/NAME/NAME.json describes the target NAME. A
/// target whose file is wrong has a `problem`.
std::vector<TargetInfo> DescribedTargets(const std::filesystem::path& folder,
                                         std::span<const TargetInfo> stores = {});

}  // namespace cleave
