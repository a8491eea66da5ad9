// The names that programs have made, moved and removed, and that a power loss can still undo.
//
// A change is *committed* when ext4's journal would have it: that needs a sync of any file that
// has changed since. It is *settled* when even a strict power loss keeps it: that needs a sync of
// its own folder, or of the folder of a later change that builds on it.
#pragma once

#include <chrono>
#include <deque>
#include <map>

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
  void Publish(const InodePtr& work, const std::string& name, const InodePtr& folder,
               const std::string& new_name, unsigned flags);

  /// Gives the disk's recorder the call that has made the last change.
  void Log(LoggedCall call);

  // These take the changes that were made until then.
  void Commit(Clock::time_point until = Clock::time_point::max());
  void Settle(Clock::time_point until = Clock::time_point::max());
  /// Until when the journal has all changes, also those of files.
  Clock::time_point committed() const { return committed_; }
  void SyncFolder(const InodePtr& folder);
  /// The times of the changes that are not committed.
  std::vector<Clock::time_point> Uncommitted() const;
  /// Settles some changes by chance: the older ones, or any.
  void SettleSome(Random& random);

  /// Undoes what is not settled. Returns how many changes.
  /// `undone` gets them, the newest first.
  uint64_t LosePower(std::vector<Json>* undone = nullptr);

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
    bool whiteout = false;       // that is what was made or removed
    Clock::time_point since = Clock::now();
    std::optional<size_t> call = {};  // in the recorder's log
    uint64_t number = 0;
    std::vector<uint64_t> needs = {};  // the numbers of the entries that it builds on
  };
  using Name = std::pair<ino_t, std::string>;  // the folder first

  /// `emptied` is a file or a folder that the entry removes.
  Entry& Add(Entry entry, const Inode* emptied = nullptr);
  std::vector<Name> NamesOf(const Entry& entry) const;
  void Retire(const Entry& entry);
  size_t CountUntil(Clock::time_point until) const;
  void SettleOldest(size_t count);
  /// Also settles what they build on. So the others can still be undone.
  void SettleChosen(const std::function<bool(const Entry&)>& chosen);
  void RemoveFromWork(const InodePtr& work, const std::string& name);
  void UndoNewest();

  Inodes& inodes_;
  std::deque<Entry> entries_;  // not settled, in the order in which they were made
  std::map<Name, uint64_t> last_;  // the newest of them that has changed each name
  uint64_t numbers_ = 0;
  Clock::time_point committed_;
};

}  // namespace cleave
