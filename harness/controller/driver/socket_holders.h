// Finds out whether a socket belongs to a user's command, by the descriptors in /proc.
#pragma once

#include <sys/types.h>

#include <cstdint>

namespace cleave {

class SocketHolders {
 public:
  /// From now on, the descendants of this process count.
  void SetRoot(pid_t root) { root_ = last_ = root; }
  bool Hold(uint64_t inode);

 private:
  pid_t root_ = 0, last_ = 0;  // The last holder is likely to open the next socket too.
};

}  // namespace cleave
