// All mounts are first made aside, while every path still leads to the real files. Then the whole
// tree becomes read-only, and the new mounts are attached from the root downwards.
#include "harness/cluster/view/view_mounts.h"

#include <fcntl.h>
#include <linux/magic.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/syscall.h>

#include <algorithm>

#include "harness/base/child_mounts.h"
#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/cluster/view/read_only.h"
#include "harness/cluster/view/replaced_files.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

// Older C libraries lack these.
constexpr unsigned kCloneTree = 1, kWholeTree = 0x8000, kFromDescriptor = 4;
constexpr const char* kMountsAside = "/run";  // the view gets a new one anyway

ScopedFd CloneOfTree(const fs::path& path) {
  const long tree =
      syscall(SYS_open_tree, AT_FDCWD, path.c_str(), kCloneTree | kWholeTree | O_CLOEXEC);
  return ScopedFd(
      static_cast<int>(Checked(tree, Format("cloning the mount of {}", path.string()))));
}

void AttachTree(const ScopedFd& tree, const fs::path& path) {
  Checked(syscall(SYS_move_mount, tree.get(), "", AT_FDCWD, path.c_str(), kFromDescriptor),
          Format("mounting {}", path.string()));
  if (path != "/") return;
  Checked(fchdir(tree.get()), "entering the new root");
  Checked(chroot("."), "entering the new root");
}

void MountEmptyFolder(const fs::path& path) {
  Checked(mount("tmpfs", path.c_str(), "tmpfs", MS_NOSUID | MS_NODEV, nullptr),
          Format("mounting {}", path.string()));
}

void MakeMountPoint(const fs::path& path, bool folder) {
  if (exists(symlink_status(path))) return;
  fs::create_directories(folder ? path : path.parent_path());
  if (!folder) Checked(mknod(path.c_str(), S_IFREG | 0600, 0), path);
}

/// Makes the folder and those above it below `root`, with the modes of the real ones.
void MirrorFolder(const fs::path& root, const fs::path& folder) {
  const fs::path made = root / folder.relative_path();
  if (exists(symlink_status(made))) return;
  if (folder.has_relative_path()) MirrorFolder(root, folder.parent_path());
  fs::create_directories(made);
  struct stat real = {};
  if (stat(folder.c_str(), &real) == 0) chmod(made.c_str(), real.st_mode | S_IRWXU);
}

class ViewMounter {
 public:
  ViewMounter(const ViewPlan& plan, fs::path disk) : plan_(plan), disk_(std::move(disk)) {}

  void Mount() {
    const ScopedFd run = CloneOfTree(plan_.run), proc = CloneOfTree("/proc");
    std::map<fs::path, ScopedFd> shared;
    for (const auto& [path, way] : plan_.ways) {
      if (way == ViewPlan::kShared) shared[path] = CloneOfTree(path);
    }
    const ScopedFd own_run = EmptyRunFolder();
    MountEmptyFolder(kMountsAside);
    MakeMasks();
    for (const auto& [path, way] : plan_.ways) MakeWritable(path, way);
    MakeMountsReadOnly("/");
    for (const auto& [path, way] : plan_.ways) MakeReadOnly(path, way);

    for (const auto& [path, tree] : trees_) {
      // The node may have moved a folder above it.
      if (std::error_code none; exists(path, none)) AttachTree(tree, path);
    }
    AttachTree(proc, "/proc");
    AttachTree(own_run, "/run");
    AttachTree(run, kRunInView);
    if (fs::exists("/dev/shm")) MountEmptyFolder("/dev/shm");
    for (const auto& [path, tree] : shared) {
      MakeMountPoint(path, fs::is_directory(LinkTo(tree)));
      AttachTree(tree, path);
    }
  }

 private:
  static std::string LinkTo(const ScopedFd& file) { return Format("/proc/self/fd/{}", file.get()); }

  /// Servers expect the folders that their packages have made in /run.
  static ScopedFd EmptyRunFolder() {
    std::map<fs::path, fs::path> entries;  // with the targets of links
    std::error_code ignored;
    for (const fs::directory_entry& entry : fs::directory_iterator("/run", ignored)) {
      if (entry.is_directory(ignored)) entries[entry] = fs::read_symlink(entry, ignored);
    }
    entries[kRunInView].clear();
    MountEmptyFolder("/run");
    for (const auto& [path, target] : entries) {
      if (target.empty()) fs::create_directory(path);
      if (!target.empty()) fs::create_symlink(target, path);
    }
    return CloneOfTree("/run");
  }

  /// The masks are a layer between the user's files and the node's. So no fault can lift them.
  void MakeMasks() const {
    for (const auto& [path, way] : plan_.ways) {
      if (way == ViewPlan::kOverlay || way == ViewPlan::kSealed) MirrorFolder(masks_, path);
      if (way != ViewPlan::kHidden && way != ViewPlan::kRunLink) continue;
      MirrorFolder(masks_, path.parent_path());
      const fs::path mask = masks_ / path.relative_path();
      if (way == ViewPlan::kRunLink) {
        fs::create_symlink(kRunInView, mask);
      } else if (mknod(mask.c_str(), S_IFCHR, 0) != 0) {
        throw OverlayRefused(errno, std::generic_category(), Format("hiding {}", path.string()));
      }
    }
  }

  /// Returns 0, or the kernel's error. Descriptors spare the escaping of commas and colons.
  int MakeOverlay(const fs::path& folder, bool writable) {
    std::vector<ScopedFd> layers;
    const auto layer = [&](const fs::path& path) {
      return LinkTo(layers.emplace_back(open(path.c_str(), O_PATH | O_CLOEXEC)));
    };
    const std::string number = std::to_string(overlays_++);
    const fs::path place = fs::path(kMountsAside) / number, work = disk_ / kWorkLayer / number;
    fs::create_directory(place);
    std::string options = "userxattr,index=off,xino=off,lowerdir=";
    if (const fs::path made = CopyInLayer(plan_.made, folder); !made.empty()) {
      options += layer(made) + ":";
    }
    options += layer(masks_ / folder.relative_path()) + ":";
    if (const fs::path frozen = CopyInLayer(FrozenRoot(), folder); !frozen.empty()) {
      options += layer(frozen) + ":";
    }
    options += layer(folder);
    if (writable) {
      fs::create_directory(work);
      options += ",upperdir=" + layer(StoredAt(disk_, folder));
      options += ",workdir=" + layer(work);
      if (plan_.is_volatile) options += ",volatile";
    }
    const int error = mount("view", place.c_str(), "overlay", 0, options.c_str()) == 0 ? 0 : errno;
    // The kernel's mode 000 would keep an ordinary user from removing the run.
    for (const char* made : {"work", "work/incompat", "work/incompat/volatile"}) {
      if (writable) chmod((work / made).c_str(), S_IRWXU);
    }
    if (error != 0) return error;
    if (writable && access(place.c_str(), W_OK) != 0) return errno;
    trees_[folder] = CloneOfTree(place);
    return 0;
  }

  void MakeWritable(const fs::path& path, ViewPlan::Way way) {
    if (way == ViewPlan::kRebuilt) trees_[path] = CloneOfTree(StoredAt(disk_, path));
    if (way == ViewPlan::kSealed) MakeOverlay(path, false);
    if (way != ViewPlan::kOverlay) return;
    const int error = MakeOverlay(path, true);
    const auto inside = [&](const fs::path& needed) { return LiesIn(needed, path.native()); };
    if (error != 0 && (std::ranges::any_of(plan_.needed, inside) || inside(plan_.run))) {
      throw OverlayRefused(error, std::generic_category(),
                           Format("an overlay on {}", path.string()));
    }
  }

  /// This also serves the folders that have got no overlay.
  void MakeReadOnly(const fs::path& path, ViewPlan::Way way) {
    const bool sealed = way == ViewPlan::kSealed || way == ViewPlan::kOverlay;
    if (trees_.contains(path) || (!sealed && way != ViewPlan::kReadOnly)) return;
    try {
      ScopedFd tree = CloneOfTree(path);
      if (sealed) CoverSockets(path);
      trees_[path] = std::move(tree);
    } catch (const std::system_error& error) {
      // It has gone since the plan was made, or is not the user's. Its place stays empty.
      if (error.code().value() != ENOENT && error.code().value() != EACCES) throw;
    }
  }

  /// A read-only mount would still let a program connect. The kernel's own file systems have no
  /// sockets, and fail to list a process that has ended.
  void CoverSockets(const fs::path& folder) {
    struct statfs system = {};
    const bool known = statfs(folder.c_str(), &system) == 0;
    if (known && (system.f_type == PROC_SUPER_MAGIC || system.f_type == SYSFS_MAGIC)) return;
    std::error_code error;
    for (fs::directory_iterator at(folder, fs::directory_options::skip_permission_denied, error),
         end;
         !error && at != end; at.increment(error)) {
      std::error_code gone;
      const fs::file_status status = at->symlink_status(gone);
      if (is_directory(status)) CoverSockets(at->path());
      if (is_other(status)) trees_[at->path()] = CloneOfTree("/dev/null");
    }
    if (error && error != std::errc::no_such_file_or_directory)
      throw std::system_error(error, Format("looking for sockets in {}", folder.string()));
  }

  const ViewPlan& plan_;
  const fs::path disk_, masks_ = fs::path(kMountsAside) / "masks";
  std::map<fs::path, ScopedFd> trees_;  // not attached yet
  int overlays_ = 0;
};

}  // namespace

void PlantView(const ViewPlan& plan, const fs::path& disk) {
  for (const char* layer : {kOwnLayer, kRootLayer, kWorkLayer}) create_directories(disk / layer);
  for (const fs::path& folder : plan.folders) MirrorFolder(disk / kRootLayer, folder);
  for (const auto& [path, way] : plan.ways) {
    const fs::path stored = StoredAt(disk, path);
    if (way == ViewPlan::kHidden || exists(symlink_status(stored))) continue;
    MirrorFolder(disk / kRootLayer, path.parent_path());
    if (way != ViewPlan::kCopied && plan.Overlays(path.parent_path())) continue;
    std::error_code gone;
    const fs::path source = way == ViewPlan::kCopied ? plan.SourceOf(path) : path;
    const fs::file_status real = symlink_status(source, gone);
    if (way == ViewPlan::kRunLink) {
      fs::create_symlink(kRunInView, stored);
    } else if (is_directory(real)) {
      MirrorFolder(disk / kRootLayer, path);
    } else if (is_symlink(real)) {
      // Other programs change a temporary folder all the time.
      const fs::path target = fs::read_symlink(source, gone);
      if (!gone) fs::create_symlink(target, stored);
    } else if (way == ViewPlan::kCopied && !gone) {
      fs::copy_file(source, stored, gone);
      if (gone && gone != std::errc::no_such_file_or_directory) {
        throw fs::filesystem_error("copying", source, stored, gone);
      }
      if (!gone) fs::last_write_time(stored, fs::last_write_time(source, gone), gone);
    } else if (!gone) {
      MakeMountPoint(stored, false);
    }
  }
}

ScopedFd MountView(const ViewPlan& plan, const fs::path& disk) {
  ScopedFd mounts;
  WithOwnMounts([&] {
    Checked(unshare(CLONE_NEWNS), "making a mount namespace");
    Checked(mount("none", "/", nullptr, MS_REC | MS_SLAVE, nullptr), "separating the mounts");
    mounts = ScopedFd(Checked(open("/proc/thread-self/ns/mnt", O_RDONLY | O_CLOEXEC), "ns/mnt"));
    ViewMounter(plan, disk).Mount();
  });
  return mounts;
}

}  // namespace cleave
