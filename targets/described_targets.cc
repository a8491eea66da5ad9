// See described_targets.h.
#include "targets/described_targets.h"

#include <algorithm>
#include <cctype>

#include "harness/base/piped.h"
#include "harness/base/text.h"
#include "targets/described/description.h"
#include "targets/described/description_reader.h"
#include "targets/described/user_target.h"
#include "targets/migration/description.h"
#include "targets/migration/migration_target.h"
#include "targets/registry.h"

namespace cleave {

bool IsTargetFile(std::string_view target) {
  const std::string name = Lowercase(std::string(target));
  return name.ends_with(".json") || name.ends_with(".jsonc") || IsPiped(target);
}

TargetInfo DescribedTarget(const std::filesystem::path& file, std::span<const TargetInfo> stores) {
  const bool migration = IsMigration(ReadDescriptionFile(file));
  return migration ? MigrationTarget(file, stores) : UserTarget(file);
}

TargetInfo DescribedTarget(const std::filesystem::path& file) {
  const bool migration = IsMigration(ReadDescriptionFile(file));
  return migration ? MigrationTarget(file, Targets()) : UserTarget(file);
}

std::optional<TargetInfo> DescribedTargetIn(const std::filesystem::path& folder,
                                            const std::string& name,
                                            std::span<const TargetInfo> stores) {
  const std::filesystem::path file = folder / name / (name + ".json");
  std::error_code none;
  if (name.find('/') != std::string::npos || !exists(file, none)) return std::nullopt;
  try {
    TargetInfo target = DescribedTarget(file, stores);
    if (target.name == name) return target;
    throw DescriptionError(file.string() + ": \"name\" must be that of the folder, \"" + name +
                           "\", not \"" + target.name + "\"");
  } catch (const DescriptionError& error) {
    TargetInfo target;
    target.name = name;
    target.summary = "cannot be used: its target file is wrong";
    target.file = file;
    target.problem = error.what();
    return target;
  }
}

std::vector<TargetInfo> DescribedTargets(const std::filesystem::path& folder,
                                         std::span<const TargetInfo> stores) {
  std::vector<TargetInfo> targets;
  std::error_code none;  // when the folder does not exist, there are no such targets
  for (const auto& entry : std::filesystem::directory_iterator(folder, none)) {
    std::optional<TargetInfo> target = DescribedTargetIn(folder, entry.path().filename(), stores);
    if (target) targets.push_back(std::move(*target));
  }
  std::sort(targets.begin(), targets.end(),
            [](const TargetInfo& a, const TargetInfo& b) { return a.name < b.name; });
  return targets;
}

}  // namespace cleave
