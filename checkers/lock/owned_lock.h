// The kinds of locks that only their owner may release.
#pragma once

#include <cstdint>

namespace cleave {

struct OwnedLock {
  uint32_t most_holds;  // of the owner at once
  bool fenced;          // each holder gets a larger token; only if most_holds is 1
};

inline constexpr OwnedLock kOwnerMutex{1, false}, kFencedMutex{1, true};
/// The same bound as in Knossos and Hazelcast.
inline constexpr OwnedLock kReentrantMutex{2, false};

}  // namespace cleave
