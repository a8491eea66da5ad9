// What programs have changed on a disk and not synced: a power loss undoes it.
//
// Changes are made at once, and remembered together with what was there before. So reading is as
// fast as without this, and only what is not synced takes memory. Syncing forgets, losing power
// restores. The rules are those of ext4 with its usual options: see docs/reference/faults.md.
#pragma once

#include <functional>

#include "harness/cluster/disk/key_follower.h"
#include "harness/cluster/disk/unsynced_file.h"
#include "harness/cluster/disk/unsynced_names.h"
#include "harness/run/cluster.h"

namespace cleave {

/// Functions throw std::system_error.
class Unsynced {
 public:
  using Clock = std::chrono::steady_clock;

  /// `keys` is the file for the KeyFollower.
  explicit Unsynced(Inodes& inodes, std::filesystem::path keys = {})
      : names_(inodes), keys_(std::move(keys)) {}

  UnsyncedNames& names() { return names_; }
  KeyFollower& keys() { return keys_; }
  /// To be called before the file changes.
  UnsyncedFile& Of(const InodePtr& file);
  bool Has(const Inode& file) const { return files_.contains(file.number()); }
  /// The file is durable as it is.
  void Forget(const Inode& file) { files_.erase(file.number()); }

  /// Also commits the journal up to the file's last change, after which its transaction may have
  /// ended. With `only_data`, only a change of its size or its blocks counts.
  void Sync(const InodePtr& file, bool only_data, ByteRange range = {});
  /// Syncs the contents of the chosen files, and no name.
  void SyncFiles(const std::function<bool(const UnsyncedFile&)>& chosen);
  void SyncAll();
  /// What the kernel has written by itself until now.
  void SyncOld(Clock::time_point now);

  LostData LosePower(const PowerLoss& loss);

 private:
  /// Decides how far ext4's journal has got. `resized` has the files that keep a new size.
  void EndJournal(bool torn, const std::set<ino_t>& resized, Random& random);

  UnsyncedNames names_;
  KeyFollower keys_;
  std::map<ino_t, UnsyncedFile> files_;
};

}  // namespace cleave
