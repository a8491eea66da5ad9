// Two parts of the kernel's FUSE protocol that libfuse 3.14 does not offer.
#pragma once

namespace cleave {

/// To be called with each request that was read from the descriptor `fuse`, before libfuse gets it.
void AdaptRequest(int fuse, void* request);

}  // namespace cleave
