// See unsynced.h.
#include "harness/cluster/disk/unsynced.h"

#include <algorithm>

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
  keys_.Synced(*file, range);
  if (found->second.Sync(range)) names_.Commit();
  if (found->second.Durable()) files_.erase(found);
}

void Unsynced::SyncFiles(const std::function<bool(const UnsyncedFile&)>& chosen) {
  for (auto item = files_.begin(); item != files_.end();) {
    UnsyncedFile& file = item->second;
    const bool synced = chosen(file);
    if (synced && !file.Gone()) keys_.Synced(file.file());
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
  std::vector<Json> files, names;
  std::map<size_t, std::shared_ptr<const Inode>> removed;  // by their place in `files`
  for (auto& [number, file] : files_) {
    Json shown;
    if (loss.strict) file.UnsaveReplacement();
    const uint64_t bytes = file.Gone() ? 0 : file.LosePower(loss.torn, random, &shown);
    // The journal of ext4 is ordered, so a new size survives only with all names made before it.
    if (!loss.strict && !file.Gone() && file.KeptNewSize()) names_.Settle(*file.KeptNewSize());
    lost.bytes += bytes;
    lost.files += bytes > 0;
    if (bytes == 0) continue;
    shown["file"] = file.file().NameOnDisk();
    if (file.file().Removed()) removed[files.size()] = file.shared_file();
    files.push_back(std::move(shown));
  }
  keys_.LostPower();
  files_.clear();
  lost.names = names_.LosePower(loss.torn, random, &names);
  for (const auto& [place, file] : removed) files[place]["file"] = file->NameOnDisk();
  std::ranges::stable_sort(
      files, {}, [](const Json& file) { return file.at("written-ms-ago").back().get<int64_t>(); });
  constexpr size_t kMostShown = 50;  // They go into the history.
  for (auto* list : {&files, &names}) list->resize(std::min(list->size(), kMostShown));
  lost.destroyed = {{"files", files}, {"names", names}};
  return lost;
}

}  // namespace cleave
