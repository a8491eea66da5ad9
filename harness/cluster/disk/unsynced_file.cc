// See unsynced_file.h.
#include "harness/cluster/disk/unsynced_file.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace cleave {
namespace {

std::string ReadPart(int file, off_t offset, off_t size) {
  std::string part(static_cast<size_t>(size), '\0');
  part.resize(Checked(pread(file, part.data(), part.size(), offset), "reading a page"));
  return part;
}

/// The parts of the range that may hold something else than zeros. etcd cuts 64 MB of preallocated
/// space off its log at each start, and to read them takes longer than the rest of that start.
std::vector<ByteRange> FilledParts(int file, ByteRange range) {
  constexpr off_t kWorthAsking = 1 << 20;
  if (range.end - range.begin < kWorthAsking) return {range};
  std::vector<ByteRange> parts;
  while (range.begin < range.end) {
    const off_t data = lseek(file, range.begin, SEEK_DATA);
    if (data < 0 && errno == ENXIO) break;
    const off_t hole = data < 0 ? -1 : lseek(file, data, SEEK_HOLE);
    parts.push_back(hole > data ? ByteRange{data, hole} : range);
    range.begin = parts.back().end;
  }
  return parts;
}

}  // namespace

UnsyncedFile::UnsyncedFile(InodePtr file)
    : file_(std::move(file)),
      size_(SizeNow()),
      set_size_(size_),
      end_(size_),
      written_size_(size_) {}

void UnsyncedFile::Tell(CallEffect effect) const {
  DiskRecorder* const recorder = file_->recorder();
  if (recorder == nullptr) return;
  effect.file = recorder->IdOf(*file_);
  recorder->Add(std::move(effect));
}

void UnsyncedFile::WillChange(ByteRange range) {
  if (range.begin >= range.end) return;
  last_change_ = Clock::now();
  file_->Changed();
  if (dirty_.empty() && failed_.empty()) first_change_ = last_change_;
  // All are found before the first is read, because reading ahead fills the holes of the cache.
  const std::vector<ByteRange> parts = FilledParts(file_->Contents(), range.Pages());
  auto filled = parts.begin();
  for (off_t page = range.Pages().begin; page < range.end; page += kDiskPage) {
    if (failed_.contains(page)) dirty_.insert(failed_.extract(page));
    if (dirty_.contains(page)) continue;
    std::string old;
    while (filled != parts.end() && filled->end <= page) ++filled;
    if (page < size_ && filled != parts.end() && filled->begin < page + kDiskPage)
      old = ReadPart(file_->Contents(), page, std::min(kDiskPage, size_ - page));
    dirty_[page] = old.substr(0, old.find_last_not_of('\0') + 1);
  }
}

/// A page of zeros counts as a hole, unless the file was filled from its start up to there. The
/// file system below cannot tell: to lseek, a preallocated page is data once it was read.
void UnsyncedFile::WillWrite(ByteRange range) {
  WillChange(range);
  off_t& written = file_->written_until;
  for (off_t page = range.Pages().begin; page < range.end; page += kDiskPage) {
    if (page >= written && dirty_[page].empty()) unplaced_.insert(page);
  }
  if (range.begin <= written) written = std::max(written, range.end);
  if (range.end <= end_) return;
  append_ends_.push_back(end_ = range.end);
  file_->Remapped();
}

void UnsyncedFile::Resized(off_t before) {
  set_size_ = end_ = SizeNow();
  if (end_ == before) return;
  if (file_->recorder()) file_->recorder()->Resized(*file_);
  file_->Remapped();
  journal_.push_back({JournalEntry::kResize, {before, end_}});
  last_change_ = Clock::now();
  append_ends_.erase(std::ranges::upper_bound(append_ends_, end_), append_ends_.end());
  unplaced_.erase(unplaced_.lower_bound(end_), unplaced_.end());
}

void UnsyncedFile::Punched(ByteRange range) {
  if (range.begin >= range.end) return;
  if (file_->recorder()) file_->recorder()->Punched(*file_, range);
  file_->Remapped();
  journal_.push_back({JournalEntry::kHole, range});
  last_change_ = Clock::now();
  for (auto page = unplaced_.lower_bound(range.begin);
       page != unplaced_.end() && *page + kDiskPage <= range.end;) {
    page = unplaced_.erase(page);
  }
}

void UnsyncedFile::WillReplace() {
  if (!unplaced_.empty()) file_->Remapped();
  unplaced_.clear();
  if (!HasNewSize()) return;
  journal_.push_back({JournalEntry::kReplacement, {end_, end_}});
  last_change_ = Clock::now();
}

void UnsyncedFile::ZeroOldBytes(ByteRange range) {
  for (Pages* const pages : {&dirty_, &failed_}) {
    const auto end = pages->lower_bound(range.end);
    for (auto page = pages->lower_bound(range.Pages().begin); page != end; ++page) {
      std::string& old = page->second;
      const off_t from = std::clamp<off_t>(range.begin - page->first, 0, std::ssize(old));
      const off_t to = std::min<off_t>(range.end - page->first, std::ssize(old));
      std::fill(old.begin() + from, old.begin() + to, '\0');
    }
  }
}

void UnsyncedFile::Sync(ByteRange range) {
  range = range.Pages();
  const off_t now = end_ = SizeNow();
  dirty_.erase(dirty_.lower_bound(range.begin), dirty_.lower_bound(range.end));
  dirty_.erase(dirty_.lower_bound(now), dirty_.end());
  const size_t unplaced = unplaced_.size();
  unplaced_.erase(unplaced_.lower_bound(range.begin), unplaced_.lower_bound(range.end));
  if (unplaced_.size() != unplaced) file_->Remapped();
  for (const JournalEntry& entry : std::exchange(journal_, {})) {
    if (entry.kind == JournalEntry::kHole && !dirty_.empty()) ZeroOldBytes(entry.range);
  }
  size_ = written_size_ = set_size_ = std::max(set_size_, std::min(range.end, now));
  append_ends_.erase(append_ends_.begin(), std::ranges::upper_bound(append_ends_, size_));
  Tell({.kind = CallEffect::kSaved, .range = range, .size = size_});
  last_sync_failed_ = false;
  if (dirty_.empty()) since_ = Clock::now();
}

void UnsyncedFile::FailSync(ByteRange range) {
  const off_t end = std::min(range.end, SizeNow());
  auto page = dirty_.lower_bound(range.Pages().begin);
  while (page != dirty_.end() && page->first < end) failed_.insert(dirty_.extract(page++));
  last_sync_failed_ = true;
  Tell({.kind = CallEffect::kFailed, .range = range.Pages()});
}

bool UnsyncedFile::EvictFailed() {
  if (!last_sync_failed_ || failed_.empty()) return false;
  const bool appended_since = !dirty_.empty() && dirty_.rbegin()->first + kDiskPage > set_size_;
  const off_t size = appended_since ? SizeNow() : set_size_;
  RestoreFailed(size);
  Checked(ftruncate(file_->Contents(), size), "restoring the size of a file");
  if (size != end_) journal_.push_back({JournalEntry::kResize, {std::exchange(end_, size), size}});
  append_ends_.erase(std::ranges::upper_bound(append_ends_, size), append_ends_.end());
  if (DiskRecorder* const recorder = file_->recorder()) {
    recorder->Resized(*file_, LoggedCall::kEvict);
    for (const auto& [page, old] : failed_) {
      const std::string bytes = ReadPart(file_->Contents(), page, kDiskPage);
      Tell({.kind = CallEffect::kReverted, .range = {page, page + kDiskPage}, .bytes = bytes});
    }
  }
  // A power loss may still undo a truncation, and needs the old pages for that.
  if (size < size_) dirty_.merge(failed_);
  failed_.clear();
  restored_.clear();
  return true;
}

/// Writes a part of the page back. Returns how many bytes this changes.
uint64_t UnsyncedFile::Restore(const Pages::value_type& page, ByteRange part) {
  if (part.begin >= part.end) return 0;
  const size_t skipped = std::min<size_t>(part.begin - page.first, page.second.size());
  std::string old = page.second.substr(skipped);
  old.resize(part.end - part.begin);
  const std::string now = ReadPart(file_->Contents(), part.begin, part.end - part.begin);
  if (now == old) return 0;
  Checked(pwrite(file_->Contents(), old.data(), old.size(), part.begin), "restoring a page");
  uint64_t changed = old.size() - now.size();
  for (size_t i = 0; i < now.size(); ++i) changed += old[i] != now[i];
  const off_t first = std::ranges::mismatch(now, old).in1 - now.begin();
  off_t end = std::ssize(old);
  while (now.size() == old.size() && now[end - 1] == old[end - 1]) --end;
  restored_.push_back({part.begin + first, part.begin + end});
  return changed;
}

uint64_t UnsyncedFile::RestoreFailed(off_t size) {
  uint64_t lost = 0;
  for (const auto& page : failed_) {
    lost += Restore(page, {page.first, std::min(page.first + kDiskPage, size)});
  }
  return lost;
}

}  // namespace cleave
