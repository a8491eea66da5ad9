// The files and folders of a node's disk, as the file system below stores them.
//
// An inode is reached by one of its names, so it needs no descriptor. A name that a program removes
// moves into a folder of removed files. It stays there while the inode is reached by it.
#pragma once

#include <fcntl.h>
#include <sys/stat.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>

#include "harness/base/scoped_fd.h"
#include "harness/cluster/disk/stored_data.h"

namespace cleave {

class DiskRecorder;
class Inode;
class Inodes;
using InodePtr = std::shared_ptr<Inode>;

/// What a disk must know of the overlays above it. Both take a path from the root of the disk.
struct DiskLayers {
  std::function<std::string(const std::string&)> name;             // for reports
  std::function<std::filesystem::path(const std::string&)> lower;  // of the user's file, or ""
};

class Inode {
 public:
  Inode(Inodes& all, ino_t number) : all_(all), number_(number) {}
  ~Inode();
  Inode(const Inode&) = delete;
  Inode& operator=(const Inode&) = delete;

  ino_t number() const { return number_; }
  /// Leads to it below the mount, until something is renamed.
  std::string path() const { return folder_ ? folder_->PathOf(name_) : name_; }
  std::string PathOf(const std::string& name) const { return path() + "/" + name; }
  /// The path by which programs know it.
  std::string ShownPath() const;
  /// The same from the root of the disk on, of a name in this folder if there is one.
  std::string StoredName(const std::string& name = "") const;
  /// The same as reports show it.
  std::string NameOnDisk(const std::string& name = "") const;
  const Inode* folder() const { return folder_.get(); }
  const std::string& name() const { return name_; }
  DiskRecorder* recorder() const;
  /// Whether it is the work folder of an overlay, or a folder above that.
  bool IsWork() const;
  /// Whether only an overlay uses it, and no program.
  bool OfOverlay() const { return staged || IsWork() || (folder_ && folder_->IsWork()); }
  /// Whether it marks the removal of a file of the user's.
  bool IsWhiteout() const;
  /// Whether it is reached through the folder of removed files.
  bool Removed() const;

  /// A descriptor that reads, and writes if the file allows it. It is valid until another inode is
  /// asked for one.
  int Contents();
  void CloseContents();
  struct stat Attributes() const;

  /// Deletes its name in the folder of removed files, as soon as it is not reached by that name.
  void Discard(const std::string& name);
  /// Whether it has no name, and no power loss can bring one back.
  bool Gone() const { return discarded_ && removed_names == 1 && Attributes().st_nlink == 0; }

  /// ext4 has put the inode into its journal. To be called after the name is logged.
  void Changed() { changed = std::chrono::steady_clock::now(); }
  /// The same for a new size or other blocks, without which its data cannot be read.
  void Remapped() { changed = remapped = std::chrono::steady_clock::now(); }

  std::chrono::steady_clock::time_point changed, remapped;  // ext4's i_sync_tid and i_datasync_tid
  uint64_t lookups = 0;       // the kernel's references
  int opened = 0;             // by programs
  nlink_t removed_names = 0;  // in the folder of removed files
  off_t written_until = 0;    // programs have written every byte before it, so there is no hole
  uint64_t failed_syncs = 0;
  uint64_t whole_syncs = 0;  // since the last sign that programs sync ranges of it
  bool staged = false;       // a copy-up that has no name yet

 private:
  friend class Inodes;
  void ReachBy(InodePtr folder, std::string name);

  Inodes& all_;
  ino_t number_;
  InodePtr folder_;  // null: `name_` is a whole path
  std::string name_;
  bool discarded_ = false;  // the name by which it is reached
};

/// Has at most one Inode for each file, and must outlive them. Functions throw std::system_error.
class Inodes {
 public:
  /// `removed` is a folder on the same file system as `root`. It is made and removed here.
  Inodes(const std::filesystem::path& root, std::filesystem::path removed);
  ~Inodes();

  const InodePtr& root() const { return root_; }
  const InodePtr& removed() const { return removed_; }
  /// A name that the folder of removed files does not have yet.
  std::string UnusedName() { return std::to_string(names_++); }

  /// Null if the folder has no such name.
  InodePtr Lookup(const InodePtr& folder, const std::string& name);
  InodePtr Find(const InodePtr& folder, const std::string& name);
  /// Like renameat2, but the new name must be free unless the two are exchanged.
  void Move(const InodePtr& from, const std::string& old_name, const InodePtr& to,
            const std::string& new_name, unsigned flags);

  std::optional<DiskLayers> layers;
  bool used = false;  // a program other than Cleave has stored something
  StoredData data;
  DiskRecorder* recorder = nullptr;

 private:
  friend class Inode;

  std::filesystem::path root_path_, removed_path_;
  ScopedFd below_;  // the root, opened before the mount hides it
  std::unordered_map<ino_t, std::weak_ptr<Inode>> known_;
  std::unordered_map<ino_t, ScopedFd> descriptors_;  // a cache of bounded size
  InodePtr root_, removed_;
  uint64_t names_ = 0;
};

}  // namespace cleave
