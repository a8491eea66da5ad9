// See build_layers.h.
#include "harness/project/build/build_layers.h"

#include <sys/mount.h>

#include "harness/cluster/view/common_view.h"
#include "harness/cluster/view/replaced_files.h"
#include "harness/project/script/plan_script.h"
#include "harness/record/data_folder.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

/// The cluster ends first, because its views have the layers mounted.
struct LayeredCluster {
  std::optional<FrozenLayer> frozen;
  std::optional<MemoryFolder> script;
  std::optional<CommonView> common;
  std::unique_ptr<Cluster> cluster;
};

}  // namespace

std::shared_ptr<Cluster> MakeClusterOfBuild(asio::io_context& io, const Build& build,
                                            LocalClusterOptions options, const fs::path& lasting) {
  build.Require();
  const auto whole = std::make_shared<LayeredCluster>();
  if (!options.files) options.files = build.private_files;
  whole->frozen.emplace(build, options.run_directory);
  if (build.script == nullptr) {
    // The result of a script has the other files already.
    ReplaceFiles(build.replaced_files);
  } else if (options.files) {
    const MemoryFolder& folder = whole->script.emplace(options.run_directory / kScriptFolder);
    UnpackScript(build, folder.path(), &*options.files);
    folder.Seal();
  }
  if (!options.files && build.common_files) {
    PrivateFiles files = *build.common_files;
    std::error_code none;  // Its writer reports that.
    if (!lasting.empty()) fs::create_directories(lasting, none);
    if (fs::is_directory(lasting, none)) files.shared.push_back(fs::absolute(lasting));
    whole->common.emplace(files, options.run_directory, DataOfRun(options.run_directory));
  }
  whole->cluster = MakeLocalCluster(io, options);
  return {whole, whole->cluster.get()};
}

MemoryFolder::MemoryFolder(const fs::path& path) : path_(fs::absolute(path)) {
  fs::create_directories(path_);
  Checked(mount("tmpfs", path_.c_str(), "tmpfs", 0, nullptr), path_);
}

MemoryFolder::~MemoryFolder() {
  umount2(path_.c_str(), MNT_DETACH);
  rmdir(path_.c_str());
}

void MemoryFolder::Seal() const {
  Checked(mount(nullptr, path_.c_str(), nullptr, MS_REMOUNT | MS_RDONLY, nullptr), path_);
}

FrozenLayer::FrozenLayer(const Build& build, const fs::path& run) {
  if (build.project == nullptr || !build.private_files) return;
  const fs::path& root = root_.emplace(run / "frozen-project").path();
  build.project->Unpack(root);
  for (const auto& [file, other] : build.replaced_files) {
    const fs::path copy = root / weakly_canonical(fs::path(file)).relative_path();
    if (!fs::remove(copy)) continue;
    // A start script may build the file anew.
    fs::copy_file(other, copy);
    fs::permissions(copy, fs::perms::owner_write, fs::perm_options::add);
    fs::last_write_time(copy, fs::last_write_time(other));
  }
  root_->Seal();
  FrozenRoot() = root;
}

FrozenLayer::~FrozenLayer() {
  if (root_) FrozenRoot().clear();
}

}  // namespace cleave
