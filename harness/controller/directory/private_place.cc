// See private_place.h.
#include "harness/controller/directory/private_place.h"

#include <fcntl.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <sys/eventfd.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <csignal>
#include <future>
#include <sstream>

#include "harness/base/format.h"
#include "harness/cluster/calls/node_calls.h"
#include "harness/cluster/network/netlink.h"
#include "harness/controller/directory/outward_links.h"

namespace cleave {

std::filesystem::path MakeMountPointOfPlaces() {
  const std::string path = Format("/tmp/cleave-directory-{}", geteuid());
  if (mkdir(path.c_str(), 0700) < 0 && errno != EEXIST) ThrowErrno(Format("cannot make {}", path));
  struct stat folder = {};
  Checked(lstat(path.c_str(), &folder), path);
  if (!S_ISDIR(folder.st_mode) || folder.st_uid != geteuid()) {
    throw std::runtime_error(Format("{} is not a folder of yours: remove it", path));
  }
  return path;
}

PrivatePlace::PrivatePlace(const std::filesystem::path& mount_point, std::filesystem::path data)
    : data_(std::move(data)), end_(Checked(eventfd(0, EFD_CLOEXEC), "eventfd")) {
  // The covers of sockets that appear later must arrive here too.
  Checked(mount("none", "/", nullptr, MS_REC | MS_SHARED, nullptr), "sharing the mounts");
  Checked(unshare(CLONE_FS | CLONE_NEWNS | CLONE_NEWNET), "making namespaces for the commands");
  Checked(mount("none", "/", nullptr, MS_REC | MS_SLAVE, nullptr), "separating the mounts");
  Checked(mount("states", mount_point.c_str(), "tmpfs", 0, "mode=755"), "mounting a tmpfs");
  ifinfomsg loopback = {};
  loopback.ifi_index = 1;
  loopback.ifi_flags = loopback.ifi_change = IFF_UP;
  NetlinkRequest request(RTM_NEWLINK, 0, loopback);
  NetlinkSocket().Send(request, "bringing loopback up");
  network_ = std::filesystem::read_symlink("/proc/thread-self/ns/net");
  // The kernel gives orphans to the first thread.
  const std::string children = Format("/proc/self/task/{}/children", getpid());
  orphans_ = ScopedFd(open(children.c_str(), O_RDONLY | O_CLOEXEC));

  // This thread starts first, so that the filter does not hold its own calls.
  std::promise<int> listener;
  answerer_ = std::thread(
      [this, later = listener.get_future()]() mutable { AnswerSyncs(ScopedFd(later.get())); });
  std::vector<CallRule> rules = CallsThatSyncAll();
  rules.append_range(CallsThatMakeLinks());
  const int held = HoldCalls(rules), error = errno;
  listener.set_value(held);
  if (held >= 0) return;
  answerer_.join();
  ThrowErrno("without seccomp user notification, Cleave cannot see sync(2)", error);
}

PrivatePlace::~PrivatePlace() {
  eventfd_write(end_.get(), 1);
  answerer_.join();
}

void PrivatePlace::AnswerSyncs(ScopedFd listener) const {
  pollfd waits[] = {{listener.get(), POLLIN, 0}, {end_.get(), POLLIN, 0}};
  while (listener.get() >= 0 && waits[1].revents == 0) {
    if (poll(waits, std::size(waits), -1) <= 0 || (waits[0].revents & POLLIN) == 0) continue;
    const std::optional<HeldCall> call = HeldCall::Receive(listener.get());
    if (!call || GuardNewLink(*call, data_)) continue;
    SyncNodeDisk(data_);  // It fails where a state lies in plain memory.
    call->Return(0);
  }
}

bool PrivatePlace::KillStrays() const {
  for (bool any = false;; any = true) {
    char text[4096];
    const ssize_t size = pread(orphans_.get(), text, sizeof text, 0);
    if (size <= 0) return any;
    bool killed = false;
    std::istringstream list(std::string(text, size));
    for (pid_t orphan = 0; list >> orphan;) {
      if (waitpid(orphan, nullptr, WNOHANG) != 0) continue;
      std::error_code gone;
      const std::string link = Format("/proc/{}/ns/net", orphan);
      if (std::filesystem::read_symlink(link, gone) != network_) continue;
      kill(orphan, SIGKILL);
      waitpid(orphan, nullptr, 0);
      killed = true;
    }
    if (!killed) return any;
  }
}

}  // namespace cleave
