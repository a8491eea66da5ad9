// What a power loss leaves of an UnsyncedFile.
#include <algorithm>

#include "harness/cluster/disk/unsynced_file.h"

namespace cleave {
namespace {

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

std::vector<UnsyncedFile::Clock::time_point> UnsyncedFile::JournalTimes() const {
  std::vector<Clock::time_point> times;
  for (const JournalEntry& entry : journal_) {
    if (entry.kind != JournalEntry::kReplacement) times.push_back(entry.at);
  }
  return times;
}

void UnsyncedFile::KeepJournal(Clock::time_point until) {
  const auto end = std::ranges::upper_bound(journal_, until, {}, &JournalEntry::at);
  for (const JournalEntry& entry : std::ranges::subrange(journal_.begin(), end)) {
    const bool hole = entry.kind == JournalEntry::kHole;
    if (!hole) size_ = entry.range.end;
    written_size_ = std::min(written_size_, size_);
    ZeroOldBytes(hole ? entry.range : ByteRange{.begin = size_});
  }
  journal_.erase(journal_.begin(), end);
}

off_t UnsyncedFile::LowestSize() const {
  off_t lowest = size_;
  for (const JournalEntry& entry : journal_) {
    if (entry.kind == JournalEntry::kResize) lowest = std::min(lowest, entry.range.end);
  }
  return lowest;
}

/// The kernel writes the end of a growing file in order. So the file ends where a write did, or at
/// the end of a page. The strict rules allow the end of any sector.
off_t UnsyncedFile::TornSize(off_t from, bool strict, Random& random) const {
  const off_t now = SizeNow(), unit = strict ? kDiskSector : kDiskPage;
  if (now <= from) return from;
  const off_t drawn = from + static_cast<off_t>(random.Below(now - from + 1));
  const auto next = std::ranges::lower_bound(append_ends_, drawn);
  off_t size = next == append_ends_.end() ? now : *next;
  // A cut within a write tells more, so each end of a unit is as likely as all writes in it.
  const off_t cut = drawn - drawn % unit + (drawn / unit == from / unit ? unit : 0);
  if (cut < now && random.Chance(0.5)) size = cut;
  // ftruncate and fallocate set the size in one commit of the journal, so no size between is left.
  for (const auto& [kind, leap, at] : journal_) {
    if (kind != JournalEntry::kResize || size <= leap.begin || size >= leap.end) continue;
    size = std::min(leap.end, now);
  }
  return size;
}

uint64_t UnsyncedFile::LosePower(const PowerLoss& loss, bool keeps_size, Random& random,
                                 Json* shown) {
  const off_t now = SizeNow(), lowest = LowestSize();
  if (!unplaced_.empty() || HasNewSize() || written_size_ != size_) file_->written_until = 0;
  // A file is cut at once, or not at all. What is written beyond the cut gets new blocks, so it
  // never mixes with the old bytes. The same holds for a hole on ext4.
  const off_t old_end = keeps_size ? lowest : size_;
  const off_t size = keeps_size ? TornSize(old_end, loss.strict, random) : size_;
  const auto has_other_blocks = [&](ByteRange part) {
    return (!keeps_size && lowest < size_ && part.end > lowest) ||
           (!loss.strict && std::ranges::any_of(journal_, [&](const JournalEntry& entry) {
             return entry.kind == JournalEntry::kHole && entry.range.begin < part.end &&
                    part.begin < entry.range.end;
           }));
  };
  if (old_end < size_) ZeroOldBytes({.begin = old_end});
  // The size may have reached the disk before the data.
  const bool zeros = loss.torn && loss.zeros && random.Chance(0.5);
  const off_t written = std::min(written_size_, old_end);
  uint64_t lost = static_cast<uint64_t>(std::max<off_t>(0, now - size)) + RestoreFailed(size);
  for (const auto& page : dirty_) {
    // ext4 shows a new block only when all of it is written.
    const bool whole = !loss.torn || (!loss.strict && page.first >= written);
    const off_t end = std::min(page.first + kDiskPage, size),
                step = whole ? kDiskPage : kDiskSector;
    for (off_t begin = page.first; begin < end; begin += step) {
      const bool appended = size > written && begin + step > written;
      const bool kept = loss.torn && !has_other_blocks({begin, begin + step}) &&
                        ((appended && !zeros) || random.Chance(0.5));
      if (!kept) lost += Restore(page, {begin, std::min(begin + step, end)});
    }
  }
  Checked(ftruncate(file_->Contents(), size), "restoring the size of a file");
  if (now > size) restored_.push_back({size, now});
  const auto ago = [at = Clock::now()](auto then) {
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
