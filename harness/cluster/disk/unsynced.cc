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
  if (const auto found = files_.find(file->number()); found != files_.end()) {
    keys_.Synced(*file, range);
    found->second.Sync(range);
    if (found->second.Durable()) files_.erase(found);
  }
  names_.Commit(only_data ? file->remapped : file->changed);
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

/// The journal is ordered, so a change survives only with all that were made before it.
void Unsynced::EndJournal(bool torn, const std::set<ino_t>& resized, Random& random) {
  Clock::time_point end = names_.committed();
  std::vector<Clock::time_point> ends = names_.Uncommitted();
  ends.push_back(end);
  for (const auto& [number, file] : files_) {
    std::ranges::copy(file.JournalTimes(), std::back_inserter(ends));
    if (resized.contains(number)) end = std::max(end, file.last_change());
  }
  std::ranges::sort(ends);
  if (torn) end = std::max(end, ends[random.Below(ends.size())]);
  names_.Settle(end);
  for (auto& [number, file] : files_) file.KeepJournal(end);
}

LostData Unsynced::LosePower(const PowerLoss& loss) {
  Random random(loss.seed);
  std::set<ino_t> resized;
  for (const auto& [number, file] : files_) {
    if (loss.torn && !file.Gone() && file.HasNewSize() && random.Chance(0.75)) {
      resized.insert(number);
    }
  }
  if (!loss.strict) EndJournal(loss.torn, resized, random);
  if (loss.strict && loss.torn) names_.SettleSome(random);
  LostData lost;
  std::vector<Json> files, names;
  std::map<size_t, std::shared_ptr<const Inode>> removed;  // by their place in `files`
  for (auto& [number, file] : files_) {
    Json shown;
    const uint64_t bytes =
        file.Gone() ? 0 : file.LosePower(loss, resized.contains(number), random, &shown);
    lost.bytes += bytes;
    lost.files += bytes > 0;
    if (bytes == 0) continue;
    shown["file"] = file.file().NameOnDisk();
    if (file.file().Removed()) removed[files.size()] = file.shared_file();
    files.push_back(std::move(shown));
  }
  keys_.LostPower();
  files_.clear();
  lost.names = names_.LosePower(&names);
  for (const auto& [place, file] : removed) files[place]["file"] = file->NameOnDisk();
  std::ranges::stable_sort(
      files, {}, [](const Json& file) { return file.at("written-ms-ago").back().get<int64_t>(); });
  constexpr size_t kMostShown = 50;  // They go into the history.
  for (auto* list : {&files, &names}) list->resize(std::min(list->size(), kMostShown));
  lost.destroyed = {{"files", files}, {"names", names}};
  return lost;
}

}  // namespace cleave
