// An overlay must not see its layers change. So the view is mounted anew after each power loss and
// each wipe. Damage changes only the bytes of a file, which an overlay does not cache.
#include "harness/cluster/view/file_view.h"

#include <sys/mount.h>
#include <sys/xattr.h>

#include <algorithm>

#include "harness/base/child_mounts.h"
#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/runtime_files.h"
#include "harness/cluster/view/view_mounts.h"
#include "harness/run/faults/file_damage.h"
#include "harness/run/nodes/file_tasks.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

DiskLayers LayersOfView(const ViewPlan& plan) {
  return {[record = plan.record](const std::string& stored) { return record.NameOfStored(stored); },
          [plan](const std::string& stored) {
            const fs::path path = "/" / fs::path(stored).lexically_relative(kRootLayer);
            if (!LiesIn(stored, kRootLayer)) return fs::path();
            return plan.Overlays(path) ? plan.SourceOf(path) : CopyInLayer(plan.made, path);
          }};
}

/// Nothing if it has gone: a running server may remove files meanwhile.
std::optional<ViewChange> StateOfStored(const fs::path& stored, const fs::path& seen) {
  struct stat file = {};
  if (lstat(stored.c_str(), &file) != 0) return std::nullopt;
  ViewChange change = {seen};
  if (S_ISDIR(file.st_mode)) {
    change.kind = ViewChange::kFolder;
  } else if (S_ISCHR(file.st_mode)) {
    change.kind = ViewChange::kRemoved;
  } else {
    change.size = S_ISREG(file.st_mode) ? file.st_size : 0;
    change.modified = file.st_mtim.tv_sec * 1'000'000'000 + file.st_mtim.tv_nsec;
  }
  return change;
}

void ListStored(const fs::path& stored, const fs::path& seen, std::vector<ViewChange>* all) {
  std::error_code gone;
  for (fs::directory_iterator at(stored, gone), end; !gone && at != end; at.increment(gone)) {
    std::optional<ViewChange> change = StateOfStored(at->path(), seen / at->path().filename());
    if (!change) continue;
    if (change->kind == ViewChange::kFolder) ListStored(at->path(), change->path, all);
    all->push_back(std::move(*change));
  }
}

/// An overlay marks a folder that has replaced one of the user's with such an attribute. Without
/// them it is mounted all the same, and fails with EIO later. tmpfs has them since Linux 6.6.
bool HasUserAttributes(const fs::path& folder) {
  constexpr const char* kName = "user.cleave";
  return setxattr(folder.c_str(), kName, "1", 1, 0) == 0 && removexattr(folder.c_str(), kName) == 0;
}

}  // namespace

FileView::FileView(std::string name, const PrivateFiles& files, const fs::path& run,
                   fs::path folder, Disk* disk, bool fleeting)
    : name_(std::move(name)),
      folder_(std::move(folder)),
      disk_(disk),
      fleeting_(fleeting),
      plant_data_(files.plant_data),
      plan_(PlanView(files, run, true)) {
  AllowManyFiles();
  // A disk is mounted anew after a power loss, and all views must then see the new mount.
  Checked(mount("none", "/", nullptr, MS_REC | MS_SHARED, nullptr), "sharing the mounts");
  fs::create_directories(folder_);
  if (fleeting_) Checked(mount("tmpfs", folder_.c_str(), "tmpfs", 0, nullptr), folder_);
  if (fleeting_ && !HasUserAttributes(folder_)) umount2(folder_.c_str(), MNT_DETACH);
  try {
    if (disk_ == nullptr && !HasUserAttributes(folder_)) {
      throw OverlayRefused(errno, std::generic_category(),
                           Format("extended attributes in {}", folder_.string()));
    }
    Reset();
  } catch (const OverlayRefused& refusal) {
    plan_ = PlanView(files, run, false);
    plan_.record.substitute = refusal.what();
    Reset();
  }
}

FileView::~FileView() {
  NameMounts(name_, ScopedFd());
  std::error_code ignored;
  if (fleeting_) {
    umount2(folder_.c_str(), MNT_DETACH);
    fs::remove_all(folder_, ignored);
    return;
  }
  // People pass their runs on. A folder stays if the node has put something into it.
  const PlantedFiles planted = Planted();
  for (auto way = plan_.ways.rbegin(); way != plan_.ways.rend(); ++way) {
    const fs::path stored = StoredAt(Below(), way->first);
    if (planted(stored)) fs::remove(stored, ignored);
  }
}

FileView::PlantedFiles FileView::Planted() const {
  std::map<fs::path, ViewChange> planted;
  for (const auto& [path, way] : plan_.ways) {
    const auto file = planted_.find(path);
    if (file == planted_.end() || plan_.folders.contains(path)) continue;
    planted.emplace(StoredAt(Below(), path), file->second);
  }
  return [planted = std::move(planted)](const fs::path& stored) {
    const auto found = planted.find(stored);
    return found != planted.end() && StateOfStored(stored, found->second.path) == found->second;
  };
}

void FileView::Reset(const std::function<void(const fs::path&)>& fill) {
  NameMounts(name_, ScopedFd());
  const auto renew = [&] {
    for (const char* layer : {kOwnLayer, kRootLayer, kWorkLayer}) fs::remove_all(folder_ / layer);
    if (fill) fill(folder_);
    PlantView(plan_, folder_);
    std::vector<ViewChange> planted;
    ListStored(folder_ / kRootLayer, "/", &planted);
    planted_.clear();
    for (const ViewChange& file : planted) planted_.emplace(file.path, file);
    // This data counts as written by the node.
    if (!fill && plant_data_) plant_data_(name_, folder_ / kRootLayer);
  };
  disk_ ? disk_->Renew(LayersOfView(plan_), renew) : renew();
  NameMounts(name_, MountView(plan_, folder_));
}

LostData FileView::LosePower(const PowerLoss& loss) {
  NameMounts(name_, ScopedFd());
  const LostData lost = disk_->LosePower(loss);
  NameMounts(name_, MountView(plan_, folder_));
  return lost;
}

std::vector<ViewChange> FileView::Stored(const char* layer) const {
  std::vector<ViewChange> all;
  ListStored(Below() / layer, "/", &all);
  std::ranges::sort(all, {}, &ViewChange::path);
  return all;
}

bool FileView::Showed(const fs::path& path) const {
  const auto way = plan_.ways.find(path);
  if (way != plan_.ways.end()) return way->second != ViewPlan::kHidden;
  std::error_code none;
  return plan_.Overlays(path) && exists(symlink_status(path, none));
}

std::vector<ViewChange> FileView::Changes() const {
  std::vector<ViewChange> changes = Stored(kRootLayer);
  std::erase_if(changes, [this](const ViewChange& file) {
    return planted_.contains(file.path) && planted_.at(file.path) == file;
  });
  for (ViewChange& change : changes) change.existed = Showed(change.path);
  return changes;
}

std::map<std::string, int64_t> FileView::StoredFiles() const {
  std::map<std::string, int64_t> files;
  for (const auto& [layer, all] :
       {std::pair(kOwnLayer, Stored(kOwnLayer)), std::pair(kRootLayer, Changes())}) {
    for (const ViewChange& file : all) {
      if (file.kind == ViewChange::kFile) files[layer + file.path.string()] = file.size;
    }
  }
  return files;
}

ViewRecord FileView::Record() const {
  std::set<std::string> places;
  for (const ViewChange& change : Changes()) {
    if (change.kind != ViewChange::kFile || IsFileOfRuntime(change.path.native())) continue;
    const fs::path folder = change.path.parent_path();
    std::error_code none;
    if (change.existed) {
      if (!fs::is_empty(change.path, none)) places.insert(plan_.record.NameOf(change.path));
    } else if (!plan_.needed.contains(folder) && Showed(folder) && !fs::is_empty(folder, none)) {
      places.insert(plan_.record.NameOf(folder) + "/");
    }
  }
  ViewRecord record = plan_.record;
  record.beside_old_files.assign(places.begin(), places.end());
  return record;
}

Json FileView::Damage(Json task, const fs::path& scratch) const {
  Json& parameters = task.contains("parameters") ? task["parameters"] : task;
  const Json named = parameters.value("file", Json(""));
  const std::string name = named.is_string() ? named.get<std::string>() : "";
  const bool own =
      !name.empty() && fs::path(name).is_relative() && fs::exists(Below() / kOwnLayer / name);
  const fs::path stored =
      own ? kOwnLayer / fs::path(name) : StoredAt("", plan_.record.PathOf(name));
  const bool is_open = name.empty() ? named.is_string() && parameters.at("kind") != "old-copy"
                                    : task.contains("seed") && !fs::exists(Below() / stored);
  if (!name.empty()) parameters["file"] = stored;
  if (is_open) {
    // The disk may have copies of the user's code, which no fault must strike.
    std::vector<std::string> files;
    for (const auto& [file, size] : StoredFiles()) {
      const std::string seen = plan_.record.NameOfStored(file);
      const bool is_data = !IsFileOfRuntime(plan_.record.PathOf(seen).native());
      if (name.empty() ? is_data : NameFitsPattern(seen, name)) files.push_back(file);
    }
    Random random(task.at("seed").get<uint64_t>());
    const std::string file = ChooseFileToDamage(folder_, files, random);
    if (file.empty() && name.empty()) return parameters;
    if (!file.empty()) parameters["file"] = file;
  }
  Json result = DoFileTask({folder_, scratch}, task);
  if (result.contains("file")) result["file"] = plan_.record.NameOfStored(result["file"]);
  if (disk_ && !result.value("synced", true)) disk_->Sync();
  result.erase("synced");
  return result;
}

}  // namespace cleave
