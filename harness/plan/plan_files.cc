// A target that asks for views starts nothing in a cluster without them: see child_mounts.h.
#include "harness/plan/plan_files.h"

#include "harness/base/folders.h"
#include "targets/described/running.h"
#include "targets/registry.h"

namespace cleave {

std::optional<PrivateFiles> PrivateFilesOf(const Plan& plan) {
  if (plan.target->file.empty()) return std::nullopt;
  const std::unique_ptr<Target> target = MakeTarget(plan);
  const DescribedStore* const store = target->described_store();
  return store != nullptr ? store->file().private_files : std::nullopt;
}

std::filesystem::path ProjectOf(const Plan& plan) {
  const std::filesystem::path& file = plan.target->file;
  return LiesIn(file, TargetsFolder().native()) ? "" : file.parent_path();
}

}  // namespace cleave
