// The trial of FUSE: see probe_trials.h. It mounts over /tmp, which nobody else sees.
#include <fcntl.h>
#include <sys/mount.h>

#include "harness/base/scoped_fd.h"
#include "harness/cluster/probe/probe_trials.h"

namespace cleave::trials {

std::string Fuse() {
  const ScopedFd fuse(Checked(open("/dev/fuse", O_RDWR | O_CLOEXEC), "/dev/fuse"));
  const std::string options =
      "fd=" + std::to_string(fuse.get()) + ",rootmode=40000,user_id=0,group_id=0";
  Checked(mount("probe", "/tmp", "fuse", MS_NOSUID | MS_NODEV, options.c_str()), "mounting");
  Checked(umount2("/tmp", MNT_DETACH), "unmounting");
  return "mounted";
}

}  // namespace cleave::trials
