// The keys during a replay, and how sure their state is. A key is in doubt if there is a gap since
// it was last seen, in which something may have changed it that no answer shows.
#pragma once

#include <optional>
#include <set>

#include "checkers/mvcc/mvcc_leases.h"
#include "checkers/mvcc/mvcc_watches.h"

namespace cleave {

class MvccKeys {
 public:
  struct Key {
    MvccChange last = {};     // an absent key has a deletion, perhaps one of revision 0
    int64_t known_until = 0;  // it was as `last` left it up to this revision
    Position first_write = kNever, first_delete = kNever;  // calls that have no answer
  };

  MvccKeys(const MvccLog& log, const MvccLeases& leases, const std::vector<MvccCoverage>& watched);

  Key& operator[](MvccKey key) { return keys_[key]; }
  /// The number of keys of a range that exist. O(log keys).
  int64_t Count(const MvccRange& range) const;
  /// Those keys, in order. O(log keys) for each.
  std::vector<MvccKey> Live(const MvccRange& range) const;
  const std::set<MvccKey>& Attached(MvccLease lease) const;
  /// The leases that have keys.
  const std::set<MvccLease>& held() const { return held_; }
  void Set(const MvccChange& change);
  /// An answer has listed the whole range at this revision.
  void Settle(const MvccRange& range, int64_t revision);

  /// Removes all keys. From now on the caller fills every gap, so nothing is in doubt, and changes
  /// can be taken back.
  void BeginExactly();
  size_t changes() const { return replaced_.size(); }
  /// Takes changes back until so many are left.
  void Undo(size_t changes);

  /// Whether anything can change a key without an answer.
  bool hidden_changes() const { return hidden_changes_; }
  /// Whether all changes of a revision are known: its writer answered, or a watch passed it.
  bool Closed(int64_t revision) const { return closed_.Has(revision); }
  bool InDoubt(MvccKey key, int64_t revision) const;
  bool AnyInDoubt(int64_t revision) const;
  /// Whether a gap can have put the key unseen.
  bool MayBePut(MvccKey key, int64_t revision) const;
  /// Whether a gap can have deleted the key unseen. With `trust_watches` off, also one that a watch
  /// has passed.
  bool MayBeDeleted(MvccKey key, int64_t revision, bool trust_watches) const;
  /// A watch of all keys that passed the last gap up to this revision, or nullptr.
  const MvccWatch* WatchOfGap(int64_t revision) const;
  /// Whether all conditions hold at the present revision; nothing if that is in doubt.
  std::optional<bool> Holds(std::span<const MvccCondition> conditions, int64_t revision) const;

 private:
  void TakeRequests();
  void Replace(const MvccChange& change);
  bool HasAllKeys(const MvccRange& range) const {
    return named_.key >= named_.end || (range.key <= named_.key && range.end >= named_.end);
  }
  int64_t LiveBefore(MvccKey end) const;
  int64_t KnownUntil(MvccKey key) const { return std::max(keys_[key].known_until, settled_); }
  /// The last gap up to this revision in which anything may have happened; 0 if there is none.
  int64_t LastForeign(int64_t revision) const;

  const MvccLog& log_;
  const MvccLeases& leases_;
  std::vector<MvccCoverage> watched_;  // only watches of all keys
  MvccSpans answered_, closed_;
  MvccRange named_ = {kNone, 0};  // has all keys that something changes or asks for
  BigVector<Key> keys_;
  std::vector<int32_t> live_;  // counts the keys that exist (Fenwick 1994)
  std::vector<std::set<MvccKey>> attached_;
  std::set<MvccLease> held_;
  BigVector<MvccChange> replaced_;
  int64_t settled_ = 1;  // all keys were known at this revision; a new store is empty at 1
  bool hidden_changes_ = false, exact_ = false;
};

}  // namespace cleave
