// How a node's launcher tells the node's disk of sync(2) and syncfs(2), which the kernel does not
// pass on to an ordinary FUSE file system, and of a sync that is to fail.
#pragma once

#include <sys/ioctl.h>

namespace cleave {

inline constexpr const char* kDiskType = "fuse.cleave";  // in /proc/mounts

/// An ioctl on the data directory, which makes the whole disk durable. It returns 1 if pages of
/// memory mappings have arrived since the last one, so that more may be on their way.
inline constexpr unsigned kSyncDiskRequest = _IO('C', 0xd1);

/// Another one, whose argument is a thread: the next sync of that thread fails. 0 takes it back.
inline constexpr unsigned kFailSyncRequest = _IO('C', 0xd2);

}  // namespace cleave
