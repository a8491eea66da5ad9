// How a file on the disk differs from what programs read.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <vector>

#include "harness/base/json.h"
#include "harness/base/random.h"
#include "harness/cluster/disk/disk_recorder.h"

namespace cleave {

/// Begins with a file that is durable as it is.
class UnsyncedFile {
 public:
  explicit UnsyncedFile(InodePtr file);

  /// To be called before these bytes are written or cut off.
  void WillChange(ByteRange range);
  /// WillChange for a write, which needs a new block where the page is a hole or only preallocated.
  void WillWrite(ByteRange range);
  /// The file is new, or has gained or lost blocks. It cannot be read without ext4's journal then.
  void Remapped() { remapped_ = true; }
  /// To be called after ftruncate or fallocate has set the size, with the earlier size.
  void Resized(off_t before);

  /// Writes the dirty pages of the range. Returns whether that takes a commit of the journal:
  /// the size or the blocks have changed (ext4's i_datasync_tid).
  bool Sync(ByteRange range = {});
  /// The file has replaced another one by a rename, and ext4 writes it then (auto_da_alloc).
  void SaveReplacement();
  /// Takes that back, for a strict power loss.
  void UnsaveReplacement();
  /// Marks the dirty pages of the range clean without writing them, as Linux does.
  void FailSync(ByteRange range);
  /// If the last sync has failed, its pages leave the cache: programs then read what the disk has.
  /// Returns whether they did.
  bool EvictFailed();
  /// Returns how many bytes were lost. `shown` gets where they were, and when they were written.
  uint64_t LosePower(bool torn, Random& random, Json* shown = nullptr);

  bool Durable() const {
    return !remapped_ && !strict_ && dirty_.empty() && failed_.empty() && size_ == SizeNow();
  }
  bool Gone() const { return file_->Gone(); }
  const Inode& file() const { return *file_; }
  const InodePtr& shared_file() const { return file_; }
  std::chrono::steady_clock::time_point since() const { return since_; }
  /// After LosePower: the time of its last change, if it has kept a size that was not durable.
  std::optional<std::chrono::steady_clock::time_point> KeptNewSize() const {
    return kept_new_size_ ? std::optional(last_change_) : std::nullopt;
  }

 private:
  /// By offset: what the disk has there, without the zeros at its end.
  using Pages = std::map<off_t, std::string>;

  /// What the disk would have if no rename had saved the file.
  struct Strict {
    off_t size, lowest_size;
    Pages dirty = {};
    std::vector<ByteRange> leaps = {};
  };

  bool Save(ByteRange pages, CallEffect::Kind effect);
  void Tell(CallEffect effect) const;
  off_t TornSize(off_t from, Random& random) const;
  off_t SizeNow() const { return file_->Attributes().st_size; }
  uint64_t Restore(const Pages::value_type& page, ByteRange part);
  uint64_t RestoreFailed(off_t size);

  InodePtr file_;
  off_t size_;      // that is durable
  off_t set_size_;  // that any sync makes durable, because it needs no data to be written
  off_t lowest_size_;  // since the last sync; below `size_` if the file was cut
  std::optional<Strict> strict_;
  std::vector<ByteRange> leaps_;  // where the file has grown without a write, since the last sync
  Pages dirty_;
  Pages failed_;  // no sync writes them, until they are changed again
  bool remapped_ = false;
  bool last_sync_failed_ = false;
  bool kept_new_size_ = false;
  std::chrono::steady_clock::time_point since_ = std::chrono::steady_clock::now();
  std::chrono::steady_clock::time_point first_change_ = since_, last_change_ = since_;
  std::vector<ByteRange> restored_;  // by the power loss
};

}  // namespace cleave
