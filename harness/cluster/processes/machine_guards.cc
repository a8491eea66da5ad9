// See machine_guards.h.
#include "harness/cluster/processes/machine_guards.h"

#include <fcntl.h>
#include <sys/mount.h>

#include "harness/base/scoped_fd.h"
#include "harness/base/unprivileged.h"
#include "harness/cluster/view/read_only.h"

namespace cleave {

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
}

void OfferToOomKiller() {
  const ScopedFd file(open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC));
  (void)!write(file.get(), "1000", 4);
}

}  // namespace cleave
