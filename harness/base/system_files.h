// Tells the system's programs from those that a user has built.
#pragma once

#include <string>

namespace cleave {

/// Whether the system's packages own this place.
inline bool IsFileOfSystem(const std::string& path) {
  return path.starts_with("/bin/") || path.starts_with("/sbin/") ||
         (path.starts_with("/usr/") && !path.starts_with("/usr/local/"));
}

}  // namespace cleave
