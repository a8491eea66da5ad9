// See container_cgroup.h.
#include "harness/cluster/remote/agent/pod/container_cgroup.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/xattr.h>

#include <fstream>

#include "harness/base/format.h"
#include "harness/base/scoped_fd.h"

namespace cleave {

/// The journal ends with the agent's container. This mark stays for `cleave heal`.
static constexpr const char* kFrozenMark = "user.cleave-frozen";

/// Runtimes call it ID, cri-containerd-ID.scope or crio-ID.scope. CRI-O's monitor has another.
ContainerCgroup ContainerCgroup::Find(const std::filesystem::path& root, const std::string& id) {
  constexpr size_t kShortestId = 32;
  std::error_code gone, ignored;
  for (std::filesystem::directory_iterator each(root, gone), end;
       id.size() >= kShortestId && !gone && each != end; each.increment(gone)) {
    if (each->is_symlink(ignored) || !each->is_directory(ignored)) continue;
    const std::string name = each->path().filename();
    if (name.contains(id) && !name.contains("conmon") &&
        access((each->path() / "cgroup.kill").c_str(), W_OK) == 0) {
      return ContainerCgroup(each->path());
    }
    if (ContainerCgroup below = Find(each->path(), id); !below.path_.empty()) return below;
  }
  return {};
}

Json ContainerCgroup::State() const {
  struct stat status = {};
  Json state = {{"cgroup", 0}, {"alive", false}, {"frozen", false}};
  if (stat(path_.c_str(), &status) != 0) return state;
  state["cgroup"] = status.st_ino & INT32_MAX;
  std::ifstream events(path_ / "cgroup.events");
  for (std::string line; std::getline(events, line);) {
    if (line == "populated 1") state["alive"] = true;
    if (line == "frozen 1") state["frozen"] = true;
  }
  return state;
}

void ContainerCgroup::Set(const char* file, char value) const {
  if (path_.empty()) return;
  const ScopedFd control(open((path_ / file).c_str(), O_WRONLY | O_CLOEXEC));
  if (control.get() >= 0 && write(control.get(), &value, 1) == 1) return;
  if (errno != ENOENT && errno != ENODEV) ThrowErrno(Format("writing {}", (path_ / file).string()));
}

void ContainerCgroup::Freeze() const {
  if (setxattr(path_.c_str(), kFrozenMark, "1", 1, 0) != 0 && errno != ENOENT) {
    ThrowErrno(Format("marking {}", path_.string()));
  }
  Set("cgroup.freeze", '1');
}

bool ContainerCgroup::Thaw() const {
  if (getxattr(path_.c_str(), kFrozenMark, nullptr, 0) < 0) return false;
  Set("cgroup.freeze", '0');
  removexattr(path_.c_str(), kFrozenMark);
  return true;
}

void ContainerCgroup::Kill() const { Set("cgroup.kill", '1'); }

std::string ThawContainer(const Json& path) {
  return ContainerCgroup(path.get<std::string>()).Thaw() ? "continued the paused container" : "";
}

}  // namespace cleave
