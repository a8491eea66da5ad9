// See durable_file.h.
#include "harness/run/nodes/durable_file.h"

#include <fcntl.h>
#include <unistd.h>

#include "harness/base/scoped_fd.h"

namespace cleave {

bool SyncWithName(const std::filesystem::path& file) {
  const auto sync = [](const std::filesystem::path& path) {
    const ScopedFd fd(open(path.c_str(), O_RDONLY | O_CLOEXEC));
    return fd.get() >= 0 && fsync(fd.get()) == 0;
  };
  return sync(file) && sync(file.parent_path());
}

}  // namespace cleave
