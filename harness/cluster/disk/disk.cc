// Mounts a node's disk, and serves it with a thread.
#include "harness/cluster/disk/disk.h"

#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/mount.h>
#include <sys/resource.h>

#include "harness/cluster/disk/newer_protocol.h"
#include "harness/cluster/disk/sync_request.h"

namespace cleave {
namespace {

constexpr int kTick = 1000;  // milliseconds until a disk without requests looks at what is old

/// Returns the descriptor by which the kernel sends requests.
int MountFuse(const std::filesystem::path& folder) {
  ScopedFd fuse(Checked(open("/dev/fuse", O_RDWR | O_CLOEXEC | O_NONBLOCK), "/dev/fuse"));
  const std::string options =
      "fd=" + std::to_string(fuse.get()) + ",rootmode=40000,user_id=" + std::to_string(getuid()) +
      ",group_id=" + std::to_string(getgid()) + ",allow_other,default_permissions";
  Checked(mount("disk", folder.c_str(), kDiskType, MS_NOSUID | MS_NODEV, options.c_str()),
          "mounting " + folder.string());
  return fuse.Release();
}

fuse_session* NewSession(FileSystem* files) {
  char name[] = "cleave";
  char* arguments[] = {name, nullptr};
  fuse_args none = FUSE_ARGS_INIT(1, arguments);
  const fuse_lowlevel_ops& operations = FileSystem::Operations();
  fuse_session* const session = fuse_session_new(&none, &operations, sizeof operations, files);
  fuse_opt_free_args(&none);  // libfuse has put its own copy there
  if (session == nullptr) throw std::runtime_error("libfuse makes no session");
  return session;
}

}  // namespace

void AllowManyFiles() {
  rlimit files = {};
  getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = std::max(files.rlim_cur, std::min<rlim_t>(files.rlim_max, 1 << 16));
  setrlimit(RLIMIT_NOFILE, &files);
}

Disk::Disk(std::filesystem::path folder, std::filesystem::path removed)
    : folder_(std::move(folder)),
      unmodelled_(folder_.parent_path()),
      tree_(folder_, std::move(removed)),
      unsynced_(tree_, folder_.parent_path() / kFollowedKeysFile),
      stop_(Checked(eventfd(0, EFD_CLOEXEC), "eventfd")) {
  AllowManyFiles();
  Mount();
}

Disk::~Disk() { Unmount(); }

void Disk::Mount() {
  files_ = std::make_unique<FileSystem>(tree_, unsynced_, reservations_, failures_, unmodelled_);
  session_.reset(NewSession(files_.get()));
  files_->set_session(session_.get());
  const std::string fuse = "/dev/fd/" + std::to_string(MountFuse(folder_));
  if (fuse_session_mount(session_.get(), fuse.c_str()) != 0) {
    umount2(folder_.c_str(), MNT_DETACH);
    throw std::runtime_error("libfuse does not serve " + fuse);
  }
  // Signals are for the thread that waits for them.
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  thread_ = std::thread([this] { Serve(); });
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

/// Nodes have copies of the mount. They end with the session.
void Disk::Unmount() {
  if (!thread_.joinable()) return;
  umount2(folder_.c_str(), MNT_DETACH);
  const uint64_t one = 1;
  (void)!write(stop_.get(), &one, sizeof one);
  thread_.join();
  uint64_t stopped = 0;
  (void)!read(stop_.get(), &stopped, sizeof stopped);
  session_.reset();
  files_.reset();
}

void Disk::Serve() {
  // New files get exactly the mode that the kernel says. The mask is then the thread's own.
  unshare(CLONE_FS);
  umask(0);
  pollfd waiting[] = {{fuse_session_fd(session_.get()), POLLIN, 0}, {stop_.get(), POLLIN, 0}};
  fuse_buf buffer = {};
  for (auto looked = Unsynced::Clock::now(); poll(waiting, 2, kTick) >= 0 && !waiting[1].revents;) {
    const int size =
        waiting[0].revents ? fuse_session_receive_buf(session_.get(), &buffer) : -EAGAIN;
    if (size == 0 || (size < 0 && size != -EAGAIN && size != -EINTR)) break;
    const std::lock_guard lock(mutex_);
    if (size > 0) {
      AdaptRequest(waiting[0].fd, buffer.mem);
      fuse_session_process_buf(session_.get(), &buffer);
    }
    const auto now = Unsynced::Clock::now();
    if (now < looked + std::chrono::milliseconds(kTick)) continue;
    looked = now;
    try {
      unsynced_.SyncOld(now);
    } catch (const std::system_error&) {
      continue;  // A file was deleted below the mount. Requests for it report that.
    }
  }
  free(buffer.mem);
}

void Disk::Sync() {
  const std::lock_guard lock(mutex_);
  unsynced_.SyncAll();
}

LostData Disk::LosePower(const PowerLoss& loss) {
  Unmount();
  LostData lost = unsynced_.LosePower(loss);
  if (!tree_.used && lost.bytes == 0) lost.destroyed["unused"] = true;
  Mount();
  return lost;
}

void Disk::Renew(DiskLayers layers, const std::function<void()>& change) {
  Unmount();
  unsynced_.LosePower({});
  tree_.layers = std::move(layers);
  change();
  Mount();
}

}  // namespace cleave
