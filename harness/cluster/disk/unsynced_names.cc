// See unsynced_names.h.
#include "harness/cluster/disk/unsynced_names.h"

#include <algorithm>

namespace cleave {

void UnsyncedNames::Made(const InodePtr& folder, const std::string& name) {
  if (!folder->IsWork()) entries_.push_back({nullptr, "", folder, name});
}

void UnsyncedNames::Remove(const InodePtr& folder, const std::string& name) {
  if (folder->IsWork()) return RemoveFromWork(folder, name);
  Entry entry = {folder, name, inodes_.removed(), inodes_.UnusedName()};
  entry.removed = inodes_.Find(folder, name);
  entry.joins_folders = S_ISDIR(entry.removed->Attributes().st_mode);
  entry.whiteout = entry.removed->IsWhiteout();
  inodes_.Move(folder, name, entry.to, entry.new_name, 0);
  entries_.push_back(std::move(entry));
}

void UnsyncedNames::Rename(const InodePtr& from, const std::string& old_name, const InodePtr& to,
                           const std::string& new_name, unsigned flags, bool replaces) {
  if (replaces) Remove(to, new_name);
  try {
    inodes_.Move(from, old_name, to, new_name, flags);
  } catch (const std::system_error&) {
    if (replaces) UndoNewest();
    throw;
  }
  const unsigned way_back = flags & ~RENAME_WHITEOUT;
  entries_.push_back({from, old_name, to, new_name, way_back, nullptr, replaces, from != to});
  if (flags == way_back) return;
  Made(from, old_name);
  entries_.back().replaces = entries_.back().whiteout = true;
}

void UnsyncedNames::Publish(const InodePtr& work, const std::string& name, const InodePtr& folder,
                            const std::string& new_name, unsigned flags, bool hides_folder) {
  const InodePtr old = inodes_.Lookup(folder, new_name);
  const bool exchanges = (flags & RENAME_EXCHANGE) != 0;
  if (old && !exchanges) Remove(folder, new_name);
  inodes_.Move(work, name, folder, new_name, flags);
  if (exchanges) {
    entries_.push_back({folder, new_name, work, name});
    entries_.back().joins_folders = S_ISDIR(old->Attributes().st_mode);
    entries_.back().whiteout = old->IsWhiteout();
  }
  Made(folder, new_name);
  entries_.back().replaces = old != nullptr;
  entries_.back().joins_folders = hides_folder;
  entries_.back().whiteout = inodes_.Find(folder, new_name)->IsWhiteout();
}

/// What Publish has exchanged must stay among the removed files, until its removal is settled.
void UnsyncedNames::RemoveFromWork(const InodePtr& work, const std::string& name) {
  const InodePtr file = inodes_.Find(work, name);
  const std::string kept = inodes_.UnusedName();
  inodes_.Move(work, name, inodes_.removed(), kept, 0);
  const auto entry = std::find_if(entries_.rbegin(), entries_.rend(), [&](const Entry& one) {
    return one.to == work && one.new_name == name;
  });
  if (entry == entries_.rend()) return file->Discard(kept);
  entry->to = inodes_.removed();
  entry->new_name = kept;
  entry->removed = file;
}

void UnsyncedNames::Log(LoggedCall call) {
  const size_t place = inodes_.recorder->Add(std::move(call));
  for (auto entry = entries_.rbegin(); entry != entries_.rend() && !entry->call; ++entry) {
    entry->call = place;
  }
}

void UnsyncedNames::Tell(CallEffect::Kind kind, const Entry& entry) const {
  if (entry.call) inodes_.recorder->Add(CallEffect{.kind = kind, .call = *entry.call});
}

size_t UnsyncedNames::CountUntil(Clock::time_point until) const {
  const auto old = [&](const Entry& entry) { return entry.since <= until; };
  return std::partition_point(entries_.begin(), entries_.end(), old) - entries_.begin();
}

void UnsyncedNames::Commit(Clock::time_point until) {
  for (const size_t count = CountUntil(until); committed_ < count; ++committed_) {
    Tell(CallEffect::kCommitted, entries_[committed_]);
  }
}

void UnsyncedNames::Settle(Clock::time_point until) { SettleOldest(CountUntil(until)); }

void UnsyncedNames::SettleOldest(size_t count) {
  while (count > 0 && count < entries_.size() && entries_[count].replaces) ++count;
  committed_ -= std::min(committed_, count);
  for (; count > 0; --count, entries_.pop_front()) {
    const Entry& entry = entries_.front();
    Tell(CallEffect::kSettled, entry);
    if (entry.removed) entry.removed->Discard(entry.new_name);
  }
}

/// A change that joins two folders takes all older ones with it. So the unsettled changes of each
/// folder are always its newest, and they can be undone.
void UnsyncedNames::SyncFolder(const InodePtr& folder) {
  const auto inside = [&](const Entry& entry) {
    return entry.from == folder || entry.to == folder;
  };
  const auto joins = [&](const Entry& entry) { return entry.joins_folders && inside(entry); };
  Commit();
  SettleOldest(entries_.rend() - std::find_if(entries_.rbegin(), entries_.rend(), joins));
  for (const Entry& entry : entries_) {
    if (!inside(entry)) continue;
    Tell(CallEffect::kSettled, entry);
    if (entry.removed) entry.removed->Discard(entry.new_name);
  }
  std::erase_if(entries_, inside);
  committed_ = entries_.size();
}

void UnsyncedNames::UndoNewest() {
  const Entry& entry = entries_.back();
  if (entry.from) {
    inodes_.Move(entry.to, entry.new_name, entry.from, entry.old_name, entry.flags);
  } else {  // A folder that loses its name takes along what was settled in it.
    std::filesystem::remove_all(entry.to->PathOf(entry.new_name));
  }
  entries_.pop_back();
}

uint64_t UnsyncedNames::LosePower(bool torn, Random& random, std::vector<Json>* undone) {
  if (torn) SettleOldest(random.Below(entries_.size() + 1));
  uint64_t lost = 0;
  for (const auto now = Clock::now(); !entries_.empty(); UndoNewest()) {
    const Entry& entry = entries_.back();
    if (entry.whiteout && (entry.from || entry.replaces)) continue;  // Its neighbour tells it.
    ++lost;
    if (undone == nullptr) continue;
    const std::string name = entry.to->NameOnDisk(entry.new_name);
    Json& shown = undone->emplace_back();
    shown["undone"] = entry.removed || entry.whiteout ? "remove" : entry.from ? "rename" : "create";
    shown["file"] = entry.from ? entry.from->NameOnDisk(entry.old_name) : name;
    if (entry.from && !entry.removed) shown["to"] = name;
    shown["ms-ago"] = (now - entry.since) / std::chrono::milliseconds(1);
  }
  committed_ = 0;
  return lost;
}

}  // namespace cleave
