// The file system of a node's disk: passes everything on to a folder, remembers what is not synced,
// and fails in the ways that a DiskTrouble asks for.
#pragma once

#define FUSE_USE_VERSION 34
#include <fuse_lowlevel.h>

#include <filesystem>
#include <functional>
#include <memory>
#include <unordered_map>
#include <vector>

#include "harness/cluster/calls/unmodelled.h"
#include "harness/cluster/disk/disk_failures.h"
#include "harness/cluster/disk/disk_recorder.h"
#include "harness/cluster/disk/reservations.h"
#include "harness/cluster/disk/unsynced.h"

namespace cleave {

/// Answers the kernel's requests. Runs on one thread.
class FileSystem {
 public:
  FileSystem(Inodes& tree, Unsynced& unsynced, Reservations& reservations, DiskFailures& failures,
             UnmodelledLog& unmodelled);
  void set_session(fuse_session* session) { session_ = session; }
  /// For fuse_session_new, with the FileSystem as user data.
  static const fuse_lowlevel_ops& Operations();

 private:
  struct Listing;  // an opened folder

  void Lookup(fuse_req_t request, fuse_ino_t parent, const char* name);
  void Forget(fuse_req_t request, fuse_ino_t inode, uint64_t lookups);
  void ForgetMany(fuse_req_t request, size_t count, fuse_forget_data* forgets);
  void GetAttributes(fuse_req_t request, fuse_ino_t inode, fuse_file_info* file);
  void SetAttributes(fuse_req_t request, fuse_ino_t inode, struct stat* attributes, int which,
                     fuse_file_info* file);
  void ReadLink(fuse_req_t request, fuse_ino_t inode);
  void MakeNode(fuse_req_t request, fuse_ino_t parent, const char* name, mode_t mode, dev_t device);
  void MakeFolder(fuse_req_t request, fuse_ino_t parent, const char* name, mode_t mode);
  void SymbolicLink(fuse_req_t request, const char* target, fuse_ino_t parent, const char* name);
  void Link(fuse_req_t request, fuse_ino_t inode, fuse_ino_t parent, const char* name);
  void Unlink(fuse_req_t request, fuse_ino_t parent, const char* name);
  void RemoveFolder(fuse_req_t request, fuse_ino_t parent, const char* name);
  void Rename(fuse_req_t request, fuse_ino_t parent, const char* name, fuse_ino_t new_parent,
              const char* new_name, unsigned flags);

  void Create(fuse_req_t request, fuse_ino_t parent, const char* name, mode_t mode,
              fuse_file_info* file);
  void Open(fuse_req_t request, fuse_ino_t inode, fuse_file_info* file);
  void Release(fuse_req_t request, fuse_ino_t inode, fuse_file_info* file);
  void Read(fuse_req_t request, fuse_ino_t inode, size_t size, off_t offset, fuse_file_info* file);
  void Write(fuse_req_t request, fuse_ino_t inode, const char* data, size_t size, off_t offset,
             fuse_file_info* file);
  void Allocate(fuse_req_t request, fuse_ino_t inode, int mode, off_t offset, off_t size,
                fuse_file_info* file);
  void Sync(fuse_req_t request, fuse_ino_t inode, int only_data, fuse_file_info* file);
  void SyncFolder(fuse_req_t request, fuse_ino_t inode, int only_data, fuse_file_info* file);
  void Control(fuse_req_t request, fuse_ino_t inode, int command, void* argument, fuse_file_info*,
               unsigned, const void*, size_t, size_t);
  void OpenFolder(fuse_req_t request, fuse_ino_t inode, fuse_file_info* file);
  void ReadFolder(fuse_req_t request, fuse_ino_t inode, size_t size, off_t offset,
                  fuse_file_info* file);
  void ReleaseFolder(fuse_req_t request, fuse_ino_t inode, fuse_file_info* file);
  void Space(fuse_req_t request, fuse_ino_t inode);

  void GetExtended(fuse_req_t request, fuse_ino_t inode, const char* name, size_t size);
  void ListExtended(fuse_req_t request, fuse_ino_t inode, size_t size);
  void SetExtended(fuse_req_t request, fuse_ino_t inode, const char* name, const char* value,
                   size_t size, int flags);
  void RemoveExtended(fuse_req_t request, fuse_ino_t inode, const char* name);

  const InodePtr& At(fuse_ino_t inode) const;
  void Opened(Inode& inode, fuse_file_info* file);
  void Resize(const InodePtr& file, off_t size);
  std::vector<ByteRange> RangesOfSync(pid_t caller, Inode& file);
  fuse_entry_param Entry(const InodePtr& inode);
  void Drop(fuse_ino_t inode, uint64_t lookups);
  /// Makes something new in the folder by `make`, and answers with it.
  void Make(fuse_req_t request, fuse_ino_t parent, const char* name,
            const std::function<int(const char* path)>& make, const Inode* linked = nullptr);
  /// The file has got this name. It is new, unless it was `linked`.
  void Named(const InodePtr& folder, const char* name, const Inode& file, bool linked);
  void Remove(const InodePtr& folder, const char* name);
  /// Throws the error with which the disk refuses this call, if there is one.
  void Admit(bool takes_space, const Inode& file, const DiskCall& call);
  /// The part of a program's write that the disk takes.
  DiskRecorder::Room RoomOfWrite(Inode& file, ByteRange range);
  /// Counts a sync, and returns what a fault has chosen for it.
  DiskRecorder::SyncFate FateOfSync(pid_t caller, const Inode& file);
  /// Marks the pages of the ranges clean. Each open file hears of it at its next sync.
  void FailSync(const InodePtr& file, const std::vector<ByteRange>& ranges);
  void NoteUse(fuse_req_t request, const Inode& file,
               StoredData::Change change = StoredData::Change::kMade);
  void NoteReliance(fuse_req_t request, const Inode& file);

  // See overlay_requests.cc.
  /// The user's file that an overlay shows under this name unless the disk has one; or "".
  std::filesystem::path LowerFile(const Inode& folder, const char* name) const;
  void FinishCopyUp(const InodePtr& copy, const Inode& folder, const char* name);
  void RenameFromWork(const InodePtr& work, const char* name, const InodePtr& folder,
                      const char* new_name, unsigned flags);

  Inodes& tree_;
  Unsynced& unsynced_;
  Reservations& reservations_;
  DiskFailures& failures_;
  UnmodelledLog& unmodelled_;
  fuse_session* session_ = nullptr;
  std::unordered_map<ino_t, InodePtr> inodes_;                // that the kernel knows
  std::unordered_map<uint64_t, uint64_t> reported_failures_;  // of syncs, by open file
  // Owned here, because an unmount drops the releases that the kernel has not sent yet.
  std::unordered_map<uint64_t, std::shared_ptr<Listing>> listings_;
  std::set<pid_t> synced_writers_;  // threads whose write with O_DSYNC still has its sync to come
  pid_t failing_caller_ = 0;        // see kFailSyncRequest
  uint64_t handles_ = 0;
  bool mapped_writes_ = false;  // see kSyncDiskRequest
};

}  // namespace cleave
