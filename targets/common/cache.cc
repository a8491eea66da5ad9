// See cache.h.
#include "targets/common/cache.h"

#include <cstdlib>

namespace cleave {

std::filesystem::path CachePath(const std::string& name) {
  const char* cache = std::getenv("XDG_CACHE_HOME");
  const char* home = std::getenv("HOME");
  if (cache != nullptr && *cache == '/') return std::filesystem::path(cache) / "cleave" / name;
  if (home != nullptr && *home == '/') return std::filesystem::path(home) / ".cache/cleave" / name;
  return {};
}

}  // namespace cleave
