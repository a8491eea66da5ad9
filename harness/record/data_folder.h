// The data folder of a run has what must not be published: the servers' data directories, the saved
// copies and the core files. It lies outside the results, and only its owner can enter it.
//
// The run names it in the file data-folder.txt. The folder finds its run by a hard link, which
// survives a rename, and by a list of the places where commands have seen the run.
//
// A move to another file system is a copy and a deletion. So the folder of a run that is gone is
// freed at once only if the link's access time shows that nobody has read it. Otherwise the folder
// waits 30 days for a command to open the run in its new place. A copy that hides its reads, such
// as a snapshot, cannot be told from a deletion, and a deletion must free the space.
#pragma once

#include <filesystem>

namespace cleave {

inline constexpr char kDataFolderFile[] = "data-folder.txt";

/// Makes the data folder of a new run. Throws std::runtime_error with the path and the way out.
std::filesystem::path MakeDataFolder(const std::filesystem::path& run);

/// The folder with the run's nodes/NODE/data, nodes/NODE/cores and saved. That is the run itself if
/// it has no data folder on this machine, which also serves the runs that have their data inside.
std::filesystem::path DataOfRun(const std::filesystem::path& run);

/// Removes the servers' data, wherever it is.
void RemoveServerData(const std::filesystem::path& run);

/// Lets a run that a user has moved or copied keep its data.
void KeepDataOfRun(const std::filesystem::path& run);
/// Lets the runs in `from` keep their data for as long as they or their copies in `to` exist.
void KeepDataOfCopiedRuns(const std::filesystem::path& from, const std::filesystem::path& to);
/// Renames a run, or a folder of runs, so that they keep their data.
void MoveRuns(const std::filesystem::path& from, const std::filesystem::path& to);

/// Removes the data folders whose runs have been deleted.
void FreeDataOfDeletedRuns();

}  // namespace cleave
