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

off_t Reservations::EndOfRoom(Inode& file, ByteRange range) const {
  // The smallest block of ext4, so that a short fault also meets a store that writes little.
  // A recording must have only what the usual ext4 can leave.
  const off_t block = file.recorder() != nullptr ? kDiskPage : 1024;
  const auto found = files_.find(file.number());
  for (off_t at = range.begin; at < range.end;) {
    const off_t hole = lseek(file.Contents(), at - at % block, SEEK_HOLE);  // -1 beyond the end
    off_t room = (hole + block - 1) / block * block;
    if (found != files_.end()) {
      const auto reserved = found->second.upper_bound(at);
      if (reserved != found->second.end() && reserved->second <= at) room = reserved->first;
    }
    if (room <= at) return at;
    at = room;
  }
  return range.end;
}

}  // namespace cleave
