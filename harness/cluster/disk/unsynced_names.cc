// See unsynced_names.h.
#include "harness/cluster/disk/unsynced_names.h"

#include <algorithm>
#include <ranges>

namespace cleave {

std::vector<UnsyncedNames::Name> UnsyncedNames::NamesOf(const Entry& entry) const {
  std::vector<Name> names;
  if (entry.from) names.emplace_back(entry.from->number(), entry.old_name);
  if (entry.to != inodes_.removed() && !entry.to->IsWork()) {
    names.emplace_back(entry.to->number(), entry.new_name);
  }
  return names;
}

/// An entry builds on the last change of each of its names. A move into another folder also needs
/// the way to that folder, and the removal of a folder needs all changes in it.
UnsyncedNames::Entry& UnsyncedNames::Add(Entry entry, const Inode* emptied) {
  entry.number = ++numbers_;
  for (const Name& name : NamesOf(entry)) {
    entry.needs.push_back(std::exchange(last_[name], entry.number));
  }
  const bool moves = entry.from && entry.from != entry.to && entry.to != inodes_.removed();
  for (const Inode* above : {entry.to.get(), entry.flags != 0 ? entry.from.get() : nullptr}) {
    for (; moves && above != nullptr && above->folder() != nullptr; above = above->folder()) {
      const auto last = last_.find({above->folder()->number(), above->name()});
      if (last != last_.end()) entry.needs.push_back(last->second);
    }
  }
  if (emptied != nullptr) {
    const auto end = last_.lower_bound({emptied->number() + 1, ""});
    for (auto last = last_.lower_bound({emptied->number(), ""}); last != end; ++last) {
      entry.needs.push_back(last->second);
    }
  }
  return entries_.emplace_back(std::move(entry));
}

void UnsyncedNames::Made(const InodePtr& folder, const std::string& name) {
  if (!folder->IsWork()) Add({nullptr, "", folder, name});
}

void UnsyncedNames::Remove(const InodePtr& folder, const std::string& name) {
  if (folder->IsWork()) return RemoveFromWork(folder, name);
  Entry entry = {folder, name, inodes_.removed(), inodes_.UnusedName()};
  entry.removed = inodes_.Find(folder, name);
  entry.whiteout = entry.removed->IsWhiteout();
  inodes_.Move(folder, name, entry.to, entry.new_name, 0);
  const Inode* const emptied = entry.removed.get();
  Add(std::move(entry), emptied);
}

void UnsyncedNames::Rename(const InodePtr& from, const std::string& old_name, const InodePtr& to,
                           const std::string& new_name, unsigned flags, bool replaces) {
  if (replaces) Remove(to, new_name);
  try {
    inodes_.Move(from, old_name, to, new_name, flags);
  } catch (const std::system_error&) {
    if (!replaces) throw;
    last_[{to->number(), new_name}] = entries_.back().needs.front();
    UndoNewest();
    throw;
  }
  const unsigned way_back = flags & ~RENAME_WHITEOUT;
  Add({from, old_name, to, new_name, way_back, nullptr, replaces});
  if (flags == way_back) return;
  Made(from, old_name);
  entries_.back().replaces = entries_.back().whiteout = true;
}

void UnsyncedNames::Publish(const InodePtr& work, const std::string& name, const InodePtr& folder,
                            const std::string& new_name, unsigned flags) {
  const InodePtr old = inodes_.Lookup(folder, new_name);
  const bool exchanges = (flags & RENAME_EXCHANGE) != 0;
  if (old && !exchanges) Remove(folder, new_name);
  inodes_.Move(work, name, folder, new_name, flags);
  if (exchanges) Add({folder, new_name, work, name}, old.get()).whiteout = old->IsWhiteout();
  Made(folder, new_name);
  entries_.back().replaces = old != nullptr;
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
  for (auto entry = entries_.rbegin(); entry != entries_.rend() && !entry->call; ++entry) {
    for (const uint64_t need : entry->needs) {
      const auto older = std::ranges::lower_bound(entries_, need, {}, &Entry::number);
      if (older->number == need && older->call) call.needs.push_back(*older->call);
    }
  }
  const size_t place = inodes_.recorder->Add(std::move(call));
  for (auto entry = entries_.rbegin(); entry != entries_.rend() && !entry->call; ++entry) {
    entry->call = place;
    if (entry->from) inodes_.recorder->Touched(*entry->from);
    if (entry->to != inodes_.removed()) inodes_.recorder->Touched(*entry->to);
  }
}

void UnsyncedNames::Retire(const Entry& entry) {
  if (entry.call) inodes_.recorder->Add({.kind = CallEffect::kSettled, .call = *entry.call});
  if (entry.removed) entry.removed->Discard(entry.new_name);
  for (const Name& name : NamesOf(entry)) {
    const auto last = last_.find(name);
    if (last != last_.end() && last->second == entry.number) last_.erase(last);
  }
}

size_t UnsyncedNames::CountUntil(Clock::time_point until) const {
  const auto old = [&](const Entry& entry) { return entry.since <= until; };
  return std::partition_point(entries_.begin(), entries_.end(), old) - entries_.begin();
}

void UnsyncedNames::Commit(Clock::time_point until) {
  committed_ = std::max(committed_, std::min(until, Clock::now()));
  if (inodes_.recorder) inodes_.recorder->Committed(committed_);
}

void UnsyncedNames::Settle(Clock::time_point until) {
  Commit(until);
  SettleOldest(CountUntil(until));
}

std::vector<UnsyncedNames::Clock::time_point> UnsyncedNames::Uncommitted() const {
  std::vector<Clock::time_point> times;
  for (const Entry& entry : entries_ | std::views::drop(CountUntil(committed_))) {
    if (entry.replaces && !times.empty()) times.pop_back();
    times.push_back(entry.since);
  }
  return times;
}

void UnsyncedNames::SettleOldest(size_t count) {
  while (count > 0 && count < entries_.size() && entries_[count].replaces) ++count;
  for (; count > 0; --count, entries_.pop_front()) Retire(entries_.front());
}

void UnsyncedNames::SettleChosen(const std::function<bool(const Entry&)>& chosen) {
  std::set<uint64_t> settled;
  const auto wanted = [&](const Entry& one) { return settled.contains(one.number) || chosen(one); };
  for (auto end = entries_.end(), begin = end; end != entries_.begin(); end = begin) {
    while (--begin != entries_.begin() && begin->replaces) continue;
    if (std::none_of(begin, end, wanted)) continue;
    for (const Entry& entry : std::ranges::subrange(begin, end)) {
      settled.insert(entry.number);
      settled.insert(entry.needs.begin(), entry.needs.end());
    }
  }
  const auto is_settled = [&](const Entry& entry) { return settled.contains(entry.number); };
  for (const Entry& entry : entries_ | std::views::filter(is_settled)) Retire(entry);
  std::erase_if(entries_, is_settled);
}

void UnsyncedNames::SyncFolder(const InodePtr& folder) {
  Commit();
  SettleChosen([&](const Entry& entry) { return entry.from == folder || entry.to == folder; });
}

void UnsyncedNames::SettleSome(Random& random) {
  if (random.Chance(0.5)) return SettleOldest(random.Below(entries_.size() + 1));
  SettleChosen([&](const Entry&) { return random.Chance(0.3); });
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

uint64_t UnsyncedNames::LosePower(std::vector<Json>* undone) {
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
  last_.clear();
  committed_ = Clock::now();
  return lost;
}

}  // namespace cleave
