// See private_tmp.h.
#include "harness/cluster/processes/private_tmp.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include <set>

#include "harness/base/format.h"
#include "harness/base/scoped_fd.h"
#include "harness/base/split.h"

namespace cleave {

std::string EntriesOfTmp(const std::vector<std::filesystem::path>& paths) {
  std::set<std::string> names;
  for (const std::filesystem::path& path : paths) {
    std::error_code none;
    if (!path.is_absolute() || !exists(path, none)) continue;
    for (const auto& form : {path.lexically_normal(), canonical(path, none)}) {
      const std::filesystem::path below = form.lexically_relative("/tmp");
      if (below.empty() || *below.begin() == ".." || *below.begin() == ".") continue;
      names.insert(*below.begin());
    }
  }
  std::string entries;
  for (const std::string& name : names) entries += name + "/";
  return entries;
}

int MountPrivateTmp(const std::string& entries) {
  // The descriptors are opened first, because the new mount hides the old /tmp.
  std::vector<std::pair<std::string, ScopedFd>> kept;
  for (const std::string& name : SplitAt(entries, '/')) {
    const std::string path = "/tmp/" + name;
    const int fd = open(path.c_str(), O_PATH | O_CLOEXEC);
    if (fd >= 0) kept.emplace_back(path, ScopedFd(fd));
  }
  if (mount("tmpfs", "/tmp", "tmpfs", MS_NOSUID | MS_NODEV, "mode=1777") != 0) return -1;
  for (const auto& [path, old] : kept) {
    struct stat status = {};
    if (fstat(old.get(), &status) != 0) return -1;
    const bool folder = S_ISDIR(status.st_mode);
    if ((folder ? mkdir(path.c_str(), 0700) : mknod(path.c_str(), S_IFREG | 0600, 0)) != 0) {
      return -1;
    }
    // MS_REC takes the node's disk along, which is a mount of its own.
    const std::string source = Format("/proc/self/fd/{}", old.get());
    if (mount(source.c_str(), path.c_str(), nullptr, MS_BIND | MS_REC, nullptr) != 0) return -1;
  }
  return 0;
}

}  // namespace cleave
