// Gives a node's program an empty /tmp of its own.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace cleave {

/// If a node's launcher has this variable, the node gets its own /tmp. The value is that of
/// EntriesOfTmp.
inline constexpr const char* kKeptInTmp = "CLEAVE_KEPT_IN_TMP";

/// The names in /tmp that these paths lead through, with a slash after each. Runs and programs
/// often lie there, and must stay visible.
std::string EntriesOfTmp(const std::vector<std::filesystem::path>& paths);

/// Mounts an empty /tmp that has only these entries of the old one. The caller must have a private
/// mount namespace. Returns -1 with errno if that fails.
int MountPrivateTmp(const std::string& entries);

}  // namespace cleave
