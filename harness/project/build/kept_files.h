// Copies of the user's own programs and scripts, by which `cleave replay --compare` runs a build
// that has been overwritten. Each is named after its SHA-256, so all runs share it.
//
// They lie in the user's cache, and not in the run. People pass runs on, and a run should neither
// give its author's sources away nor bring code that its reader executes.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>

#include "harness/base/json.h"
#include "harness/project/build/file_archive.h"

namespace cleave {

/// Keys of "build" in test.json: the user's own code, with the SHA-256 of each path, and why that
/// list may lack some.
inline constexpr char kOwnFilesKey[] = "own", kOwnFilesGapKey[] = "own-incomplete";
/// The files of the project that the nodes, the clients or the script have opened, and whether that
/// list may lack some.
inline constexpr char kReadFilesKey[] = "read", kReadFilesGapKey[] = "read-incomplete";

struct KeptFilesLimits {
  uintmax_t of_run = uintmax_t{256} << 20, in_all = uintmax_t{1} << 30;  // bytes
};

/// The copy in memory of a file that a run has used; nullptr if there is none.
using CopyFinder = std::function<const FileArchive::File*(const std::string& path)>;

/// `files` has a hash for each path. Leaves out what is no code, a script with a secret, and what
/// has changed since and is not in memory. The copies that were needed longest ago make room.
void KeepFiles(const Json& files, const KeptFilesLimits& limits = {},
               const CopyFinder& in_memory = nullptr);
/// The same for the own files in the run's test.json.
void KeepFilesOfRun(const std::filesystem::path& run, const CopyFinder& in_memory);

/// Empty if there is no such copy.
std::filesystem::path KeptFile(const std::string& hash);

}  // namespace cleave
