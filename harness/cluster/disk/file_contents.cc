// What is in the files and folders of a node's disk.
#include <dirent.h>
#include <sys/statvfs.h>

#include <algorithm>
#include <vector>

#include "harness/cluster/disk/disk_recorder.h"
#include "harness/cluster/disk/file_system.h"
#include "harness/cluster/disk/newer_protocol.h"

namespace cleave {

static constexpr UnmodelledCall kMappedHole = {"a write through mmap into a hole on a full disk",
                                               "it succeeds, and raises no SIGBUS", false};

void FileSystem::Opened(Inode& inode, fuse_file_info* file) {
  ++inode.opened;
  file->fh = ++handles_;
  reported_failures_[file->fh] = inode.failed_syncs;
}

/// Cleave's own threads write the files of a target's templates, which prove nothing.
static bool ComesFromCleave(fuse_req_t request) {
  const std::string thread = std::to_string(fuse_req_ctx(request)->pid);
  return access(("/proc/self/task/" + thread).c_str(), F_OK) == 0;
}

void FileSystem::NoteUse(fuse_req_t request, const Inode& file, StoredData::Change change) {
  if (tree_.data.certain() || ComesFromCleave(request)) return;
  tree_.used = true;
  if (!file.Removed()) tree_.data.Changed(file.StoredName(), change, fuse_req_ctx(request)->pid);
}

void FileSystem::NoteReliance(fuse_req_t request, const Inode& file) {
  if (tree_.data.certain() || file.Removed() || ComesFromCleave(request)) return;
  tree_.data.ReliedOn(file.StoredName());
}

void FileSystem::Admit(bool takes_space, const Inode& file, const DiskCall& call) {
  const int error = failures_.Next(takes_space, file, call);
  if (error == 0) return;
  if (tree_.recorder) tree_.recorder->Refused(file, call.name, error);
  ThrowErrno("", error);
}

void FileSystem::Create(fuse_req_t request, fuse_ino_t parent, const char* name, mode_t mode,
                        fuse_file_info* file) {
  Admit(true, *At(parent), {"create", -1, name});
  const bool unnamed = (file->flags & O_TMPFILE) == O_TMPFILE;
  const InodePtr folder = unnamed ? tree_.removed() : At(parent);
  const std::string made = unnamed ? tree_.UnusedName() : name;
  close(Checked(open(folder->PathOf(made).c_str(), O_CREAT | O_EXCL | O_CLOEXEC, mode), ""));
  const InodePtr inode = tree_.Find(folder, made);
  reservations_.Remove(*inode);  // of an earlier file with this number
  if (unnamed) {
    inode->staged = At(parent)->IsWork();
    ++inode->removed_names;
    inode->Discard(made);
    if (tree_.recorder) tree_.recorder->IdOfNew(*inode);
  } else {
    Named(folder, name, *inode, false);
    if (!inode->OfOverlay()) NoteUse(request, *inode);  // A store may keep its data in names alone.
  }
  inode->Remapped();
  const fuse_entry_param entry = Entry(inode);
  Opened(*inode, file);
  fuse_reply_create(request, &entry, file);
}

void FileSystem::Open(fuse_req_t request, fuse_ino_t inode, fuse_file_info* file) {
  At(inode)->Contents();
  Opened(*At(inode), file);
  // The kernel sends no read for an empty file.
  if ((file->flags & O_ACCMODE) == O_RDONLY) NoteReliance(request, *At(inode));
  fuse_reply_open(request, file);
}

void FileSystem::Release(fuse_req_t request, fuse_ino_t inode, fuse_file_info* handle) {
  const InodePtr& file = At(inode);
  reported_failures_.erase(handle->fh);
  if (--file->opened == 0) {
    // Linux may evict clean pages at any time. If it does so now, a server that has ended after a
    // failed sync recovers from what is on the disk. The kernel drops its pages at the next open.
    const bool evicts = file->recorder() == nullptr || file->recorder()->evicts();
    if (evicts && unsynced_.Has(*file) && unsynced_.Of(file).EvictFailed()) {
      InvalidateAttributes(fuse_session_fd(session_), inode);
    }
    file->CloseContents();
  }
  fuse_reply_err(request, 0);
}

void FileSystem::Read(fuse_req_t request, fuse_ino_t inode, size_t size, off_t offset,
                      fuse_file_info* file) {
  const bool direct = (file->flags & O_DIRECT) != 0;
  if (const int error = failures_.NextRead(*At(inode), offset, size, direct)) ThrowErrno("", error);
  NoteReliance(request, *At(inode));
  std::vector<char> data(size);
  const ssize_t read = pread(At(inode)->Contents(), data.data(), size, offset);
  if (read < 0) ThrowErrno("");
  fuse_reply_buf(request, data.data(), static_cast<size_t>(read));
}

DiskRecorder::Room FileSystem::RoomOfWrite(Inode& file, ByteRange range) {
  if (tree_.recorder) {
    const DiskRecorder::Room room = tree_.recorder->WillWrite(file, range);
    if (room.error != 0) return room;
    if (room.fills) failures_.Begin({.kind = DiskTrouble::kFull});
  }
  // Only full disks ask for the space, because asking costs time.
  const off_t end = failures_.Full() ? reservations_.EndOfRoom(file, range) : range.end;
  const int error = failures_.Next(end < range.end, file, {"write", range.begin});
  return {error == 0 ? range.end : error == ENOSPC ? end : range.begin, error};
}

void FileSystem::Write(fuse_req_t request, fuse_ino_t inode, const char* data, size_t size,
                       off_t offset, fuse_file_info* file) {
  const InodePtr& written = At(inode);
  const ByteRange asked = {offset, offset + static_cast<off_t>(size)};
  // The program has changed its mapping long ago, so only its sync can still fail.
  const DiskRecorder::Room room =
      file->writepage ? DiskRecorder::Room{asked.end} : RoomOfWrite(*written, asked);
  if (file->writepage) {
    mapped_writes_ = true;
    if (failures_.Full() && reservations_.NeedsSpace(*written, asked))
      unmodelled_.Note(kMappedHole);
  }
  const auto log_refusal = [&] {
    if (room.error == 0 || !tree_.recorder) return;
    tree_.recorder->Refused(*written, "write", room.error, {room.end, asked.end});
  };
  // A full disk takes what fits. Only a write of which nothing fits gets the error.
  if (room.error != 0 && room.end == offset) {
    log_refusal();
    ThrowErrno("", room.error);
  }
  const ByteRange range = {offset, room.end};
  size = room.end - offset;
  if (!written->staged && !tree_.data.certain()) {
    using enum StoredData::Change;
    const bool appends = !file->writepage && offset == written->Attributes().st_size;
    NoteUse(request, *written, appends ? kAppended : kOverwritten);
    if ((file->flags & O_DSYNC) != 0) NoteReliance(request, *written);
  }
  unsynced_.Of(written).WillWrite(range);
  const ssize_t done = Checked(pwrite(written->Contents(), data, size, offset), "");
  if (!written->staged) unsynced_.keys().Wrote(written, offset, {data, static_cast<size_t>(done)});
  if (tree_.recorder) {
    // Asynchronous I/O has no thread either.
    const pid_t thread = file->writepage ? 0 : std::max(fuse_req_ctx(request)->pid, 1);
    tree_.recorder->Wrote(*written, offset, {data, static_cast<size_t>(done)}, thread);
  }
  log_refusal();
  const bool synced = (file->flags & O_DSYNC) != 0;
  if (synced || file->writepage) written->whole_syncs = 0;
  auto fate = DiskRecorder::SyncFate::kDone;
  if (synced && tree_.recorder) {
    synced_writers_.insert(fuse_req_ctx(request)->pid);
    fate = tree_.recorder->WillSync(*written, fuse_req_ctx(request)->pid);
  }
  if (fate == DiskRecorder::SyncFate::kFails) {
    FailSync(written, {range});
  } else if (synced && fate == DiskRecorder::SyncFate::kDone && !failures_.Lies(*written)) {
    unsynced_.Sync(written, (file->flags & O_SYNC) != O_SYNC, range);
  }
  fuse_reply_write(request, static_cast<size_t>(done));
}

void FileSystem::Allocate(fuse_req_t request, fuse_ino_t inode, int mode, off_t offset, off_t size,
                          fuse_file_info*) {
  constexpr int kMoves = FALLOC_FL_COLLAPSE_RANGE | FALLOC_FL_INSERT_RANGE;
  if (mode & kMoves) ThrowErrno("", EOPNOTSUPP);
  const InodePtr& file = At(inode);
  const ByteRange range = {offset, offset + size};
  const bool frees = (mode & FALLOC_FL_PUNCH_HOLE) != 0;
  const bool grows = !frees && failures_.Full() && reservations_.NeedsSpace(*file, range);
  Admit(grows, *file, {"allocate", offset});
  const off_t before = file->Attributes().st_size;
  UnsyncedFile& unsynced = unsynced_.Of(file);
  const bool zeroes = frees || (mode & FALLOC_FL_ZERO_RANGE);
  if (zeroes) {
    unsynced.WillChange({offset, std::min(range.end, before)});
    file->written_until = std::min(file->written_until, offset);
  }
  Checked(fallocate(file->Contents(), mode, offset, size), "");
  if (zeroes) unsynced.Punched({offset, std::min(range.end, before)});
  if (file->Attributes().st_size != before) unsynced.Resized(before);
  if (range.end > file->written_until) file->Remapped();
  frees ? reservations_.Remove(*file, range) : reservations_.Add(*file, range);
  fuse_reply_err(request, 0);
}

void FileSystem::Resize(const InodePtr& file, off_t size) {
  const off_t before = file->Attributes().st_size;
  UnsyncedFile& unsynced = unsynced_.Of(file);
  unsynced.WillChange({size, before});
  Checked(ftruncate(file->Contents(), size), "");
  unsynced.Resized(before);
  file->written_until = std::min(file->written_until, size);
  if (size <= before) reservations_.Remove(*file, {.begin = size});
}

struct FileSystem::Listing {
  struct Name {
    std::string name;
    struct stat attributes;  // only number and type
  };
  std::vector<Name> names;

  explicit Listing(const Inode& folder) {
    DIR* const opened = fdopendir(Checked(open(folder.path().c_str(), O_RDONLY | O_CLOEXEC), ""));
    if (opened == nullptr) ThrowErrno("");
    while (const dirent* entry = readdir(opened)) {
      if (folder.recorder() && std::string_view(entry->d_name) == kTemporaryFolder) continue;
      Name& name = names.emplace_back();
      name.name = entry->d_name;
      name.attributes.st_ino = entry->d_ino;
      name.attributes.st_mode = DTTOIF(entry->d_type);
    }
    closedir(opened);
  }
};

void FileSystem::OpenFolder(fuse_req_t request, fuse_ino_t inode, fuse_file_info* file) {
  file->fh = ++handles_;
  listings_[file->fh] = std::make_shared<Listing>(*At(inode));
  fuse_reply_open(request, file);
}

void FileSystem::ReadFolder(fuse_req_t request, fuse_ino_t inode, size_t size, off_t offset,
                            fuse_file_info* file) {
  Listing& listing = *listings_.at(file->fh);
  if (offset == 0) listing = Listing(*At(inode));  // also after rewinddir
  std::string answer(size, '\0');
  size_t used = 0;
  for (size_t i = static_cast<size_t>(offset); i < listing.names.size(); ++i) {
    const Listing::Name& name = listing.names[i];
    const size_t needed = fuse_add_direntry(request, answer.data() + used, size - used,
                                            name.name.c_str(), &name.attributes, i + 1);
    if (needed > size - used) break;
    used += needed;
  }
  fuse_reply_buf(request, answer.data(), used);
}

void FileSystem::ReleaseFolder(fuse_req_t request, fuse_ino_t, fuse_file_info* file) {
  listings_.erase(file->fh);
  fuse_reply_err(request, 0);
}

void FileSystem::Space(fuse_req_t request, fuse_ino_t) {
  struct statvfs space = {};
  Checked(statvfs(tree_.root()->path().c_str(), &space), "");
  if (failures_.Full()) space.f_bfree = space.f_bavail = 0;
  fuse_reply_statfs(request, &space);
}

}  // namespace cleave
