// The user's cache: $XDG_CACHE_HOME/cleave, or ~/.cache/cleave.
#pragma once

#include <filesystem>
#include <string>

namespace cleave {

/// The path of `name` in the cache; empty when this user has no cache folder.
std::filesystem::path CachePath(const std::string& name);

/// Where `cleave install` puts what a store needs beyond the system's packages. The programs are
/// in its bin/. Empty when this user has no cache folder.
inline std::filesystem::path ProgramsFolder(const std::string& store) {
  return CachePath("programs/" + store);
}

}  // namespace cleave
