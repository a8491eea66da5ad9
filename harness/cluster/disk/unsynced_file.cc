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

/// A few bytes between two lost ranges may have been equal by chance, so such ranges are joined.
Json JoinedRanges(std::vector<ByteRange> ranges) {
  constexpr off_t kEqualByChance = 64;
  std::ranges::sort(ranges, {}, &ByteRange::begin);
  Json joined = Json::array();
  for (const ByteRange& range : ranges) {
    if (joined.empty() || range.begin > joined.back()[1].get<off_t>() + kEqualByChance) {
      joined.push_back({range.begin, range.end});
    } else {
      joined.back()[1] = range.end;
    }
  }
  return joined;
}

}  // namespace

UnsyncedFile::UnsyncedFile(InodePtr file)
    : file_(std::move(file)), size_(SizeNow()), set_size_(size_), lowest_size_(size_) {}

void UnsyncedFile::Tell(CallEffect effect) const {
  DiskRecorder* const recorder = file_->recorder();
  if (recorder == nullptr) return;
  effect.file = recorder->IdOf(*file_);
  recorder->Add(std::move(effect));
}

void UnsyncedFile::WillChange(ByteRange range) {
  if (range.begin >= range.end) return;
  last_change_ = std::chrono::steady_clock::now();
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
    if (page >= written && dirty_[page].empty()) Remapped();
  }
  if (range.begin <= written) written = std::max(written, range.end);
}

void UnsyncedFile::Resized(off_t before) {
  last_change_ = std::chrono::steady_clock::now();
  set_size_ = SizeNow();
  lowest_size_ = std::min(lowest_size_, set_size_);
  if (file_->recorder() && set_size_ != before) file_->recorder()->Resized(*file_);
  std::erase_if(leaps_, [this](const ByteRange& leap) { return leap.begin >= set_size_; });
  if (!leaps_.empty()) leaps_.back().end = std::min(leaps_.back().end, set_size_);
  if (set_size_ > before) leaps_.push_back({before, set_size_});
}

bool UnsyncedFile::Sync(ByteRange range) {
  range = range.Pages();
  const bool commits = Save(range, CallEffect::kSaved);
  if (!strict_) return commits;
  Pages& pages = strict_->dirty;
  pages.erase(pages.lower_bound(range.begin), pages.lower_bound(range.end));
  pages.erase(pages.lower_bound(SizeNow()), pages.end());
  *strict_ = {size_, size_, std::move(pages)};
  if (strict_->dirty.empty()) strict_.reset();
  return commits;
}

void UnsyncedFile::SaveReplacement() {
  if (!strict_) strict_ = {size_, lowest_size_};
  strict_->lowest_size = std::min(strict_->lowest_size, lowest_size_);
  strict_->dirty.merge(dirty_);
  strict_->leaps.insert(strict_->leaps.end(), leaps_.begin(), leaps_.end());
  Save({}, CallEffect::kSavedByExt4);
}

void UnsyncedFile::UnsaveReplacement() {
  if (!strict_) return;
  size_ = strict_->size;
  lowest_size_ = std::min(lowest_size_, strict_->lowest_size);
  strict_->dirty.merge(dirty_);  // If both have a page, the older content wins.
  dirty_ = std::move(strict_->dirty);
  leaps_.insert(leaps_.begin(), strict_->leaps.begin(), strict_->leaps.end());
  remapped_ = true;
  strict_.reset();
}

bool UnsyncedFile::Save(ByteRange range, CallEffect::Kind effect) {
  const off_t before = size_, now = SizeNow();
  dirty_.erase(dirty_.lower_bound(range.begin), dirty_.lower_bound(range.end));
  dirty_.erase(dirty_.lower_bound(now), dirty_.end());
  size_ = lowest_size_ = set_size_ = std::max(set_size_, std::min(range.end, now));
  Tell({.kind = effect, .range = range, .size = size_});
  leaps_.clear();
  last_sync_failed_ = false;
  if (dirty_.empty() && effect == CallEffect::kSaved) since_ = std::chrono::steady_clock::now();
  return std::exchange(remapped_, false) || size_ != before;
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

/// The kernel writes the end of a growing file in order.
off_t UnsyncedFile::TornSize(off_t from, Random& random) const {
  const off_t now = SizeNow();
  if (now <= from) return from;
  off_t size = from + static_cast<off_t>(random.Below(now - from + 1));
  // ftruncate and fallocate set the size in one commit of the journal, so no size between is left.
  for (const ByteRange& leap : leaps_) {
    if (size <= std::max(leap.begin, from) || size >= leap.end) continue;
    size = size - leap.begin < leap.end - size ? std::max(leap.begin, from) : leap.end;
  }
  return size;
}

uint64_t UnsyncedFile::LosePower(bool torn, Random& random, Json* shown) {
  const off_t now = SizeNow(), step = torn ? kDiskSector : kDiskPage;
  if (remapped_) file_->written_until = 0;
  // A file is cut at once, or not at all. What is written beyond the cut gets new blocks, so it
  // never mixes with the old bytes.
  const bool undoes_cut = lowest_size_ < size_ && (!torn || random.Below(2) == 0);
  const off_t old_end = undoes_cut ? size_ : lowest_size_;
  const off_t size = torn && !undoes_cut ? TornSize(old_end, random) : size_;
  kept_new_size_ = size != size_ || old_end != size_;
  uint64_t lost = static_cast<uint64_t>(std::max<off_t>(0, now - size)) + RestoreFailed(size);
  for (const auto& page : dirty_) {
    const off_t end = std::min(page.first + kDiskPage, old_end);
    for (off_t begin = page.first; begin < end; begin += step) {
      if (kept_new_size_ && begin + step > old_end) continue;  // The new size has saved it.
      const bool beyond_cut = undoes_cut && begin + step > lowest_size_;
      if (torn && !beyond_cut && random.Below(2) == 0) continue;
      lost += Restore(page, {begin, std::min(begin + step, end)});
    }
  }
  Checked(ftruncate(file_->Contents(), size), "restoring the size of a file");
  if (shown == nullptr) return lost;
  if (now > size) restored_.push_back({size, now});
  const auto ago = [at = std::chrono::steady_clock::now()](auto then) {
    return (at - then) / std::chrono::milliseconds(1);
  };
  constexpr size_t kMostRanges = 8;
  Json ranges = JoinedRanges(std::exchange(restored_, {}));
  *shown = {{"bytes", lost}, {"size-before", now}, {"size-after", size}};
  if (ranges.size() > kMostRanges) (*shown)["more-ranges"] = ranges.size() - kMostRanges;
  if (ranges.size() > kMostRanges) ranges.erase(ranges.begin() + kMostRanges, ranges.end());
  (*shown)["ranges"] = ranges;
  (*shown)["written-ms-ago"] = {ago(first_change_), ago(last_change_)};
  if (!failed_.empty()) (*shown)["sync-failed"] = true;
  return lost;
}

}  // namespace cleave
