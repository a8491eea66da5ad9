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
  /// Whether a byte of the range is neither reserved nor written already.
  bool NeedsSpace(Inode& file, ByteRange range) const;

 private:
  std::map<ino_t, std::map<off_t, off_t>> files_;  // disjoint ranges: the begin by the end
};

}  // namespace cleave
