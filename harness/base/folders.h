// Which folder a path is in. The paths may be those of another machine, so only their text counts.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "harness/base/format.h"

namespace cleave {

/// Whether the path is the folder, or below it.
inline bool LiesIn(const std::string& path, std::string_view folder) {
  while (folder.ends_with('/')) folder.remove_suffix(1);
  return (path + "/").starts_with(Format("{}/", folder));
}

/// Hardened containers have a tmpfs in these places, because their root is read-only.
inline bool LiesInScratchFolder(const std::string& path) {
  constexpr std::string_view kFolders[] = {"/tmp",     "/var/tmp", "/run",      "/var/run",
                                           "/dev/shm", "/var/log", "/var/lock", "/var/cache"};
  return std::ranges::any_of(kFolders, [&](auto folder) { return LiesIn(path, folder); });
}

/// Each node mounts its own over some folders. Returns "" unless the path is in one of them.
inline std::string WhyHiddenFromNodes(const std::string& path) {
  for (const std::string hidden : {"/run/", "/var/run/", "/dev/shm/"}) {
    if (LiesIn(path, hidden)) return Format("must not be in {}, which servers find empty", hidden);
  }
  return "";
}

}  // namespace cleave
