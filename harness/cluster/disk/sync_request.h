// How a node's launcher passes sync(2) and syncfs(2) on to the node's disk. The kernel does not
// tell an ordinary FUSE file system of them.
#pragma once

#include <sys/ioctl.h>

namespace cleave {

inline constexpr const char* kDiskType = "fuse.cleave";  // in /proc/mounts

/// An ioctl on the data directory, which makes the whole disk durable. It returns 1 if pages of
/// memory mappings have arrived since the last one, so that more may be on their way.
inline constexpr unsigned kSyncDiskRequest = _IO('C', 0xd1);

}  // namespace cleave
