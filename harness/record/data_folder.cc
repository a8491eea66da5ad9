// See data_folder.h.
#include "harness/record/data_folder.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <optional>
#include <vector>

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/base/scoped_fd.h"
#include "harness/base/write_file.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

/// The paths that the run has had, each ended by a zero byte.
constexpr char kPlacesOfRun[] = "places";
/// A hard link between the run and its data folder.
constexpr char kLinkOfRun[] = "data-folder.link";
/// A hard link to the file that the parent of a run keeps locked, and the variable that names it.
constexpr char kLinkOfParent[] = "provisional", kParentVariable[] = "CLEAVE_OWNER_OF_DATA";
constexpr char kFileOfParent[] = "parent-";
constexpr const char* kFoldersOfServers[] = {"nodes", "saved", kChangedFilesFolder};

bool IsOwnFolder(const fs::path& folder) {
  struct stat status = {};
  return stat(folder.c_str(), &status) == 0 && status.st_uid == geteuid() &&
         access(folder.c_str(), W_OK) == 0;
}

/// Not in the cache, which CI systems share between jobs. The first call comes before the user
/// namespace, in which everybody is root.
const fs::path& RootOfDataFolders() {
  static const fs::path kRoot = [] {
    const fs::path state = EnvironmentVariable("XDG_STATE_HOME"),
                   home = EnvironmentVariable("HOME");
    if (state.is_absolute()) return state / "cleave/data";
    if (home.is_absolute() && IsOwnFolder(home)) return home / ".local/state/cleave/data";
    return fs::path(Format("/var/tmp/cleave-data-{}", geteuid()));
  }();
  return kRoot;
}

std::string LineNaming(const fs::path& folder) { return folder.string() + "\n"; }

/// A stored run may come from anybody, so the folder that it names must confirm that it is one.
std::optional<fs::path> DataFolderOf(const fs::path& run) {
  const std::string line = ContentOfFile(run / kDataFolderFile);
  if (!line.starts_with('/')) return std::nullopt;
  const fs::path folder = line.substr(0, line.size() - 1);
  std::error_code none;
  if (!exists(folder / kPlacesOfRun, none) || !IsOwnFolder(folder)) return std::nullopt;
  if (ContentOfFile(folder / kDataFolderFile) != line) return std::nullopt;
  return folder;
}

std::vector<fs::path> PlacesOfRun(const fs::path& folder) {
  std::vector<fs::path> places;
  std::ifstream in(folder / kPlacesOfRun);
  for (std::string place; std::getline(in, place, '\0');) places.emplace_back(place);
  return places;
}

void AddPlaceOfRun(const fs::path& folder, const fs::path& run) {
  const fs::path place = absolute(run).lexically_normal();
  if (std::ranges::contains(PlacesOfRun(folder), place)) return;
  std::ofstream(folder / kPlacesOfRun, std::ios::app) << place.string() + '\0';
}

const fs::path& MadeRootOfDataFolders() {
  const fs::path& root = RootOfDataFolders();
  fs::create_directories(root.parent_path());
  if (mkdir(root.c_str(), 0700) != 0 && errno != EEXIST) ThrowErrno(root);
  if (!IsOwnFolder(root)) ThrowErrno(root, EACCES);
  return root;
}

/// The descriptor is never closed, so the lock ends with this process, however that ends.
void LockUntilExit(const fs::path& path) {
  flock(open(path.c_str(), O_RDONLY | O_CLOEXEC), LOCK_EX);
}

bool IsLockedByProcess(const fs::path& path) {
  const ScopedFd file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  return file.get() >= 0 && flock(file.get(), LOCK_SH | LOCK_NB) != 0;
}

uint64_t BytesOnDisk(const fs::path& folder) {
  constexpr uint64_t kBlock = 512;
  uint64_t bytes = 0;
  std::error_code error;
  constexpr auto kOptions = fs::directory_options::skip_permission_denied;
  for (fs::recursive_directory_iterator at(folder, kOptions, error), end; at != end;
       at.increment(error)) {
    struct stat file = {};
    if (lstat(at->path().c_str(), &file) == 0 && !S_ISDIR(file.st_mode))
      bytes += file.st_blocks * kBlock;
  }
  return bytes;
}

/// Calls `visit` with each run below the folder that has a data folder, and with that.
void EachRunWithData(const fs::path& folder, const auto& visit) {
  std::error_code error;
  for (fs::recursive_directory_iterator at(folder, error), end; at != end; at.increment(error)) {
    if (at->path().filename() != kDataFolderFile) continue;
    const fs::path run = at->path().parent_path();
    if (const auto data = DataFolderOf(run)) visit(run, *data);
  }
}

/// No link is possible between two file systems.
void LinkToRun(const fs::path& folder, const fs::path& run) {
  const fs::path link = folder / kLinkOfRun;
  WriteFile(link, "This file tells Cleave that the run still needs its data folder.\n");
  std::error_code other_disk;
  fs::create_hard_link(link, run / kLinkOfRun, other_disk);
}

/// A place that cannot be looked at may still have the run.
KeptData FindRunOf(const fs::path& folder) {
  std::error_code error;
  const std::vector<fs::path> places = PlacesOfRun(folder);
  KeptData data = {folder, KeptData::kMissing, places.empty() ? "" : places.back()};
  if (hard_link_count(folder / kLinkOfRun, error) > 1 && !error) data.state = KeptData::kRenamed;
  for (const fs::path& place : places) {
    const fs::path file = place / kDataFolderFile;
    if (exists(file, error) ? ContentOfFile(file) == ContentOfFile(folder / kDataFolderFile)
                            : bool{error}) {
      data = {folder, KeptData::kFound, place};
    }
  }
  if (IsLockedByProcess(folder)) data.state = KeptData::kRunning;
  return data;
}

/// A server may have made folders that their owner cannot change.
void RemoveWhateverItsModes(const fs::path& path) {
  std::error_code error, ignored;
  fs::remove_all(path, error);
  if (!error) return;
  for (fs::recursive_directory_iterator at(path, error), end; at != end; at.increment(error)) {
    if (is_directory(at->symlink_status(ignored))) chmod(at->path().c_str(), S_IRWXU);
  }
  fs::remove_all(path, ignored);
}

void RemoveDataIn(const fs::path& folder) {
  std::error_code ignored;
  for (const auto& node : fs::directory_iterator(folder / "nodes", ignored)) {
    fs::remove_all(node.path() / "data", ignored);
    fs::remove_all(node.path() / "cores", ignored);
  }
  fs::remove_all(folder / "saved", ignored);
}

/// The large files go first, so that a removal that was stopped leaves a folder that is listed.
void RemoveDataFolder(const fs::path& folder) {
  for (const char* name : kFoldersOfServers) RemoveWhateverItsModes(folder / name);
  RemoveWhateverItsModes(folder);
}

}  // namespace

fs::path MakeDataFolder(const fs::path& run) try {
  fs::create_directories(run);
  const fs::path& root = MadeRootOfDataFolders();
  std::string name = root / (run.filename().string() + "-XXXXXX");
  if (mkdtemp(name.data()) == nullptr) ThrowErrno(root);
  const fs::path folder = name;
  LockUntilExit(folder);
  // The run's own commands must not inherit the variable.
  link(EnvironmentVariable(kParentVariable).c_str(), (folder / kLinkOfParent).c_str());
  unsetenv(kParentVariable);
  WriteFile(run / kDataFolderFile, LineNaming(folder));
  WriteFile(folder / kDataFolderFile, LineNaming(folder));
  LinkToRun(folder, run);
  AddPlaceOfRun(folder, run);
  return folder;
} catch (const std::system_error& error) {
  throw std::runtime_error(Format(
      "cannot make the folder for the servers' data: {}; choose another place with XDG_STATE_HOME",
      error.what()));
}

fs::path DataOfRun(const fs::path& run) { return DataFolderOf(run).value_or(run); }

uint64_t SizeOfServerData(const fs::path& run) {
  const auto folder = DataFolderOf(run);
  uint64_t bytes = 0;
  for (const char* name : kFoldersOfServers) bytes += folder ? BytesOnDisk(*folder / name) : 0;
  return bytes;
}

void RemoveServerData(const fs::path& run) {
  if (const auto folder = DataFolderOf(run)) RemoveDataFolder(*folder);
  RemoveDataIn(run);
  std::error_code ignored;
  for (const char* name : {kDataFolderFile, kLinkOfRun}) fs::remove(run / name, ignored);
}

void RemoveOnlyServerData(const fs::path& run) {
  const auto folder = DataFolderOf(run);
  if (!folder) return;
  for (const char* name : kFoldersOfServers) RemoveWhateverItsModes(*folder / name);
  const auto is_record = [](const fs::path& file) { return file.extension() == ".json"; };
  if (std::ranges::none_of(fs::directory_iterator(*folder), is_record)) RemoveServerData(run);
}

void RemoveRuns(const fs::path& folder) {
  std::vector<fs::path> folders;
  EachRunWithData(folder, [&](const fs::path&, const fs::path& data) { folders.push_back(data); });
  std::error_code ignored;
  fs::remove_all(folder, ignored);
  for (const fs::path& data : folders) {
    if (FindRunOf(data).state == KeptData::kMissing) RemoveDataFolder(data);
  }
}

void KeepDataOfRun(const fs::path& run) {
  if (const auto folder = DataFolderOf(run)) AddPlaceOfRun(*folder, run);
}

void KeepDataOfCopiedRuns(const fs::path& from, const fs::path& to) {
  EachRunWithData(from, [&](const fs::path& run, const fs::path& data) {
    AddPlaceOfRun(data, run == from ? to : to / run.lexically_relative(from));
    KeepDataForGood(run);
  });
}

void MoveRuns(const fs::path& from, const fs::path& to) {
  KeepDataOfCopiedRuns(from, to);
  fs::rename(from, to);
}

std::map<std::string, std::string> VariablesOfProvisionalData() try {
  static const std::string kFile = [] {
    std::string name = MadeRootOfDataFolders() / (Format("{}XXXXXX", kFileOfParent));
    const ScopedFd made(Checked(mkostemp(name.data(), O_CLOEXEC), name));
    LockUntilExit(name);
    return name;
  }();
  return {{kParentVariable, kFile}};
} catch (const std::system_error&) {
  return {};  // The child meets the same error, and explains it.
}

void KeepDataForGood(const fs::path& run) {
  if (const auto folder = DataFolderOf(run)) unlink((*folder / kLinkOfParent).c_str());
}

void FreeProvisionalData() {
  if (!IsOwnFolder(RootOfDataFolders())) return;
  std::error_code error, none;
  for (fs::directory_iterator at(RootOfDataFolders(), error), end; at != end; at.increment(error)) {
    const fs::path parent = at->is_directory(none) ? at->path() / kLinkOfParent : at->path();
    // The parent's last act may be to keep the data, so the link counts only after its end.
    if (!exists(parent, none) || IsLockedByProcess(parent) || !exists(parent, none)) continue;
    if (!at->is_directory(none) && at->path().filename().native().starts_with(kFileOfParent))
      unlink(parent.c_str());
    if (at->is_directory(none) && !IsLockedByProcess(*at)) RemoveDataFolder(*at);
  }
}

std::vector<KeptData> ListKeptData() {
  std::vector<KeptData> all;
  if (!IsOwnFolder(RootOfDataFolders())) return all;
  std::error_code gone;
  for (const fs::path& folder : fs::directory_iterator(RootOfDataFolders())) {
    if (!exists(folder / kPlacesOfRun, gone)) continue;
    KeptData& data = all.emplace_back(FindRunOf(folder));
    data.bytes = BytesOnDisk(folder);
    data.made = last_write_time(folder / kDataFolderFile, gone);
  }
  std::ranges::sort(all, {}, &KeptData::made);
  return all;
}

void FreeKeptData(const KeptData& data) {
  if (data.state == KeptData::kFound) RemoveServerData(data.run);
  RemoveDataFolder(data.folder);
}

}  // namespace cleave
