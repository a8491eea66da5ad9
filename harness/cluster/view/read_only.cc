// See read_only.h.
#include "harness/cluster/view/read_only.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/statvfs.h>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/scoped_fd.h"
#include "harness/cluster/view/view_plan.h"

namespace cleave {

void MakeMountReadOnly(const std::filesystem::path& point) {
  const std::string what = Format("making {} read-only", point.string());
  struct statvfs now = {};
  Checked(statvfs(point.c_str(), &now), what);
  // A user namespace may not clear these flags.
  const uint64_t locked = now.f_flag & (MS_NOSUID | MS_NODEV | MS_NOEXEC);
  const uint64_t flags = MS_REMOUNT | MS_BIND | MS_RDONLY | locked;
  Checked(mount(nullptr, point.c_str(), nullptr, flags, nullptr), what);
}

void MakeMountsReadOnly(const std::filesystem::path& top) {
  // Older C libraries lack these. mount_setattr needs Linux 5.12.
  constexpr int kMountSetattr = 442, kRecursive = 0x8000;
  const uint64_t read_only[4] = {1};  // struct mount_attr
  if (syscall(kMountSetattr, AT_FDCWD, top.c_str(), kRecursive, read_only, sizeof read_only) == 0) {
    return;
  }
  for (const std::filesystem::path& point : MountPoints()) {
    if (!LiesIn(point, top.native())) continue;
    struct statvfs reached = {};
    if (statvfs(point.c_str(), &reached) != 0) continue;  // No command can reach it either.
    try {
      MakeMountReadOnly(point);
    } catch (const std::system_error& error) {
      if (error.code().value() != EINVAL) throw;  // EINVAL: another mount hides this one.
    }
  }
}

}  // namespace cleave
