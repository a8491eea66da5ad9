// See described_targets.h.
#include "targets/common/described_targets.h"

#include <algorithm>
#include <cctype>

#include "harness/base/piped.h"
#include "harness/base/text.h"
#include "targets/common/user/description.h"
#include "targets/common/user/description_reader.h"
#include "targets/common/user/user_target.h"
#include "targets/migration/description.h"
#include "targets/migration/migration_target.h"

namespace cleave {

bool IsTargetFile(std::string_view target) {
  const std::string name = Lowercase(std::string(target));
  return name.ends_with(".json") || name.ends_with(".jsonc") || IsPiped(target);
}

TargetInfo DescribedTarget(const std::filesystem::path& file, std::span<const TargetInfo> stores) {
  const bool migration = IsMigration(ReadDescriptionFile(file));
  return migration ? MigrationTarget(file, stores) : UserTarget(file);
}

std::vector<TargetInfo> DescribedTargets(const std::filesystem::path& folder,
                                         std::span<const TargetInfo> stores) {
  std::vector<TargetInfo> targets;
  std::error_code none;  // when the folder does not exist, there are no such targets
  for (const auto& entry : std::filesystem::directory_iterator(folder, none)) {
    const std::string name = entry.path().filename();
    const std::filesystem::path file = entry.path() / (name + ".json");
    if (!std::filesystem::exists(file, none)) continue;
    TargetInfo& target = targets.emplace_back();
    try {
      target = DescribedTarget(file, stores);
      if (target.name != name) {
        throw DescriptionError(file.string() + ": \"name\" must be that of the folder, \"" + name +
                               "\", not \"" + target.name + "\"");
      }
    } catch (const DescriptionError& error) {
      target = {};
      target.name = name;
      target.summary = "cannot be used: its target file is wrong";
      target.file = file;
      target.problem = error.what();
    }
  }
  std::sort(targets.begin(), targets.end(),
            [](const TargetInfo& a, const TargetInfo& b) { return a.name < b.name; });
  return targets;
}

}  // namespace cleave
