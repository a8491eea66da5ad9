// See unsynced.h.
#include "harness/cluster/disk/unsynced.h"

namespace cleave {

// The defaults of ext4's option `commit`, and of vm.dirty_expire_centisecs.
static constexpr std::chrono::seconds kJournalCommit(5), kWriteback(30);

UnsyncedFile& Unsynced::Of(const InodePtr& file) {
  return files_.try_emplace(file->number(), file).first->second;
}

void Unsynced::Sync(const InodePtr& file, bool only_data, ByteRange range) {
  if (!only_data) names_.Commit();
  const auto found = files_.find(file->number());
  if (found == files_.end()) return;
  if (found->second.Sync(range)) names_.Commit();
  if (found->second.Durable()) files_.erase(found);
}

void Unsynced::SyncFiles(const std::function<bool(const UnsyncedFile&)>& chosen) {
  for (auto item = files_.begin(); item != files_.end();) {
    UnsyncedFile& file = item->second;
    const bool synced = chosen(file);
    if (synced) file.Sync();
    item = synced && (file.Durable() || file.Gone()) ? files_.erase(item) : std::next(item);
  }
}

void Unsynced::SyncAll() {
  names_.Settle();
  SyncFiles([](const UnsyncedFile&) { return true; });
}

void Unsynced::SyncOld(Clock::time_point now) {
  names_.Commit(now - kJournalCommit);
  names_.Settle(now - kWriteback);
  SyncFiles([&](const UnsyncedFile& file) {
    return file.since() + kWriteback < now || (file.file().lookups == 0 && file.Gone());
  });
}

LostData Unsynced::LosePower(const PowerLoss& loss) {
  Random random(loss.seed);
  if (!loss.strict) names_.SettleCommitted();
  LostData lost;
  for (auto& [number, file] : files_) {
    const uint64_t bytes = file.Gone() ? 0 : file.LosePower(loss.torn, random);
    lost.bytes += bytes;
    lost.files += bytes > 0;
  }
  files_.clear();
  lost.names = names_.LosePower(loss.torn, random);
  return lost;
}

}  // namespace cleave
