// A part of a file.
#pragma once

#include <sys/types.h>

namespace cleave {

inline constexpr off_t kDiskPage = 4096;  // the unit of the page cache, and of allocation
inline constexpr off_t kDiskSector = 512;  // the least that a disk writes as a whole

/// By default the whole file, however long it is.
struct ByteRange {
  off_t begin = 0, end = off_t{1} << 62;

  /// The whole pages that it touches.
  ByteRange Pages() const {
    return {begin / kDiskPage * kDiskPage, (end + kDiskPage - 1) / kDiskPage * kDiskPage};
  }
};

}  // namespace cleave
