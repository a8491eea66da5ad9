// See socket_holders.h. A process may end at any moment, so every error means that it has nothing.
#include "harness/controller/driver/socket_holders.h"

#include <dirent.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <memory>
#include <string>
#include <vector>

#include "harness/base/format.h"

namespace cleave {
namespace {

using ProcFolder = std::unique_ptr<DIR, int (*)(DIR*)>;

ProcFolder OpenInProc(pid_t process, std::string_view name) {
  return {opendir(Format("/proc/{}/{}", process, name).c_str()), closedir};
}

/// The highest first, because a new descriptor is usually among them.
std::vector<std::string> NumbersInFolder(const ProcFolder& folder) {
  std::vector<std::string> names;
  while (const dirent* entry = folder ? readdir(folder.get()) : nullptr) {
    if (entry->d_name[0] != '.') names.emplace_back(entry->d_name);
  }
  std::ranges::reverse(names);
  return names;
}

bool HasDescriptorOf(pid_t process, std::string_view target) {
  const ProcFolder folder = OpenInProc(process, "fd");
  return std::ranges::any_of(NumbersInFolder(folder), [&](const std::string& name) {
    char link[64];
    const ssize_t size = readlinkat(dirfd(folder.get()), name.c_str(), link, sizeof link);
    return size > 0 && std::string_view(link, size) == target;
  });
}

/// Returns 0 if no descendant has it.
pid_t HolderBelow(pid_t parent, std::string_view target) {
  for (const std::string& thread : NumbersInFolder(OpenInProc(parent, "task"))) {
    std::ifstream children(Format("/proc/{}/task/{}/children", parent, thread));
    for (pid_t child = 0; children >> child;) {
      if (HasDescriptorOf(child, target)) return child;
      if (const pid_t holder = HolderBelow(child, target); holder != 0) return holder;
    }
  }
  return 0;
}

}  // namespace

bool SocketHolders::Hold(uint64_t inode) {
  const std::string target = Format("socket:[{}]", inode);
  if (last_ != root_ && HasDescriptorOf(last_, target)) return true;
  // A list of children can skip one while another ends, so a miss gets a second look.
  for (int looks = 0; root_ != 0 && looks < 2; ++looks) {
    const pid_t holder = HolderBelow(root_, target);
    if (holder == 0) continue;
    last_ = holder;
    return true;
  }
  return false;
}

}  // namespace cleave
