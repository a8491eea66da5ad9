// Enters a user namespace without root. Runs between fork and exec.
#include "harness/base/unprivileged.h"

#include <fcntl.h>
#include <sched.h>
#include <unistd.h>

#include <cerrno>
#include <fstream>
#include <string>

namespace cleave {
namespace {

/// 0 or errno.
int WriteProcFile(const char* path, const std::string& text) {
  const int fd = open(path, O_WRONLY | O_CLOEXEC);
  if (fd < 0) return errno;
  const int error = write(fd, text.data(), text.size()) < 0 ? errno : 0;
  close(fd);
  return error;
}

}  // namespace

OutsideIds IdsOutside() {
  const auto of_root = [](const char* map) {
    uid_t inside = 1, outside = 0;
    std::ifstream(map) >> inside >> outside;
    return inside == 0 ? outside : 0;
  };
  return {of_root("/proc/self/uid_map"), of_root("/proc/self/gid_map")};
}

int BecomeUnprivileged(uid_t user, gid_t group) {
  // Read the ids before unshare: in the new namespace they are not mapped yet.
  const std::string uid_map = std::to_string(user) + " " + std::to_string(geteuid()) + " 1";
  const std::string gid_map = std::to_string(group) + " " + std::to_string(getegid()) + " 1";
  if (unshare(CLONE_NEWUSER) < 0) return errno;
  if (const int error = WriteProcFile("/proc/self/uid_map", uid_map)) return error;
  // A process may map its own group only after it has given up setgroups.
  if (const int error = WriteProcFile("/proc/self/setgroups", "deny")) return error;
  return WriteProcFile("/proc/self/gid_map", gid_map);
}

}  // namespace cleave
