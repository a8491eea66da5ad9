// What programs have changed on a disk and not synced: a power loss undoes it.
//
// Changes are made at once, and remembered together with what was there before. So reading is as
// fast as without this, and only what is not synced takes memory. Syncing forgets, losing power
// restores. The rules are those of ext4 with its usual options:
//   - fsync makes the contents of one file durable, and all changes of folders until then.
//   - fdatasync does the same, but leaves folders alone if the file has kept its size.
//   - A file that replaces another one by its name gets its contents written before.
//   - Without any sync, folders are durable after 5 s, and contents after 30 s.
#pragma once

#include <chrono>
#include <deque>
#include <filesystem>
#include <map>
#include <memory>
#include <string>

#include "harness/base/random.h"
#include "harness/cluster/disk/inode.h"
#include "harness/run/cluster.h"

namespace cleave {

using InodePtr = std::shared_ptr<Inode>;

/// Functions throw std::system_error, and have then changed nothing.
class Unsynced {
 public:
  using Clock = std::chrono::steady_clock;

  /// `removed` is a folder on the same file system as the disk. It is made here and keeps what
  /// programs have removed until that is durable.
  explicit Unsynced(const std::filesystem::path& removed);
  ~Unsynced();

  // To be called before a file changes.
  void WillWrite(const InodePtr& file, off_t offset, size_t size);
  void WillResize(const InodePtr& file, off_t size);

  /// To be called after something new has got its name.
  void Made(const InodePtr& folder, const std::string& name);
  void Remove(const InodePtr& folder, const std::string& name, const InodePtr& what);
  /// Like renameat2. `replaced` has the new name until then, or is null.
  void Rename(const InodePtr& from, const std::string& old_name, const InodePtr& to,
              const std::string& new_name, unsigned flags, const InodePtr& file,
              const InodePtr& replaced);

  void Sync(const InodePtr& file, bool only_data);
  void SyncAll();
  /// What the kernel has written by itself until now.
  void SyncOld(Clock::time_point now);

  /// Undoes what is not synced, or in a torn way: a random part of it.
  LostData LosePower(bool torn, Random& random);

 private:
  struct Contents {
    InodePtr file;
    off_t size;                          // that is durable
    std::map<off_t, std::string> pages;  // as they are on the disk; all others have not changed
    Clock::time_point since;
  };
  /// A name that was made, or moved from elsewhere.
  struct Entry {
    InodePtr from;  // null if it was made
    std::string old_name;
    InodePtr to;
    std::string new_name;
    unsigned flags;
    InodePtr removed;  // what is kept in `removed_` under the new name
    Clock::time_point since;
    bool replaces = false;  // takes the name that the entry before it has removed: both or neither
  };

  Contents& ContentsOf(const InodePtr& file);
  static void Keep(Contents& contents, off_t begin, off_t end);
  void Forget(const Entry& entry);
  void SyncEntries(size_t count);
  static void Undo(const Entry& entry);
  static uint64_t Restore(const Contents& contents, bool torn, Random& random);

  std::filesystem::path path_;
  InodePtr removed_;
  uint64_t removals_ = 0;
  std::map<ino_t, Contents> contents_;
  std::deque<Entry> entries_;  // in the order in which they were made
};

}  // namespace cleave
