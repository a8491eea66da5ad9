// The parts of the kernel's FUSE protocol that libfuse 3.14 does not offer.
#pragma once

#include <cstdint>

namespace cleave {

/// To be called with each request that was read from the descriptor `fuse`, before libfuse gets it.
void AdaptRequest(int fuse, void* request);

/// Makes the kernel ask for a file's attributes again. It refuses that while the disk is being
/// unmounted, for which libfuse would print an error.
void InvalidateAttributes(int fuse, uint64_t inode);

}  // namespace cleave
