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
#include "targets/redis/redis_target.h"
#include "targets/registry.h"
#include "targets/stack/stack_file.h"
#include "targets/stack/stack_target.h"

namespace cleave {

bool IsTargetFile(std::string_view target) {
  const std::string name = Lowercase(std::string(target));
  return name.ends_with(".json") || name.ends_with(".jsonc") || IsPiped(target);
}

TargetInfo DescribedTarget(const std::filesystem::path& file,
                           std::optional<std::span<const TargetInfo>> stores) {
  const Json json = ReadDescriptionFile(file);
  if (IsMigration(json)) return MigrationTarget(file, stores ? *stores : Targets());
  return IsStack(json) ? StackTarget(file, json) : UserTarget(file, json);
}

TargetInfo StoreNamed(const std::string& name, const std::filesystem::path& folder,
                      const JsonReader& in) {
  const auto starts = [](const TargetInfo& store) {
    return store.steps.empty() && store.workload != "rows" && !store.connect.only;
  };
  if (IsTargetFile(name)) {
    const Json json = ReadDescriptionFile(folder / name);
    if (IsMigration(json) || IsStack(json)) in.Fail(name + " must describe a single store");
    // Both change how all nodes of a run see the machine's files.
    for (const char* key : {"script", "private_files"}) {
      if (json.contains(key) && json[key] != false)
        in.Fail(name + " has \"" + key + R"(", which no role can have: give the role a "start")");
    }
    TargetInfo store = UserTarget(folder / name, json);
    if (store.connect.only) in.Fail(name + R"( has no "start")");
    return store;
  }
  if (TargetInfo lone = LoneRedisTarget(); name == lone.name) return lone;
  const TargetInfo* const store = FindTarget(name);
  if (store != nullptr && !store->problem.empty()) in.Fail(store->problem);
  if (store != nullptr && starts(*store)) return *store;
  std::vector<std::string> names = {LoneRedisTarget().name};
  for (const TargetInfo& other : Targets()) {
    if (starts(other)) names.push_back(other.name);
  }
  in.Fail(UnknownWord("store that Cleave starts", name, names) + ", or a file that describes one");
}

void AddInstallation(const TargetInfo& part, TargetInfo* whole) {
  for (const std::string& package : part.packages) {
    if (std::ranges::count(whole->packages, package) == 0) whole->packages.push_back(package);
  }
  whole->install.insert(whole->install.end(), part.install.begin(), part.install.end());
  whole->conda.insert(whole->conda.end(), part.conda.begin(), part.conda.end());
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
