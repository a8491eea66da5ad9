// How a file on the disk differs from what programs read.
#pragma once

#include <chrono>
#include <map>
#include <set>
#include <vector>

#include "harness/base/json.h"
#include "harness/base/random.h"
#include "harness/cluster/disk/disk_recorder.h"
#include "harness/run/cluster.h"

namespace cleave {

/// Begins with a file that is durable as it is.
class UnsyncedFile {
 public:
  using Clock = std::chrono::steady_clock;

  explicit UnsyncedFile(InodePtr file);

  /// To be called before these bytes are written or cut off.
  void WillChange(ByteRange range);
  /// WillChange for a write, which needs a new block where the page is a hole or only preallocated.
  void WillWrite(ByteRange range);
  /// To be called after ftruncate or fallocate has set the size, with the earlier size.
  void Resized(off_t before);
  /// To be called after fallocate has zeroed the range.
  void Punched(ByteRange range);
  /// The file is about to replace another one by a rename. ext4 then puts its size into the journal
  /// and begins to write it (auto_da_alloc), but no commit waits for the data.
  void WillReplace();

  /// Writes the dirty pages of the range.
  void Sync(ByteRange range = {});
  /// Marks the dirty pages of the range clean without writing them, as Linux does.
  void FailSync(ByteRange range);
  /// If the last sync has failed, its pages leave the cache: programs then read what the disk has.
  /// Returns whether they did.
  bool EvictFailed();

  /// The times of the changes that ext4 keeps in one order with the names.
  std::vector<Clock::time_point> JournalTimes() const;
  /// Before a power loss on ext4: the journal has them until then.
  void KeepJournal(Clock::time_point until);
  /// Whether a power loss could keep a size that is not durable.
  bool HasNewSize() const { return !journal_.empty() || size_ != end_; }
  /// Returns how many bytes were lost. `shown` gets where they were, and when they were written.
  uint64_t LosePower(const PowerLoss& loss, bool keeps_size, Random& random, Json* shown);

  bool Durable() const { return dirty_.empty() && failed_.empty() && !HasNewSize(); }
  bool Gone() const { return file_->Gone(); }
  const Inode& file() const { return *file_; }
  const InodePtr& shared_file() const { return file_; }
  Clock::time_point since() const { return since_; }
  Clock::time_point last_change() const { return last_change_; }

 private:
  /// By offset: what the disk has there, without the zeros at its end.
  using Pages = std::map<off_t, std::string>;

  struct JournalEntry {
    enum Kind : uint8_t { kResize, kHole, kReplacement };
    Kind kind;
    ByteRange range;  // of a hole; otherwise the earlier size and the new one
    Clock::time_point at = Clock::now();
  };

  void Tell(CallEffect effect) const;
  /// The disk has zeros there from now on.
  void ZeroOldBytes(ByteRange range);
  off_t LowestSize() const;
  off_t TornSize(off_t from, bool strict, Random& random) const;
  off_t SizeNow() const { return file_->Attributes().st_size; }
  uint64_t Restore(const Pages::value_type& page, ByteRange part);
  uint64_t RestoreFailed(off_t size);

  InodePtr file_;
  off_t size_;      // that is durable
  off_t set_size_;  // that any sync makes durable, because it needs no data to be written
  off_t end_;       // that programs see
  off_t written_size_;                 // from here on, the disk has no data of the file
  std::vector<JournalEntry> journal_;  // since the last sync
  std::vector<off_t> append_ends_;     // the same; they ascend
  Pages dirty_;
  Pages failed_;              // no sync writes them, until they are changed again
  std::set<off_t> unplaced_;  // dirty pages that get their blocks only when they are written
  bool last_sync_failed_ = false;
  Clock::time_point since_ = Clock::now(), first_change_ = since_, last_change_ = since_;
  std::vector<ByteRange> restored_;  // by the power loss
};

}  // namespace cleave
