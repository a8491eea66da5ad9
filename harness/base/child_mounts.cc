// Keeps a descriptor of each named mount namespace, which also keeps the namespace alive.
#include "harness/base/child_mounts.h"

#include <fcntl.h>
#include <sched.h>

#include <future>
#include <mutex>

namespace cleave {
namespace {

std::mutex named_mounts_mutex;
std::map<std::string, ScopedFd> named_mounts;

}  // namespace

void NameMounts(const std::string& name, ScopedFd mounts) {
  const std::lock_guard lock(named_mounts_mutex);
  named_mounts.erase(name);
  if (mounts.get() >= 0) named_mounts.emplace(name, std::move(mounts));
}

ScopedFd MountsFor(const std::map<std::string, std::string>& environment) {
  const auto asked = environment.find(kViewVariable);
  const std::lock_guard lock(named_mounts_mutex);
  const auto found = named_mounts.find(asked == environment.end() ? kClientsView : asked->second);
  if (found != named_mounts.end()) {
    return ScopedFd(Checked(fcntl(found->second.get(), F_DUPFD_CLOEXEC, 3), "dup"));
  }
  if (asked == environment.end()) return ScopedFd();
  ThrowErrno("\"private_files\" is only for a store that Cleave starts on this machine", ENOTSUP);
}

void WithOwnMounts(const std::function<void()>& work) {
  std::async(std::launch::async, [&work] {
    Checked(unshare(CLONE_FS), "unshare");
    work();
  }).get();
}

}  // namespace cleave
