// Which writes still find room on a full disk.
#pragma once

#include <map>

#include "harness/cluster/disk/byte_range.h"
#include "harness/cluster/disk/inode.h"

namespace cleave {

/// The space that fallocate(2) has reserved. The file system below cannot be asked for it: to
/// lseek it is a hole, and tmpfs has no FIEMAP.
class Reservations {
 public:
  void Add(const Inode& file, ByteRange range);
  /// Gives up the pages that lie wholly in the range.
  void Remove(const Inode& file, ByteRange range = {});
  /// The first byte of the range that is neither reserved nor in a block of the file; or its end.
  off_t EndOfRoom(Inode& file, ByteRange range) const;
  bool NeedsSpace(Inode& file, ByteRange range) const { return EndOfRoom(file, range) < range.end; }

 private:
  std::map<ino_t, std::map<off_t, off_t>> files_;  // disjoint ranges: the begin by the end
};

}  // namespace cleave
