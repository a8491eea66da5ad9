// See unsynced_names.h.
#include "harness/cluster/disk/unsynced_names.h"

#include <algorithm>

namespace cleave {

void UnsyncedNames::Made(const InodePtr& folder, const std::string& name) {
  entries_.push_back({nullptr, "", folder, name});
}

void UnsyncedNames::Remove(const InodePtr& folder, const std::string& name) {
  Entry entry = {folder, name, inodes_.removed(), inodes_.UnusedName()};
  entry.removed = inodes_.Find(folder, name);
  entry.joins_folders = S_ISDIR(entry.removed->Attributes().st_mode);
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
  entries_.push_back({from, old_name, to, new_name, flags, nullptr, replaces, from != to});
}

size_t UnsyncedNames::CountUntil(Clock::time_point until) const {
  const auto old = [&](const Entry& entry) { return entry.since <= until; };
  return std::partition_point(entries_.begin(), entries_.end(), old) - entries_.begin();
}

void UnsyncedNames::Commit(Clock::time_point until) {
  committed_ = std::max(committed_, CountUntil(until));
}

void UnsyncedNames::Settle(Clock::time_point until) { SettleOldest(CountUntil(until)); }

void UnsyncedNames::SettleOldest(size_t count) {
  if (count > 0 && count < entries_.size() && entries_[count].replaces) ++count;
  committed_ -= std::min(committed_, count);
  for (; count > 0; --count, entries_.pop_front()) {
    const Entry& entry = entries_.front();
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
  SettleOldest(entries_.rend() - std::find_if(entries_.rbegin(), entries_.rend(), joins));
  for (const Entry& entry : entries_) {
    if (entry.removed && inside(entry)) entry.removed->Discard(entry.new_name);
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
  const uint64_t lost = entries_.size();
  for (const auto now = Clock::now(); !entries_.empty(); UndoNewest()) {
    if (undone == nullptr) continue;
    const Entry& entry = entries_.back();
    const std::string name = entry.to->NameOnDisk(entry.new_name);
    Json& shown = undone->emplace_back();
    shown["undone"] = entry.removed ? "remove" : entry.from ? "rename" : "create";
    shown["file"] = entry.from ? entry.from->NameOnDisk(entry.old_name) : name;
    if (entry.from && !entry.removed) shown["to"] = name;
    shown["ms-ago"] = (now - entry.since) / std::chrono::milliseconds(1);
  }
  committed_ = 0;
  return lost;
}

}  // namespace cleave
