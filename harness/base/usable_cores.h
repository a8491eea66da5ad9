// How many cores this process can keep busy.
#pragma once

#include <filesystem>

namespace cleave {

/// Those that it may run on, as far as the quotas of its control groups pay for them. A container
/// has such a quota. Tests give another `root` for /proc and /sys.
int UsableCores(const std::filesystem::path& root = "/");

}  // namespace cleave
