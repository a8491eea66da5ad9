// The data folder of a run has what must not be published: the servers' data directories, the saved
// copies and the core files. It lies outside the results, and only its owner can enter it.
//
// The run names it in the file data-folder.txt. The folder finds its run by a hard link, which
// survives a rename, and by a list of the places where commands have seen the run.
//
// A run that cannot be found may lie in an archive. So Cleave frees data only if the user asks for
// that, if the run has passed, or if Cleave itself has discarded the run.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace cleave {

inline constexpr char kDataFolderFile[] = "data-folder.txt";
/// In a data folder: what the run has written to the user's files, under their whole paths.
inline constexpr char kChangedFilesFolder[] = "files";

/// Makes the data folder of a new run, which is in use until this process ends. Throws
/// std::runtime_error with the path and the way out.
std::filesystem::path MakeDataFolder(const std::filesystem::path& run);

/// The folder with the run's nodes/NODE/data, nodes/NODE/cores and saved. That is the run itself if
/// it has no data folder on this machine, which also serves the runs that have their data inside.
std::filesystem::path DataOfRun(const std::filesystem::path& run);
/// What the servers' data of the run takes on the disk, in bytes.
uint64_t SizeOfServerData(const std::filesystem::path& run);

/// Removes the servers' data, wherever it is, with the whole data folder.
void RemoveServerData(const std::filesystem::path& run);
/// The same, but the small files stay that a replay needs.
void RemoveOnlyServerData(const std::filesystem::path& run);
/// Removes a run or a folder of runs, and the data that no copy of them needs.
void RemoveRuns(const std::filesystem::path& folder);

/// Lets a run that a user has moved or copied keep its data.
void KeepDataOfRun(const std::filesystem::path& run);
/// Lets the runs in `from` keep their data for as long as they or their copies in `to` exist.
void KeepDataOfCopiedRuns(const std::filesystem::path& from, const std::filesystem::path& to);
/// Renames a run, or a folder of runs, so that they keep their data.
void MoveRuns(const std::filesystem::path& from, const std::filesystem::path& to);

/// The variable for the children of a search or a suite. Their data is provisional until the parent
/// has moved the run to its place, or until KeepDataForGood.
std::map<std::string, std::string> VariablesOfProvisionalData();
void KeepDataForGood(const std::filesystem::path& run);
/// Removes the provisional data of parents that have ended.
void FreeProvisionalData();

struct KeptData {
  enum Run : uint8_t { kRunning, kFound, kRenamed, kMissing };

  std::filesystem::path folder;
  Run state = kMissing;
  std::filesystem::path run = {};  // where it is, or where it was last seen
  uint64_t bytes = 0;
  std::filesystem::file_time_type made = {};
};

/// The oldest comes first.
std::vector<KeptData> ListKeptData();
void FreeKeptData(const KeptData& data);

}  // namespace cleave
