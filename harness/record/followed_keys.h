// What the disks have seen of the keys that are written only once. This is evidence, and never a
// verdict: a store may compress or encrypt its files.
#pragma once

#include "workloads/types/written_once.h"

namespace cleave {

/// In a node's folder. A line is "TIME STEP NUMBER FILE": nanoseconds since 1970, a KeyStep, the
/// key's number, and the file as reports name it.
inline constexpr char kFollowedKeysFile[] = "keys.txt";
/// Only the first keys of a run are followed, which bounds the memory and the file.
inline constexpr int64_t kMostFollowedKeys = 100'000;

/// A key has its steps in each file that it reaches.
enum class KeyStep : char {
  kWritten = 'w',
  kSynced = 's',
  kLost = 'l',
  kSyncedOther = 'o',  // a file that has never shown a key; the number is 0
};

}  // namespace cleave
