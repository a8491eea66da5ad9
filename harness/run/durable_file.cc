// See durable_file.h.
#include "harness/run/durable_file.h"

#include <fcntl.h>
#include <unistd.h>

#include "harness/base/file_error.h"
#include "harness/base/scoped_fd.h"
#include "harness/base/write_file.h"

namespace cleave {

bool SyncWithName(const std::filesystem::path& file) {
  const auto sync = [](const std::filesystem::path& path) {
    const ScopedFd fd(open(path.c_str(), O_RDONLY | O_CLOEXEC));
    return fd.get() >= 0 && fsync(fd.get()) == 0;
  };
  return sync(file) && sync(file.parent_path());
}

void WriteDurably(const std::filesystem::path& file, std::string_view text) {
  ReplaceFile(file, text);
  if (!SyncWithName(file)) ThrowFileError(errno, "cannot sync", file);
}

}  // namespace cleave
