// Files, folders and their names on a node's disk. file_contents.cc has what is in them.
#include "harness/cluster/disk/file_system.h"

#include <dirent.h>
#include <limits.h>

#include <stdexcept>

namespace cleave {
namespace {

/// Everything changes through this file system, so the kernel may remember what it was told.
constexpr double kForever = 1e9;

/// Calls a function of the FileSystem. If it throws, the error is the answer.
template <auto kFunction>
struct Answer;

template <typename... Arguments, void (FileSystem::*kFunction)(fuse_req_t, Arguments...)>
struct Answer<kFunction> {
  static void By(fuse_req_t request, Arguments... arguments) {
    try {
      (static_cast<FileSystem*>(fuse_req_userdata(request))->*kFunction)(request, arguments...);
    } catch (const std::system_error& error) {
      fuse_reply_err(request, error.code().value());
    } catch (const std::exception&) {
      fuse_reply_err(request, EIO);
    }
  }
};

bool IsEmpty(const Inode& folder) {
  DIR* const listing = fdopendir(Checked(open(folder.path().c_str(), O_RDONLY | O_CLOEXEC), ""));
  if (listing == nullptr) ThrowErrno("");
  int names = 0;
  while (names <= 2 && readdir(listing) != nullptr) ++names;
  closedir(listing);
  return names <= 2;  // "." and ".."
}

bool IsFolder(const Inode& inode) { return S_ISDIR(inode.Attributes().st_mode); }

void RequireEmpty(const Inode& folder) {
  if (!IsEmpty(folder)) ThrowErrno("", ENOTEMPTY);
}

}  // namespace

const fuse_lowlevel_ops& FileSystem::Operations() {
  static const fuse_lowlevel_ops kOperations = [] {
    fuse_lowlevel_ops ops = {};
    ops.lookup = Answer<&FileSystem::Lookup>::By;
    ops.forget = Answer<&FileSystem::Forget>::By;
    ops.forget_multi = Answer<&FileSystem::ForgetMany>::By;
    ops.getattr = Answer<&FileSystem::GetAttributes>::By;
    ops.setattr = Answer<&FileSystem::SetAttributes>::By;
    ops.readlink = Answer<&FileSystem::ReadLink>::By;
    ops.mknod = Answer<&FileSystem::MakeNode>::By;
    ops.mkdir = Answer<&FileSystem::MakeFolder>::By;
    ops.symlink = Answer<&FileSystem::SymbolicLink>::By;
    ops.link = Answer<&FileSystem::Link>::By;
    ops.unlink = Answer<&FileSystem::Unlink>::By;
    ops.rmdir = Answer<&FileSystem::RemoveFolder>::By;
    ops.rename = Answer<&FileSystem::Rename>::By;
    ops.create = Answer<&FileSystem::Create>::By;
    ops.open = Answer<&FileSystem::Open>::By;
    ops.release = Answer<&FileSystem::Release>::By;
    ops.read = Answer<&FileSystem::Read>::By;
    ops.write = Answer<&FileSystem::Write>::By;
    ops.fallocate = Answer<&FileSystem::Allocate>::By;
    ops.fsync = Answer<&FileSystem::Sync>::By;
    ops.fsyncdir = Answer<&FileSystem::SyncFolder>::By;
    ops.opendir = Answer<&FileSystem::OpenFolder>::By;
    ops.readdir = Answer<&FileSystem::ReadFolder>::By;
    ops.releasedir = Answer<&FileSystem::ReleaseFolder>::By;
    ops.statfs = Answer<&FileSystem::Space>::By;
    ops.ioctl = Answer<&FileSystem::Control>::By;
    ops.getxattr = Answer<&FileSystem::GetExtended>::By;
    ops.listxattr = Answer<&FileSystem::ListExtended>::By;
    ops.setxattr = Answer<&FileSystem::SetExtended>::By;
    ops.removexattr = Answer<&FileSystem::RemoveExtended>::By;
    return ops;
  }();
  return kOperations;
}

FileSystem::FileSystem(Inodes& tree, Unsynced& unsynced, Reservations& reservations,
                       DiskFailures& failures, UnmodelledLog& unmodelled)
    : tree_(tree),
      unsynced_(unsynced),
      reservations_(reservations),
      failures_(failures),
      unmodelled_(unmodelled) {}

const InodePtr& FileSystem::At(fuse_ino_t inode) const {
  return inode == FUSE_ROOT_ID ? tree_.root() : inodes_.at(inode);
}

/// An answer that gives the kernel one more reference.
fuse_entry_param FileSystem::Entry(const InodePtr& inode) {
  fuse_entry_param entry = {};
  entry.ino = inode->number();
  entry.attr = inode->Attributes();
  entry.attr_timeout = entry.entry_timeout = kForever;
  inodes_[inode->number()] = inode;
  ++inode->lookups;
  return entry;
}

void FileSystem::Lookup(fuse_req_t request, fuse_ino_t parent, const char* name) {
  fuse_entry_param entry = {};
  entry.entry_timeout = kForever;  // for a name that does not exist
  if (const InodePtr found = tree_.Lookup(At(parent), name)) entry = Entry(found);
  fuse_reply_entry(request, &entry);
}

void FileSystem::Drop(fuse_ino_t inode, uint64_t lookups) {
  const auto found = inodes_.find(inode);
  if (found == inodes_.end()) return;
  found->second->lookups -= lookups;
  if (found->second->lookups == 0) inodes_.erase(found);
}

void FileSystem::Forget(fuse_req_t request, fuse_ino_t inode, uint64_t lookups) {
  Drop(inode, lookups);
  fuse_reply_none(request);
}

void FileSystem::ForgetMany(fuse_req_t request, size_t count, fuse_forget_data* forgets) {
  for (size_t i = 0; i < count; ++i) Drop(forgets[i].ino, forgets[i].nlookup);
  fuse_reply_none(request);
}

void FileSystem::GetAttributes(fuse_req_t request, fuse_ino_t inode, fuse_file_info*) {
  const struct stat attributes = At(inode)->Attributes();
  fuse_reply_attr(request, &attributes, kForever);
}

void FileSystem::SetAttributes(fuse_req_t request, fuse_ino_t inode, struct stat* attributes,
                               int which, fuse_file_info*) {
  const InodePtr& file = At(inode);
  const std::string path = file->path();
  if (which & FUSE_SET_ATTR_MODE) {
    if (S_ISLNK(file->Attributes().st_mode)) ThrowErrno("", EOPNOTSUPP);  // chmod would follow it
    Checked(chmod(path.c_str(), attributes->st_mode), "");
    if (tree_.recorder) tree_.recorder->ChangedAttributes(*file);
  }
  if (which & (FUSE_SET_ATTR_UID | FUSE_SET_ATTR_GID)) {
    const uid_t user = which & FUSE_SET_ATTR_UID ? attributes->st_uid : static_cast<uid_t>(-1);
    const gid_t group = which & FUSE_SET_ATTR_GID ? attributes->st_gid : static_cast<gid_t>(-1);
    Checked(lchown(path.c_str(), user, group), "");
  }
  if (which & FUSE_SET_ATTR_SIZE) {
    const bool cuts = !file->staged && attributes->st_size < file->Attributes().st_size;
    if (cuts) NoteUse(request, *file, StoredData::Change::kOverwritten);
    Resize(file, attributes->st_size);
  }
  if (which & (FUSE_SET_ATTR_ATIME | FUSE_SET_ATTR_MTIME)) {
    timespec times[2] = {{0, UTIME_OMIT}, {0, UTIME_OMIT}};
    if (which & FUSE_SET_ATTR_ATIME) times[0] = attributes->st_atim;
    if (which & FUSE_SET_ATTR_MTIME) times[1] = attributes->st_mtim;
    if (which & FUSE_SET_ATTR_ATIME_NOW) times[0].tv_nsec = UTIME_NOW;
    if (which & FUSE_SET_ATTR_MTIME_NOW) times[1].tv_nsec = UTIME_NOW;
    Checked(utimensat(AT_FDCWD, path.c_str(), times, AT_SYMLINK_NOFOLLOW), "");
    if (tree_.recorder) tree_.recorder->Touched(*file);
  }
  file->Changed();
  GetAttributes(request, inode, nullptr);
}

void FileSystem::ReadLink(fuse_req_t request, fuse_ino_t inode) {
  char target[PATH_MAX + 1] = {};
  Checked(static_cast<int>(readlink(At(inode)->path().c_str(), target, PATH_MAX)), "");
  fuse_reply_readlink(request, target);
}

void FileSystem::Named(const InodePtr& folder, const char* name, const Inode& file, bool linked) {
  unsynced_.names().Made(folder, name);
  DiskRecorder* const recorder = tree_.recorder;
  if (recorder == nullptr) return;
  if (!linked) recorder->IdOfNew(file);
  const auto kind = linked ? LoggedCall::kLink : LoggedCall::kCreate;
  unsynced_.names().Log(recorder->CallOnName(kind, file, nullptr, "", folder.get(), name));
}

void FileSystem::Make(fuse_req_t request, fuse_ino_t parent, const char* name,
                      const std::function<int(const char*)>& make, const Inode* linked) {
  const InodePtr folder = At(parent);
  Admit(true, *folder, {"create", -1, name});
  Checked(make(folder->PathOf(name).c_str()), "");
  // The lookup of its new name makes a linked file forget the old one.
  if (linked != nullptr) Named(folder, name, *linked, true);
  const InodePtr file = tree_.Find(folder, name);
  if (linked == nullptr) Named(folder, name, *file, false);
  linked != nullptr ? file->Changed() : file->Remapped();
  const fuse_entry_param entry = Entry(file);
  fuse_reply_entry(request, &entry);
}

void FileSystem::MakeNode(fuse_req_t request, fuse_ino_t parent, const char* name, mode_t mode,
                          dev_t device) {
  Make(request, parent, name, [&](const char* path) {
    const int result = mknod(path, mode, device);
    if (result != 0 || !S_ISREG(mode)) return result;
    const InodePtr file = tree_.Find(At(parent), name);  // An overlay creates all files like this.
    reservations_.Remove(*file);
    if (!file->OfOverlay()) NoteUse(request, *file);
    return 0;
  });
}

void FileSystem::MakeFolder(fuse_req_t request, fuse_ino_t parent, const char* name, mode_t mode) {
  Make(request, parent, name, [&](const char* path) { return mkdir(path, mode); });
}

void FileSystem::SymbolicLink(fuse_req_t request, const char* target, fuse_ino_t parent,
                              const char* name) {
  NoteUse(request, *At(parent));
  Make(request, parent, name, [&](const char* path) { return symlink(target, path); });
}

void FileSystem::Link(fuse_req_t request, fuse_ino_t inode, fuse_ino_t parent, const char* name) {
  const std::string file = At(inode)->path();
  if (At(inode)->staged) {
    FinishCopyUp(At(inode), *At(parent), name);
    Checked(link(file.c_str(), At(parent)->PathOf(name).c_str()), "");
    const fuse_entry_param entry = Entry(tree_.Find(At(parent), name));
    fuse_reply_entry(request, &entry);
    return;
  }
  const auto make = [&](const char* path) { return link(file.c_str(), path); };
  Make(request, parent, name, make, At(inode).get());
}

void FileSystem::Remove(const InodePtr& folder, const char* name) {
  const InodePtr file = tree_.Find(folder, name);
  std::optional<LoggedCall> call;
  if (DiskRecorder* const recorder = tree_.recorder) {
    call = recorder->CallOnName(LoggedCall::kRemove, *file, folder.get(), name, nullptr, "");
  }
  unsynced_.names().Remove(folder, name);
  if (call) unsynced_.names().Log(std::move(*call));
  file->Changed();
}

void FileSystem::Unlink(fuse_req_t request, fuse_ino_t parent, const char* name) {
  Remove(At(parent), name);
  fuse_reply_err(request, 0);
}

void FileSystem::RemoveFolder(fuse_req_t request, fuse_ino_t parent, const char* name) {
  RequireEmpty(*tree_.Find(At(parent), name));
  Remove(At(parent), name);
  fuse_reply_err(request, 0);
}

void FileSystem::Rename(fuse_req_t request, fuse_ino_t parent, const char* name,
                        fuse_ino_t new_parent, const char* new_name, unsigned flags) {
  if (At(parent)->IsWork()) {
    RenameFromWork(At(parent), name, At(new_parent), new_name, flags);
    fuse_reply_err(request, 0);
    return;
  }
  const bool may_replace = (flags & ~RENAME_WHITEOUT) == 0;
  const InodePtr replaced = may_replace ? tree_.Lookup(At(new_parent), new_name) : nullptr;
  if (replaced && IsFolder(*replaced)) RequireEmpty(*replaced);
  const InodePtr file = tree_.Find(At(parent), name);
  const bool replaces = replaced ? !replaced->IsWhiteout()
                                 : may_replace && !LowerFile(*At(new_parent), new_name).empty();
  std::optional<LoggedCall> call;
  if (DiskRecorder* const recorder = tree_.recorder) {
    const bool exchanges = (flags & RENAME_EXCHANGE) != 0;
    call = recorder->CallOnName(exchanges ? LoggedCall::kExchange : LoggedCall::kRename, *file,
                                At(parent).get(), name, At(new_parent).get(), new_name);
    const InodePtr other = tree_.Lookup(At(new_parent), new_name);
    if (other) call->other = recorder->IdOf(*other);
  }
  if (replaces && unsynced_.Has(*file)) unsynced_.Of(file).WillReplace();
  unsynced_.names().Rename(At(parent), name, At(new_parent), new_name, flags, replaced != nullptr);
  if (call) unsynced_.names().Log(std::move(*call));
  file->Changed();
  if (replaced) replaced->Changed();
  if ((flags & RENAME_EXCHANGE) != 0) tree_.Find(At(parent), name)->Changed();
  fuse_reply_err(request, 0);
}

}  // namespace cleave
