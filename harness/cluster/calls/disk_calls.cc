// The system calls for a node's disk that the kernel does not pass on to FUSE: see node_calls.h.
#include <mntent.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>

#include <thread>

#include "harness/base/format.h"
#include "harness/cluster/calls/node_calls.h"
#include "harness/cluster/disk/sync_request.h"
#include "harness/run/nodes/private_files.h"

namespace cleave {
namespace {

constexpr UnmodelledCall kMovedRange = {"fallocate with COLLAPSE_RANGE or INSERT_RANGE",
                                        "it fails with EOPNOTSUPP", true};
constexpr int kForeignSync = 36;
#ifdef __x86_64__
constexpr int kForeignSyncfs = 344;
#else
constexpr int kForeignSyncfs = 373;
#endif
constexpr int kMostSyncRounds = 100;  // other threads may write mapped pages for ever

// These two ask no file system, because the disk may be slow.
bool IsNodeDisk(const std::filesystem::path& folder) {
  const auto path = std::filesystem::canonical(folder.parent_path()) / folder.filename();
  FILE* const mounts = setmntent("/proc/self/mounts", "re");
  if (mounts == nullptr) ThrowErrno("/proc/self/mounts");
  bool found = false;
  while (const mntent* mount = getmntent(mounts)) {
    found = found || (std::string_view(mount->mnt_type) == kDiskType && path == mount->mnt_dir);
  }
  endmntent(mounts);
  return found;
}

dev_t DeviceOfPath(int directory, const std::string& path) {
  struct statx file = {};
  statx(directory, path.c_str(), AT_STATX_DONT_SYNC, 0, &file);
  return makedev(file.stx_dev_major, file.stx_dev_minor);
}

/// Of the descriptor in the first argument; 0 if there is none.
dev_t DeviceOfCall(int proc, const HeldCall& call) {
  const auto descriptor = static_cast<int>(call.argument(0));
  return DeviceOfPath(proc, Format("{}/fd/{}", call.thread(), descriptor));
}

}  // namespace

std::vector<CallRule> CallsThatSyncAll() {
  return {{SYS_sync},
          {SYS_syncfs},
          {.number = kForeignSync, .foreign = true},
          {.number = kForeignSyncfs, .foreign = true}};
}

/// The machine's own disks are left alone.
int SyncNodeDisk(const std::filesystem::path& folder) {
  const ScopedFd root(open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  // The kernel sends the dirty pages of mappings, but need not wait until they have arrived.
  if (root.get() < 0 || syscall(SYS_syncfs, root.get(), 0, 0, 0, 0, kPassMark) < 0) return -errno;
  int more = 1;
  for (int i = 0; i < kMostSyncRounds && more > 0; ++i) {
    more = ioctl(root.get(), kSyncDiskRequest, nullptr);
  }
  return more < 0 ? -errno : 0;
}

void AnswerDiskCalls(const std::filesystem::path& data_directory, NodeCalls& calls) {
  if (!IsNodeDisk(data_directory)) return;
  const dev_t disk = DeviceOfPath(AT_FDCWD, data_directory);
  const dev_t below = DeviceOfPath(AT_FDCWD, data_directory.parent_path());
  // Each overlay has several devices, and nearly all that a server can write there is on the disk.
  const bool view = ViewRecord::Read(data_directory.parent_path()).has_value();
  const NodeCalls::Answer sync_all = [folder = data_directory](const HeldCall& call) {
    std::thread([folder, call] { call.Return(SyncNodeDisk(folder)); }).detach();
  };
  // Without Cleave, the data directory would be on the same file system as its parent.
  const NodeCalls::Answer sync_one = [=, &calls](const HeldCall& call) {
    const dev_t device = DeviceOfCall(calls.proc(), call);
    view || device == disk || device == below ? sync_all(call) : call.Continue();
  };
  for (const CallRule& rule : CallsThatSyncAll()) {
    calls.On(rule, rule.number == (rule.foreign ? kForeignSync : SYS_sync) ? sync_all : sync_one);
  }
  constexpr uint32_t kMoves = FALLOC_FL_COLLAPSE_RANGE | FALLOC_FL_INSERT_RANGE;
  calls.On({SYS_fallocate, {{1, kMoves, 0, false}}}, [=, &calls](const HeldCall& call) {
    // The watch of points holds every other fallocate, too.
    const bool moves = (call.argument(1) & kMoves) != 0;
    if (moves && (view || DeviceOfCall(calls.proc(), call) == disk)) calls.Note(kMovedRange);
    call.Continue();
  });
}

}  // namespace cleave
