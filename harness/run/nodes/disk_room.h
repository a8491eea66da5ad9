// Tells whether the disk of a run is full. What local servers do then is the fault of the
// environment.
#pragma once

#include <filesystem>
#include <string>

namespace cleave {

/// Such as "no space left for DIRECTORY"; "" if there is room. With `server_complains`,
/// little room counts as none, because a server may have asked for a large file at once.
std::string LackOfRoom(const std::filesystem::path& directory, bool server_complains = false);

/// The bytes that copies of data and core files may take. They leave a tenth of the disk to the
/// runs, and 1 to 4 GiB.
uint64_t RoomForEvidence(const std::filesystem::path& directory);

}  // namespace cleave
