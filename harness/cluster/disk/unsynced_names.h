// The names that programs have made, moved and removed, and that a power loss can still undo.
//
// A change is *committed* when ext4's journal would have it: that needs a sync of any file. It is
// *settled* when even a strict power loss keeps it: that needs a sync of its own folder.
#pragma once

#include <chrono>
#include <deque>

#include "harness/base/json.h"
#include "harness/base/random.h"
#include "harness/cluster/disk/disk_recorder.h"

namespace cleave {

/// Functions throw std::system_error, and have then changed nothing.
class UnsyncedNames {
 public:
  using Clock = std::chrono::steady_clock;

  explicit UnsyncedNames(Inodes& inodes) : inodes_(inodes) {}

  /// To be called after something new has got its name.
  void Made(const InodePtr& folder, const std::string& name);
  void Remove(const InodePtr& folder, const std::string& name);
  /// Like renameat2. `replaces`: something else loses the new name.
  void Rename(const InodePtr& from, const std::string& old_name, const InodePtr& to,
              const std::string& new_name, unsigned flags, bool replaces);
  /// Like renameat2 from an overlay's work folder, but a power loss takes it for a creation.
  /// `hides_folder`: it is the whiteout of a folder.
  void Publish(const InodePtr& work, const std::string& name, const InodePtr& folder,
               const std::string& new_name, unsigned flags, bool hides_folder);

  /// Gives the disk's recorder the call that has made the last change.
  void Log(LoggedCall call);

  // These take the changes that were made until then.
  void Commit(Clock::time_point until = Clock::time_point::max());
  void Settle(Clock::time_point until = Clock::time_point::max());
  void SettleCommitted() { SettleOldest(committed_); }
  void SyncFolder(const InodePtr& folder);

  /// Undoes what is not settled, or in a torn way: the newer part of it. Returns how many changes.
  /// `undone` gets them, the newest first.
  uint64_t LosePower(bool torn, Random& random, std::vector<Json>* undone = nullptr);

 private:
  /// A name that was made, or moved from elsewhere.
  struct Entry {
    InodePtr from;  // null if it was made
    std::string old_name;
    InodePtr to;
    std::string new_name;
    unsigned flags = 0;
    InodePtr removed = nullptr;  // what is kept among the removed files under the new name
    bool replaces = false;  // takes the name that the entry before it has removed: both or neither
    bool joins_folders = false;  // it depends on the changes of another folder
    bool whiteout = false;       // that is what was made or removed
    Clock::time_point since = Clock::now();
    std::optional<size_t> call = {};  // in the recorder's log
  };

  void Tell(CallEffect::Kind kind, const Entry& entry) const;
  size_t CountUntil(Clock::time_point until) const;
  void SettleOldest(size_t count);
  void RemoveFromWork(const InodePtr& work, const std::string& name);
  void UndoNewest();

  Inodes& inodes_;
  std::deque<Entry> entries_;  // not settled, in the order in which they were made
  size_t committed_ = 0;       // of the oldest entries
};

}  // namespace cleave
