// Lets a run see other files at some paths, such as the programs of an earlier build. The files on
// the machine stay as they are.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>

namespace cleave {

/// Mounts the second file of each pair over the first, read-only. Call it inside
/// EnterPrivateNamespaces, before the cluster is made. Throws std::system_error.
void ReplaceFiles(const std::map<std::string, std::string>& files);

/// Those of this process, without symbolic links. An overlay does not show their mounts by itself.
const std::set<std::filesystem::path>& ReplacedFiles();

/// Empty, or a folder on a file system of its own. It has copies of the user's files under their
/// whole paths, which views show in place of the real ones. Set it before the cluster is made.
std::filesystem::path& FrozenRoot();

}  // namespace cleave
