// See plan_project.h.
#include "harness/controller/plan/plan_project.h"

#include <fcntl.h>
#include <sys/mount.h>

#include <memory>
#include <mutex>

#include "harness/base/environment.h"
#include "harness/base/folders.h"
#include "harness/base/json_at.h"
#include "harness/cluster/view/replaced_files.h"
#include "harness/controller/plan/plan_files.h"
#include "harness/controller/run_plan.h"
#include "harness/run/request/run_place.h"
#include "targets/registry.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

/// JSON with a link in /proc for each target file.
constexpr char kFrozenVariable[] = "CLEAVE_FROZEN_PROJECTS";

std::unique_ptr<FrozenProject> FindOrFreeze(const Plan& plan, const fs::path& file) {
  Json links = TryParseJson(EnvironmentVariable(kFrozenVariable));
  const std::string link = TextAt(links, file.native());
  // The shell of a held run outlives the command, whose process id is then free for others.
  if (std::error_code gone; fs::read_symlink(link, gone).native().starts_with("/memfd:cleave-")) {
    ScopedFd archive(open(link.c_str(), O_RDONLY | O_CLOEXEC));
    if (archive.get() >= 0) return std::make_unique<FrozenProject>(std::move(archive));
  }
  auto project = std::make_unique<FrozenProject>(file, MakeTarget(plan)->Description());
  if (!links.is_object()) links = Json::object();
  links[file.native()] =
      "/proc/" + std::to_string(getpid()) + "/fd/" + std::to_string(project->archive().get());
  setenv(kFrozenVariable, DumpJson(links).c_str(), 1);
  return project;
}

}  // namespace

const FrozenProject* FrozenProjectOf(const Plan& plan) {
  const fs::path& file = plan.target->file;
  if (file.empty() || !IsLocal(plan.options) || LiesIn(file, TargetsFolder().native())) {
    return nullptr;
  }
  static std::mutex mutex;
  static std::map<fs::path, std::unique_ptr<FrozenProject>> projects;
  const std::lock_guard lock(mutex);
  std::unique_ptr<FrozenProject>& project = projects[file];
  if (!project)
    project = FindOrFreeze(plan, weakly_canonical(file.parent_path()) / file.filename());
  return project.get();
}

FrozenLayer::FrozenLayer(const Plan& plan, const fs::path& run) {
  const FrozenProject* const project = FrozenProjectOf(plan);
  if (project == nullptr || !PrivateFilesOf(plan)) return;
  // An overlay refuses a layer that lies inside another one, so this has a file system of its own.
  root_ = fs::absolute(run) / "frozen-project";
  fs::create_directory(root_);
  Checked(mount("tmpfs", root_.c_str(), "tmpfs", 0, nullptr), root_);
  project->Unpack(root_);
  for (const auto& [file, other] : plan.replaced_files) {
    fs::remove(root_ / weakly_canonical(fs::path(file)).relative_path());
  }
  Checked(mount(nullptr, root_.c_str(), nullptr, MS_REMOUNT | MS_RDONLY, nullptr), root_);
  FrozenRoot() = root_;
}

FrozenLayer::~FrozenLayer() {
  if (root_.empty()) return;
  FrozenRoot().clear();
  umount2(root_.c_str(), MNT_DETACH);
  rmdir(root_.c_str());
}

}  // namespace cleave
