// A target that asks for views starts nothing in a cluster without them: see child_mounts.h.
#include "harness/plan/plan_files.h"

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "targets/described/private_fields.h"
#include "targets/described/running.h"
#include "targets/registry.h"

namespace cleave {

std::optional<PrivateFiles> PrivateFilesOf(const Plan& plan) {
  if (plan.target->file.empty()) return std::nullopt;
  const std::unique_ptr<Target> target = MakeTarget(plan);
  const DescribedStore* const store = target->described_store();
  std::optional<PrivateFiles> files = store != nullptr ? store->file().private_files : std::nullopt;
  if (files) files->shared = SharedPathsOf(plan);
  return files;
}

std::optional<PrivateFiles> CommonFilesOf(const Plan& plan) {
  const std::filesystem::path project = ProjectOf(plan);
  if (project.empty() || MakeTarget(plan)->Description().contains("private_files"))
    return std::nullopt;
  return PrivateFiles{.folder = project, .home = HomeOfUser(), .shared = SharedPathsOf(plan)};
}

std::vector<std::filesystem::path> SharedPathsOf(const Plan& plan) {
  std::vector<std::filesystem::path> paths;
  if (const std::filesystem::path& file = plan.target->file; !file.empty())
    paths = SharedPathsOfFile(file, MakeTarget(plan)->Description());
  for (const std::string& path : plan.options.share) {
    if (std::error_code none; !std::filesystem::exists(path, none))
      throw UsageError(Format("--share: {} does not exist", path));
    paths.push_back(std::filesystem::absolute(path));
  }
  return paths;
}

std::filesystem::path ProjectOf(const Plan& plan) {
  const std::filesystem::path& file = plan.target->file;
  return LiesIn(file, TargetsFolder().native()) ? "" : file.parent_path();
}

}  // namespace cleave
