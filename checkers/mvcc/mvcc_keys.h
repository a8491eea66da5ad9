// The keys during a replay, and how sure their state is. A key is in doubt if there is a gap since
// it was last seen, in which something may have changed it that no answer shows.
#pragma once

#include <optional>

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

  /// Every key that a request or an answer names exists here.
  Key& operator[](std::string_view key) { return keys_[key]; }
  /// The keys of a range that exist, in order.
  std::vector<std::string_view> Live(const MvccRange& range) const;
  const std::set<std::string_view>& Attached(int64_t lease) { return attached_[lease]; }
  void Set(const MvccChange& change);
  /// An answer has listed the whole range at this revision.
  void Settle(const MvccRange& range, int64_t revision);

  /// Whether all changes of a revision are known: its writer answered, or a watch passed it.
  bool Closed(int64_t revision) const { return LastOutside(closed_, revision) != revision; }
  bool InDoubt(const Key& key, int64_t revision) const;
  bool AnyInDoubt(int64_t revision) const;
  /// Whether a gap can have deleted the key unseen. With `trust_watches` off, also one that a watch
  /// has passed.
  bool MayBeDeleted(const Key& key, int64_t revision, bool trust_watches) const;
  /// A watch that passed the last gap up to this revision.
  const MvccWatch* WatchOfGap(int64_t revision) const;
  /// Whether all conditions hold at the present revision; nothing if that is in doubt.
  std::optional<bool> Holds(const std::vector<MvccCondition>& conditions, int64_t revision);

 private:
  using Spans = std::map<int64_t, int64_t>;  // first → last revision; they do not touch

  static Spans Joined(std::vector<std::pair<int64_t, int64_t>> spans);
  /// The last revision up to this one that is in no span.
  static int64_t LastOutside(const Spans& spans, int64_t revision);
  void TakeUnanswered();
  bool HasAllKeys(const MvccRange& range) const;
  Position Seen(int64_t revision) const { return log_.findings().op(log_.Witness(revision)).ret; }

  const MvccLog& log_;
  const MvccLeases& leases_;
  std::vector<MvccCoverage> watched_;  // only watches of all keys
  Spans answered_, closed_;
  std::map<std::string_view, Key> keys_;
  std::set<std::string_view> live_;
  std::map<int64_t, std::set<std::string_view>> attached_;
  int64_t settled_ = 1;          // all keys were known at this revision; a new store is empty at 1
  bool hidden_changes_ = false;  // whether anything can change a key without an answer
};

}  // namespace cleave
