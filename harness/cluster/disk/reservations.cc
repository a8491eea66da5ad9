// See reservations.h.
#include "harness/cluster/disk/reservations.h"

namespace cleave {

void Reservations::Add(const Inode& file, ByteRange range) {
  range = range.Pages();
  Remove(file, range);
  files_[file.number()][range.end] = range.begin;
}

void Reservations::Remove(const Inode& file, ByteRange range) {
  range = {(range.begin + kDiskPage - 1) / kDiskPage * kDiskPage,
           range.end / kDiskPage * kDiskPage};
  const auto found = files_.find(file.number());
  if (found == files_.end() || range.begin >= range.end) return;
  std::map<off_t, off_t>& ranges = found->second;
  for (auto at = ranges.upper_bound(range.begin); at != ranges.end() && at->second < range.end;) {
    const auto [end, begin] = *at;
    at = ranges.erase(at);
    if (begin < range.begin) ranges[range.begin] = begin;
    if (end > range.end) ranges[end] = range.end;
  }
  if (ranges.empty()) files_.erase(found);
}

bool Reservations::NeedsSpace(Inode& file, ByteRange range) const {
  const auto found = files_.find(file.number());
  for (off_t at = range.begin; at < range.end;) {
    off_t room = lseek(file.Contents(), at, SEEK_HOLE);  // -1 beyond the end
    if (found != files_.end()) {
      const auto reserved = found->second.upper_bound(at);
      if (reserved != found->second.end() && reserved->second <= at) room = reserved->first;
    }
    if (room <= at) return true;
    at = room;
  }
  return false;
}

}  // namespace cleave
