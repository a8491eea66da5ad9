// See machine_guards.h.
#include "harness/cluster/processes/machine_guards.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include <filesystem>
#include <string>

#include "harness/base/format.h"
#include "harness/base/scoped_fd.h"
#include "harness/base/unprivileged.h"
#include "harness/cluster/view/read_only.h"

namespace cleave {
namespace {

/// Covers each setting in `folder` that root may write with a file in `scratch` that has its value.
void CoverSettings(const std::string& folder, const std::string& scratch, int* covered) {
  std::error_code absent;
  for (const auto& entry : std::filesystem::directory_iterator(folder, absent)) {
    const std::string& setting = entry.path().native();
    struct stat status = {};
    // A look into the folder of another file system, such as binfmt_misc, may mount that.
    if (setting == scratch || setting == "/proc/sys/fs/binfmt_misc") continue;
    if (lstat(setting.c_str(), &status) != 0) continue;
    if (S_ISDIR(status.st_mode)) CoverSettings(setting, scratch, covered);
    if (!S_ISREG(status.st_mode) || (status.st_mode & S_IWUSR) == 0) continue;
    const std::string copy = Format("{}/{}", scratch, ++*covered);
    const ScopedFd file(Checked(open(copy.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600), copy));
    fchmod(file.get(), status.st_mode & ACCESSPERMS);
    // Reading one of the others, such as vm/stat_refresh, may be a command.
    if ((status.st_mode & S_IROTH) != 0) {
      char value[4096];
      const ScopedFd real(open(setting.c_str(), O_RDONLY | O_CLOEXEC));
      const ssize_t size = real.get() < 0 ? 0 : read(real.get(), value, sizeof value);
      if (size > 0) Checked(write(file.get(), value, size), copy);
    }
    // If this fails, the setting stays read-only.
    mount(copy.c_str(), setting.c_str(), nullptr, MS_BIND, nullptr);
  }
}

}  // namespace

void ProtectKernelSettings() {
  if (IdsOutside().user != 0) return;
  const auto bind = [](const char* path) {
    if (access(path, F_OK) != 0) return false;
    Checked(mount(path, path, nullptr, MS_BIND | MS_REC, nullptr), path);
    return true;
  };
  bind("/proc/sys/net");
  for (const char* path : {"/proc/sys", "/proc/sysrq-trigger"}) {
    if (bind(path)) MakeMountReadOnly(path);
  }
  MakeMountsReadOnly("/sys");

  // The stand-ins keep their file system alive, so it needs a place only for a moment.
  constexpr char kScratch[] = "/proc/sys/net";
  if (mount("settings", kScratch, "tmpfs", MS_NOSUID | MS_NODEV, nullptr) != 0) return;
  int covered = 0;
  for (const char* folder : {"/proc/sys", "/sys/kernel/mm/transparent_hugepage"}) {
    CoverSettings(folder, kScratch, &covered);
  }
  Checked(umount2(kScratch, MNT_DETACH), kScratch);
}

void OfferToOomKiller() {
  const ScopedFd file(open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC));
  (void)!write(file.get(), "1000", 4);
}

}  // namespace cleave
