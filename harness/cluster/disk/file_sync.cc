// The calls that make data durable on a node's disk.
//
// FUSE has one request for fsync, for msync and for the end of a write with O_DSYNC, and it has no
// range. But its caller waits for the answer, so /proc shows the system call and its arguments.
#include <sys/syscall.h>

#include <fstream>

#include "harness/base/format.h"
#include "harness/cluster/calls/blocked_call.h"
#include "harness/cluster/disk/file_system.h"
#include "harness/cluster/disk/sync_request.h"

namespace cleave {
namespace {

constexpr UnmodelledCall kUnseenRange = {
    "a sync by io_uring or by a process that cannot be inspected",
    "it covers the whole file, whatever its range", false};

// Looking at the caller costs as much as the request. After this many syncs of a whole file in a
// row, only one in this many is looked at.
constexpr uint64_t kSyncsPerLook = 32;
constexpr int kLookAttempts = 10'000;

/// The parts of the file that the thread has mapped between these addresses.
std::vector<ByteRange> MappedRanges(const std::string& thread, ino_t file, uint64_t from,
                                    uint64_t to) {
  std::vector<ByteRange> ranges;
  std::ifstream maps(thread + "/maps");
  for (std::string line; std::getline(maps, line);) {
    char* rest = nullptr;
    const uint64_t begin = strtoull(line.c_str(), &rest, 16), end = strtoull(rest + 1, &rest, 16);
    if (begin >= to) break;
    if (end <= from) continue;
    std::string rights, device;
    uint64_t offset = 0, number = 0;
    std::istringstream(rest) >> rights >> std::hex >> offset >> device >> std::dec >> number;
    if (number != file) continue;
    ranges.push_back({static_cast<off_t>(offset + std::max(from, begin) - begin),
                      static_cast<off_t>(offset + std::min(to, end) - begin)});
  }
  return ranges;
}

bool IsWriteCall(long number) {
  return number == SYS_write || number == SYS_pwrite64 || number == SYS_writev ||
         number == SYS_pwritev || number == SYS_pwritev2;
}

}  // namespace

/// In doubt it is the whole file, so that a correct program loses nothing.
std::vector<ByteRange> FileSystem::RangesOfSync(pid_t caller, Inode& file) {
  if (!unsynced_.Has(file) || caller == 0) return {ByteRange()};  // 0: the kernel, for Linux AIO
  const uint64_t syncs = file.whole_syncs++;
  if (syncs > kSyncsPerLook && syncs % kSyncsPerLook != 0) return {ByteRange()};
  const std::string thread = Format("/proc/{}", caller);
  const std::optional<BlockedCall> call = ReadBlockedCall(AT_FDCWD, thread, kLookAttempts);
  if (!call || call->instruction == 0) {
    unmodelled_.Note(kUnseenRange);
  } else if (IsWriteCall(call->number)) {
    return {};  // Write has synced its range
  } else if (call->number == SYS_msync) {
    file.whole_syncs = 0;
    const uint64_t page = getpagesize(), from = call->arguments[0];
    const uint64_t to = from + (call->arguments[1] + page - 1) / page * page;
    std::vector<ByteRange> ranges = MappedRanges(thread, file.number(), from, to);
    if (!ranges.empty()) return ranges;
  }
  return {ByteRange()};
}

DiskRecorder::SyncFate FileSystem::FateOfSync(pid_t caller, const Inode& file) {
  using enum DiskRecorder::SyncFate;
  if (tree_.recorder) {
    // Write has done the sync of a write with O_DSYNC.
    return synced_writers_.erase(caller) > 0 ? kSkipped : tree_.recorder->WillSync(file, caller);
  }
  if (caller == 0 || caller != failing_caller_) return kDone;
  failing_caller_ = 0;
  return kFails;
}

void FileSystem::FailSync(const InodePtr& file, const std::vector<ByteRange>& ranges) {
  for (const ByteRange& range : ranges) unsynced_.Of(file).FailSync(range);
  ++file->failed_syncs;
}

void FileSystem::Sync(fuse_req_t request, fuse_ino_t inode, int only_data, fuse_file_info* handle) {
  const InodePtr& file = At(inode);
  NoteReliance(request, *file);
  const pid_t caller = fuse_req_ctx(request)->pid;
  const std::vector<ByteRange> ranges = RangesOfSync(caller, *file);
  using enum DiskRecorder::SyncFate;
  const DiskRecorder::SyncFate fate = FateOfSync(caller, *file);
  if (fate == kFails || failures_.Next(false, *file, {"sync"}) != 0) FailSync(file, ranges);
  // Linux reports a failure once to each open file, because the lost pages may be anybody's.
  uint64_t& reported = reported_failures_[handle->fh];
  if (std::exchange(reported, file->failed_syncs) != file->failed_syncs) ThrowErrno("", EIO);
  if (fate == kDone && !file->OfOverlay() && !failures_.Lies(*file)) {
    for (const ByteRange& range : ranges) unsynced_.Sync(file, only_data != 0, range);
  }
  fuse_reply_err(request, 0);
}

void FileSystem::SyncFolder(fuse_req_t request, fuse_ino_t inode, int, fuse_file_info*) {
  if (const int error = failures_.Next(false, *At(inode), {"sync"})) ThrowErrno("", error);
  const InodePtr& folder = At(inode);
  using enum DiskRecorder::SyncFate;
  const DiskRecorder::SyncFate fate = FateOfSync(fuse_req_ctx(request)->pid, *folder);
  if (fate == kFails) ThrowErrno("", EIO);
  if (fate == kDone && !folder->OfOverlay() && !failures_.Lies(*folder)) {
    unsynced_.names().SyncFolder(folder);
  }
  fuse_reply_err(request, 0);
}

void FileSystem::Control(fuse_req_t request, fuse_ino_t, int command, void* argument,
                         fuse_file_info*, unsigned, const void*, size_t, size_t) {
  if (static_cast<unsigned>(command) == kFailSyncRequest) {
    failing_caller_ = static_cast<pid_t>(reinterpret_cast<intptr_t>(argument));
    fuse_reply_ioctl(request, 0, nullptr, 0);
    return;
  }
  if (static_cast<unsigned>(command) != kSyncDiskRequest) ThrowErrno("", ENOTTY);
  // It never fails, because sync(2) could not tell its caller.
  failures_.Delay(*tree_.root());
  if (tree_.recorder) tree_.recorder->Add(LoggedCall{LoggedCall::kSyncAll});
  if (!failures_.Lies(*tree_.root())) unsynced_.names().Settle();
  unsynced_.SyncFiles([&](const UnsyncedFile& file) { return !failures_.Lies(file.file()); });
  fuse_reply_ioctl(request, std::exchange(mapped_writes_, false) ? 1 : 0, nullptr, 0);
}

}  // namespace cleave
