// Walks from the root towards the private folders, and stops at each folder that one mount serves.
#include "harness/cluster/view/view_plan.h"

#include <mntent.h>
#include <sys/stat.h>

#include <algorithm>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/scoped_fd.h"
#include "harness/cluster/processes/machine_sockets.h"
#include "harness/cluster/view/replaced_files.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;
using PathSet = std::set<fs::path>;

/// Each node of each run pays for the copies. What does not fit stays read-only.
constexpr int64_t kRoomForCopies = 64 << 20, kLargestCopy = 4 << 20, kRoomOfEntry = 16 << 10;
/// A view has its own of these, or the kernel's.
const PathSet kSystemFolders = {"/dev", "/proc", "/run", "/sys"};
/// An overlay would only slow the start of programs down.
const PathSet kInstalledFolders = {"/bin", "/boot", "/etc", "/lib", "/lib64", "/sbin", "/usr"};

bool LiesInAny(const fs::path& path, const PathSet& folders) {
  return std::ranges::any_of(folders, [&](auto& folder) { return LiesIn(path, folder.native()); });
}

bool LeadsToAny(const fs::path& folder, const PathSet& paths) {
  const auto next = paths.lower_bound(folder);
  return next != paths.end() && LiesIn(*next, folder.native());
}

PathSet EntriesOfFolder(const fs::path& folder) {
  PathSet entries;
  std::error_code error;
  for (fs::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    entries.insert(at->path());
  }
  return entries;
}

/// A user namespace knows only the user's first group, and shows all other ids as this one.
bool IsWritableForStrangers(const fs::path& path) {
  constexpr uid_t kUnmapped = 65'534;
  struct stat file = {};
  return lstat(path.c_str(), &file) == 0 &&
         (file.st_uid == kUnmapped || file.st_gid == kUnmapped) &&
         (S_ISDIR(file.st_mode) || S_ISREG(file.st_mode)) && access(path.c_str(), W_OK) == 0;
}

/// Whether it is cheap to copy the folder with all that is in it.
bool IsSmallFolder(const fs::path& folder) {
  int64_t room = 2 * kLargestCopy;
  std::error_code error;
  for (fs::recursive_directory_iterator at(folder, error), end; !error && at != end && room >= 0;
       at.increment(error)) {
    std::error_code no_file;
    const auto size = static_cast<int64_t>(at->file_size(no_file));
    room -= kRoomOfEntry + (no_file ? 0 : size);
  }
  return !error && room >= 0;
}

bool IsPattern(const fs::path& path) {
  return path.native().find_first_of("*#") != std::string::npos;
}

class ViewPlanner {
 public:
  ViewPlanner(const PrivateFiles& files, const fs::path& run, bool overlays)
      : folder_(fs::canonical(files.folder)),
        overlays_(overlays),
        survey_(files.survey),
        common_(files.common) {
    const std::string unseen = WhyHiddenFromNodes(folder_);
    if (!unseen.empty()) throw std::runtime_error(Format("the target file {}", unseen));
    plan_.run = fs::canonical(run);
    plan_.made = files.made;
    plan_.is_volatile = common_;
    runs_ = {plan_.run};
    if (!files.earlier_run.empty()) runs_.insert(fs::canonical(files.earlier_run));
    plan_.record = {folder_, files.home};
    private_ = {folder_};
    if (std::error_code none; is_directory(files.home, none)) {
      plan_.record.home = *private_.insert(fs::canonical(files.home)).first;
    }
    for (const fs::path& folder : TemporaryFolders()) temporary_.insert(folder);
    private_.insert(temporary_.begin(), temporary_.end());
    for (const fs::path& path : files.shared) Share(path);
    for (const fs::path& path : files.data) AddData(path);
    plan_.needed = private_;
    plan_.needed.insert(data_parents_.begin(), data_parents_.end());
    std::erase_if(plan_.needed, [](auto& path) { return LiesInAny(path, kSystemFolders); });
    std::erase_if(mounts_, [&](const fs::path& mount) { return LiesInAny(mount, runs_); });
    for (const fs::path& file : ReplacedFiles()) mounts_.erase(file);
    std::erase_if(mounts_, IsCoveredSocket);
  }

  ViewPlan Plan() && {
    Decide("/", false);
    for (const fs::path& run : runs_) {
      if (plan_.Overlays(run) && !common_) plan_.ways[run] = ViewPlan::kRunLink;
      plan_.ways.emplace(run, ViewPlan::kShared);
    }
    for (const fs::path& file : ReplacedFiles()) {
      if (plan_.Overlays(file) && !LiesInAny(file, hidden_)) plan_.ways[file] = ViewPlan::kReadOnly;
    }
    for (const fs::path& path : hidden_) {
      if (plan_.Overlays(path)) plan_.ways[path] = ViewPlan::kHidden;
    }
    for (const fs::path& path : shared_) plan_.ways[path] = ViewPlan::kShared;
    CopyMadeFiles("/");
    // In a user namespace, the kernel cannot copy up a folder that belongs to somebody else.
    plan_.folders.insert(plan_.needed.begin(), plan_.needed.end());
    AdoptEntries(folder_);
    for (const auto& [path, way] : plan_.ways) {
      const bool on_disk = way == ViewPlan::kOverlay || way == ViewPlan::kRebuilt;
      if (on_disk) plan_.record.on_disk.push_back(path);
    }
    for (const PathSet& paths : {runs_, shared_, kSystemFolders}) {
      plan_.record.off_disk.append_range(paths);
    }
    return std::move(plan_);
  }

 private:
  void Share(const fs::path& path) {
    if (std::error_code none; !exists(path, none)) {
      throw std::runtime_error(
          Format("the shared path {} does not exist: create it", path.string()));
    }
    shared_.insert(fs::canonical(path));
  }

  void AddData(const fs::path& given) {
    const fs::path path = given.has_filename() ? given : given.parent_path();
    Hide("/", std::next(path.begin()), path.end(), !given.has_filename());
  }

  /// Hides what the names from `name` on lead to in `folder`. If one of them does not exist, it is
  /// hidden in their place, because the user may create it during the run.
  void Hide(const fs::path& folder, const fs::path::iterator& name, const fs::path::iterator& end,
            bool stays_as_folder) {
    if (name == end) throw std::runtime_error("\"data_paths\" cannot have /");
    const bool last = std::next(name) == end;
    if (last) data_parents_.insert(folder);
    for (const fs::path& path :
         IsPattern(*name) ? EntriesOfFolder(folder) : PathSet{folder / *name}) {
      if (!NameFitsPattern(path.filename().native(), name->native())) continue;
      std::error_code none;
      if (!last && exists(path, none)) {
        if (is_directory(path, none)) Hide(canonical(path), std::next(name), end, stays_as_folder);
        continue;
      }
      RequireHideable(path);
      hidden_.insert(path);
      data_parents_.insert(folder);
      fs::path whole = path;
      for (auto rest = std::next(name); rest != end; ++rest) whole /= *rest;
      if (stays_as_folder && !IsPattern(whole)) plan_.folders.insert(whole);
    }
  }

  void RequireHideable(const fs::path& path) const {
    const std::string start = Format("\"data_paths\" has {}, which ", plan_.record.NameOf(path));
    if (LiesIn(folder_, path.native())) {
      throw std::runtime_error(Format("{}holds the target file: name the data in it", start));
    }
    if (LeadsToAny(path, runs_)) {
      throw std::runtime_error(Format("{}holds this run: give --store another folder", start));
    }
    if (LiesInAny(path, shared_))
      throw std::runtime_error(Format("{}\"shared_paths\" has too", start));
  }

  /// Only an overlay shows the layer with the start script's files by itself.
  void CopyMadeFiles(const fs::path& folder) {
    for (const fs::path& copy : EntriesOfFolder(CopyInLayer(plan_.made, folder))) {
      const fs::path path = folder / copy.filename();
      if (plan_.Overlays(path)) continue;
      if (is_directory(symlink_status(copy))) {
        plan_.ways.emplace(path, ViewPlan::kCopied);
        CopyMadeFiles(path);
      } else {
        plan_.ways[path] = ViewPlan::kCopied;
      }
    }
  }

  bool HasMountBelow(const fs::path& folder) const {
    const auto next = mounts_.upper_bound(folder);
    return next != mounts_.end() && LiesIn(*next, folder.native());
  }

  /// A survey and a common view cover places such as /data and /var/lib/kv. They do not follow the
  /// mounts of a container engine into their depths.
  bool IsSurveyed(const fs::path& folder) const {
    constexpr int kMostParts = 4;
    const auto parts = std::distance(folder.begin(), folder.end());
    const bool wanted = common_ ? folder != "/" && !LiesInAny(folder, kInstalledFolders)
                                : survey_ && !LiesIn(folder, "/etc");
    return wanted && overlays_ && (parts < kMostParts || !HasMountBelow(folder));
  }

  void Decide(const fs::path& folder, bool in_rebuilt) {
    const bool is_private = LiesInAny(folder, private_);
    const bool covered = is_private || IsSurveyed(folder);
    if (covered && overlays_ && !HasMountBelow(folder)) return Overlay(folder);

    const bool on_the_way = LeadsToAny(folder, plan_.needed) || LeadsToAny(folder, runs_);
    const bool copied = LiesIn(folder, folder_.native()) && room_ > 0;
    if (data_parents_.contains(folder) || (covered && (overlays_ || on_the_way || copied))) {
      plan_.ways[folder] = in_rebuilt ? ViewPlan::kCopied : ViewPlan::kRebuilt;
      return Rebuild(folder);
    }
    if (in_rebuilt) plan_.ways[folder] = is_private ? ViewPlan::kSealed : ViewPlan::kReadOnly;
    PathSet next;
    for (const fs::path& path : plan_.needed) {
      if (path == folder || !LiesIn(path, folder.native())) continue;
      next.insert(folder / *path.lexically_relative(folder).begin());
    }
    for (const fs::path& path : common_&& folder == "/" ? EntriesOfFolder(folder) : PathSet()) {
      std::error_code none;
      if (is_directory(symlink_status(path, none)) && !kSystemFolders.contains(path))
        next.insert(path);
    }
    for (const fs::path& path : next) {
      if (!shared_.contains(path)) Decide(path, false);
    }
  }

  void Overlay(const fs::path& folder) {
    plan_.ways[folder] = ViewPlan::kOverlay;
    if (LiesInAny(folder, private_) || folder.parent_path() != "/") return;
    // An ordinary user could not otherwise write in a folder such as /var/lib.
    for (const fs::path& path : EntriesOfFolder(folder)) {
      std::error_code none;
      const bool shows = !hidden_.contains(path) && !runs_.contains(path);
      if (shows && is_directory(symlink_status(path, none))) plan_.folders.insert(path);
    }
  }

  /// The kernel cannot copy up what belongs to another group of the user, such as a team's. A run
  /// has the small files in its frozen project, so only a survey copies them.
  void AdoptEntries(const fs::path& folder) {
    constexpr size_t kMostFolders = 2'000;
    for (const fs::path& path : EntriesOfFolder(folder)) {
      if (!plan_.Overlays(path) || !IsWritableForStrangers(path)) continue;
      if (std::error_code none; !is_directory(path, none)) {
        if (survey_ && TakesRoom(path)) plan_.ways[path] = ViewPlan::kCopied;
      } else if (plan_.folders.size() < kMostFolders && path.filename() != ".git" &&
                 path != plan_.run.parent_path()) {
        plan_.folders.insert(path);
        AdoptEntries(path);
      }
    }
  }

  /// A start script removes or rewrites what it has left in a temporary folder. That fails for a
  /// mount point. A run hides such data, but a survey does not know it yet.
  bool CopiesTemporary(const fs::path& path) const {
    return survey_ && overlays_ && room_ > 0 && LiesInAny(path, temporary_) &&
           !LiesIn(path, plan_.record.home) && !LeadsToAny(path, plan_.needed) &&
           !LeadsToAny(path, runs_) && !LeadsToAny(path, mounts_);
  }

  void Rebuild(const fs::path& folder) {
    // Other programs' files in /tmp must not use up the room before the user's own folders.
    const PathSet all = EntriesOfFolder(folder);
    std::vector<fs::path> entries(all.begin(), all.end()), folders;
    const auto is_needed = [this](const fs::path& path) { return LeadsToAny(path, plan_.needed); };
    std::ranges::stable_partition(entries, is_needed);
    for (const fs::path& path : entries) {
      std::error_code none;
      const fs::file_status status = symlink_status(path, none);
      if (hidden_.contains(path) || shared_.contains(path)) continue;
      if (runs_.contains(path)) {
        plan_.ways[path] = common_ ? ViewPlan::kShared : ViewPlan::kRunLink;
      } else if (kSystemFolders.contains(path)) {
        plan_.ways[path] = ViewPlan::kReadOnly;
      } else if (is_directory(status) && is_needed(path)) {
        RebuildBelow(folder, path);
      } else if (is_directory(status)) {
        folders.push_back(path);
      } else if (is_symlink(status)) {
        plan_.ways[path] = ViewPlan::kCopied;
      } else if (is_regular_file(status)) {
        plan_.ways[path] = TakesRoom(path) ? ViewPlan::kCopied : ViewPlan::kReadOnly;
      }
    }
    for (const fs::path& path : folders) RebuildBelow(folder, path);
  }

  void RebuildBelow(const fs::path& folder, const fs::path& path) {
    // Earlier runs have copies of their own, and a repository's history would use up the room.
    const bool beside_run = folder == plan_.run.parent_path() && !LeadsToAny(path, plan_.needed);
    if (!overlays_ && (beside_run || path.filename() == ".git")) {
      plan_.ways[path] = ViewPlan::kSealed;
    } else if (CopiesTemporary(path) && IsSmallFolder(path)) {
      plan_.ways[path] = ViewPlan::kCopied;
      room_ -= kRoomOfEntry;
      Rebuild(path);
    } else {
      Decide(path, true);
    }
  }

  /// A run copies nothing from outside the project, because a kill would leave it in the results.
  bool TakesRoom(const fs::path& file) {
    std::error_code error;
    const auto size = static_cast<int64_t>(file_size(file, error));
    if (error || size > kLargestCopy || room_ <= 0 || access(file.c_str(), R_OK) != 0) return false;
    const bool own = LiesIn(file, folder_.native()) && !LiesIn(plan_.record.home, folder_.native());
    if (!own && !CopiesTemporary(file)) return false;
    room_ -= size + kRoomOfEntry;
    return true;
  }

  const fs::path folder_;
  const bool overlays_, survey_, common_;
  PathSet mounts_ = MountPoints();
  PathSet private_, temporary_, runs_, shared_, hidden_, data_parents_;
  int64_t room_ = kRoomForCopies;
  ViewPlan plan_;
};

}  // namespace

std::map<fs::path, ViewPlan::Way>::const_iterator ViewPlan::Above(fs::path path) const {
  while (!ways.contains(path) && path.has_relative_path()) path = path.parent_path();
  return ways.find(path);
}

bool ViewPlan::Overlays(const fs::path& path) const {
  const auto above = Above(path);
  return above != ways.end() && above->second == kOverlay;
}

fs::path ViewPlan::SourceOf(const fs::path& path) const {
  for (const fs::path& layer : {made, FrozenRoot()}) {
    if (fs::path copy = CopyInLayer(layer, path); !copy.empty()) return copy;
  }
  return path;
}

fs::path CopyInLayer(const fs::path& layer, const fs::path& path) {
  const fs::path copy = layer / path.relative_path();
  std::error_code none;
  return !layer.empty() && exists(symlink_status(copy, none)) ? copy : fs::path();
}

ViewPlan PlanView(const PrivateFiles& files, const fs::path& run, bool overlays) {
  return ViewPlanner(files, run, overlays).Plan();
}

std::set<fs::path> MountPoints() {
  FILE* const table = setmntent("/proc/thread-self/mounts", "re");
  if (table == nullptr) ThrowErrno("reading the table of mounts");
  PathSet points;
  while (const mntent* mount = getmntent(table)) points.insert(mount->mnt_dir);
  endmntent(table);
  return points;
}

}  // namespace cleave
