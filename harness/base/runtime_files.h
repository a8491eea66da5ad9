// The files that the runtime of a language writes beside any program. They are no store's data.
#pragma once

#include <string_view>

namespace cleave {

/// Every JVM keeps its counters in /tmp, and opens those of the others to remove stale ones.
inline bool IsFileOfRuntime(std::string_view path) {
  return path.starts_with("/tmp/hsperfdata_") || path.starts_with("/tmp/go-build") ||
         path.contains("/__pycache__");
}

}  // namespace cleave
