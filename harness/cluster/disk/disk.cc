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

/// Gives this thread its own table of descriptors, with only the standard ones and `kept`.
void UseOwnDescriptors(const std::set<int>& kept) {
  Checked(unshare(CLONE_FILES), "unshare");
  std::vector<int> copies;
  for (const auto& entry : std::filesystem::directory_iterator("/proc/thread-self/fd")) {
    copies.push_back(std::stoi(entry.path().filename()));
  }
  for (const int copy : copies) {
    if (copy > STDERR_FILENO && !kept.contains(copy)) close(copy);
  }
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

struct Disk::Served {
  Served(const std::filesystem::path& folder, std::filesystem::path removed)
      : unmodelled(folder.parent_path()),
        tree(folder, std::move(removed)),
        unsynced(tree, folder.parent_path() / kFollowedKeysFile) {}

  UnmodelledLog unmodelled;  // beside the folder
  Inodes tree;
  Reservations reservations;
  Unsynced unsynced;
  std::unique_ptr<FileSystem> files;
  std::unique_ptr<fuse_session, void (*)(fuse_session*)> session{nullptr, fuse_session_destroy};
};

Disk::Disk(std::filesystem::path folder, std::filesystem::path removed, DiskRecorder* recorder)
    : folder_(std::move(folder)),
      recorder_(recorder),
      below_(Checked(open(folder_.c_str(), O_PATH | O_CLOEXEC), folder_)),
      wake_(Checked(eventfd(0, EFD_CLOEXEC), "eventfd")) {
  AllowManyFiles();
  // Signals are for the thread that waits for them.
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  thread_ = std::thread([this] { Serve(); });
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  try {
    OnThread([&] {
      UseOwnDescriptors({wake_.get(), recorder_ ? recorder_->output() : -1});
      served_ = std::make_unique<Served>(folder_, std::move(removed));
      served_->tree.recorder = recorder_;
      // New files get exactly the mode that the kernel says. The mask is then the thread's own.
      unshare(CLONE_FS);
      umask(0);
    });
    Mount();
  } catch (...) {
    End();
    throw;
  }
}

Disk::~Disk() { End(); }

void Disk::End() {
  Unmount();
  if (served_) OnThread([this] { served_.reset(); });
  thread_.join();
}

void Disk::OnThread(const std::function<void()>& work) {
  const std::lock_guard lock(caller_);
  std::packaged_task<void()> task(work);
  std::future<void> done = task.get_future();
  work_ = &task;
  eventfd_write(wake_.get(), 1);
  done.get();
}

void Disk::Mount() {
  OnThread([this] {
    auto& [unmodelled, tree, reservations, unsynced, files, session] = *served_;
    files = std::make_unique<FileSystem>(tree, unsynced, reservations, failures_, unmodelled);
    session.reset(NewSession(files.get()));
    files->set_session(session.get());
    const std::string fuse = "/dev/fd/" + std::to_string(MountFuse(folder_));
    mounted_ = true;
    if (fuse_session_mount(session.get(), fuse.c_str()) != 0) {
      throw std::runtime_error("libfuse does not serve " + fuse);
    }
  });
}

/// Nodes have copies of the mount. They end with the session.
void Disk::Unmount() {
  if (!std::exchange(mounted_, false)) return;
  umount2(folder_.c_str(), MNT_DETACH);
  OnThread([this] {
    served_->session.reset();
    served_->files.reset();
  });
}

void Disk::Serve() {
  pollfd waiting[] = {
      {-1, POLLIN, 0}, {wake_.get(), POLLIN, 0}, {recorder_ ? recorder_->output() : -1, POLLIN, 0}};
  fuse_buf buffer = {};
  for (auto looked = Unsynced::Clock::now();;) {
    if (poll(waiting, std::size(waiting), kTick) < 0) continue;
    if (eventfd_t calls = 0; waiting[1].revents && eventfd_read(wake_.get(), &calls) == 0) {
      // The caller's task may be gone as soon as it is done.
      std::packaged_task<void()> task = std::move(*work_.load());
      task();
      free(std::exchange(buffer, {}).mem);  // Its size belongs to the session.
      if (!served_) return;
      waiting[0].fd = served_->session ? fuse_session_fd(served_->session.get()) : -1;
      continue;
    }
    if (waiting[0].fd < 0) continue;
    fuse_session* const session = served_->session.get();
    const int size = waiting[0].revents ? fuse_session_receive_buf(session, &buffer) : -EAGAIN;
    if (recorder_) recorder_->TakeOutput();
    if (size > 0) {
      AdaptRequest(waiting[0].fd, buffer.mem);
      fuse_session_process_buf(session, &buffer);
    } else if (size != -EAGAIN && size != -EINTR) {
      waiting[0].fd = -1;  // It was unmounted.
    }
    const auto now = Unsynced::Clock::now();
    if (recorder_ || now < looked + std::chrono::milliseconds(kTick)) continue;
    looked = now;
    try {
      served_->unsynced.SyncOld(now);
    } catch (const std::system_error&) {
      continue;  // A file was deleted below the mount. Requests for it report that.
    }
  }
}

void Disk::Sync() {
  OnThread([this] {
    served_->unsynced.SyncAll();
    served_->tree.data.Prepared();
  });
}

void Disk::ServerStarts() {
  OnThread([this] { served_->tree.data.ServerStarts(); });
}

std::string Disk::Restart(size_t life) {
  std::string lines;
  OnThread([&] {
    recorder_->Restart(life);
    lines = recorder_->Lines();
  });
  return lines;
}

LostData Disk::LosePower(const PowerLoss& loss) {
  Unmount();
  LostData lost;
  OnThread([&] {
    lost = served_->unsynced.LosePower(loss);
    if (!served_->tree.used && lost.bytes == 0) lost.destroyed["unused"] = true;
    if (!served_->tree.data.any()) lost.destroyed["no-data"] = true;
  });
  Mount();
  return lost;
}

void Disk::Renew(DiskLayers layers, const std::function<void()>& change) {
  Unmount();
  OnThread([&] {
    served_->unsynced.LosePower({});
    served_->tree.layers = std::move(layers);
  });
  change();
  Mount();
}

}  // namespace cleave
