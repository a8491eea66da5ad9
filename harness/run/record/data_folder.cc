// See data_folder.h.
#include "harness/run/record/data_folder.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>
#include <optional>

#include "harness/base/environment.h"
#include "harness/base/read_file.h"
#include "harness/base/scoped_fd.h"
#include "harness/base/write_file.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

/// The paths that the run has had, each ended by a zero byte.
constexpr char kPlacesOfRun[] = "places";
/// The identity of the mount that has the run, and in a second line its path.
constexpr char kMountOfRun[] = "mount";
constexpr std::chrono::days kKeptUnseen(30);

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
    return fs::path("/var/tmp/cleave-data-" + std::to_string(geteuid()));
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

void AddPlaceOfRun(const fs::path& folder, const fs::path& run) {
  std::ofstream(folder / kPlacesOfRun, std::ios::app) << absolute(run).string() + '\0';
}

std::string IdentityOfFolder(const fs::path& folder) {
  struct stat status = {};
  stat(folder.c_str(), &status);
  return std::to_string(status.st_dev) + ":" + std::to_string(status.st_ino);
}

fs::path MountPointOf(fs::path folder) {
  const auto is_top = [](const fs::path& path) {
    struct statx own = {}, parent = {};
    statx(AT_FDCWD, path.c_str(), 0, 0, &own);
    statx(AT_FDCWD, path.parent_path().c_str(), 0, 0, &parent);
    return (own.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0 ||
           own.stx_dev_major != parent.stx_dev_major || own.stx_dev_minor != parent.stx_dev_minor;
  };
  while (folder.has_relative_path() && !is_top(folder)) folder = folder.parent_path();
  return folder;
}

/// The run may be on a disk that is not mounted, or in another container with the same home. It
/// may also have gone with a tmpfs, so its data is not kept for ever.
bool MayHaveUnseenRun(const fs::path& folder) {
  std::ifstream in(folder / kMountOfRun);
  std::string identity, mount;
  std::getline(std::getline(in, identity), mount, '\0');
  std::error_code gone;
  const auto written = last_write_time(folder / kMountOfRun, gone);
  return !gone && IdentityOfFolder(mount) != identity &&
         fs::file_time_type::clock::now() < written + kKeptUnseen;
}

/// A place that cannot be looked at may still have the run.
bool HasRun(const fs::path& folder) {
  const fs::path own = folder / kDataFolderFile;
  std::error_code error;
  if (hard_link_count(own, error) > 1 && !error) return true;
  std::ifstream places(folder / kPlacesOfRun);
  bool listed = false;
  for (std::string place; std::getline(places, place, '\0'); listed = true) {
    const fs::path file = fs::path(place) / kDataFolderFile;
    if (exists(file, error) ? ContentOfFile(file) == ContentOfFile(own) : bool{error}) return true;
  }
  return !listed || MayHaveUnseenRun(folder);  // Without a list, it is just being made.
}

void RemoveDataIn(const fs::path& folder) {
  std::error_code ignored;
  for (const auto& node : fs::directory_iterator(folder / "nodes", ignored)) {
    fs::remove_all(node.path() / "data", ignored);
    fs::remove_all(node.path() / "cores", ignored);
  }
  fs::remove_all(folder / "saved", ignored);
}

/// The list of places goes last, so that the next command finishes a removal that was stopped.
void RemoveDataFolder(const fs::path& folder) {
  RemoveDataIn(folder);
  std::error_code ignored;
  fs::remove_all(folder, ignored);
}

}  // namespace

fs::path MakeDataFolder(const fs::path& run) try {
  const fs::path& root = RootOfDataFolders();
  for (const fs::path& parent : {run, root.parent_path()}) fs::create_directories(parent);
  if (mkdir(root.c_str(), 0700) != 0 && errno != EEXIST) ThrowErrno(root);
  if (!IsOwnFolder(root)) ThrowErrno(root, EACCES);
  std::string name = root / (run.filename().string() + "-XXXXXX");
  if (mkdtemp(name.data()) == nullptr) ThrowErrno(root);
  const fs::path folder = name;
  WriteFile(run / kDataFolderFile, LineNaming(folder));
  std::error_code other_disk;
  fs::create_hard_link(run / kDataFolderFile, folder / kDataFolderFile, other_disk);
  if (other_disk) {
    WriteFile(folder / kDataFolderFile, LineNaming(folder));
    const fs::path mount = MountPointOf(fs::canonical(run));
    WriteFile(folder / kMountOfRun, IdentityOfFolder(mount) + "\n" + mount.string());
  }
  AddPlaceOfRun(folder, run);
  return folder;
} catch (const std::system_error& error) {
  throw std::runtime_error(std::string("cannot make the folder for the servers' data: ") +
                           error.what() + "; choose another place with XDG_STATE_HOME");
}

fs::path DataOfRun(const fs::path& run) { return DataFolderOf(run).value_or(run); }

void RemoveServerData(const fs::path& run) {
  if (const auto folder = DataFolderOf(run)) RemoveDataFolder(*folder);
  RemoveDataIn(run);
  std::error_code ignored;
  fs::remove(run / kDataFolderFile, ignored);
}

void KeepDataOfCopiedRuns(const fs::path& from, const fs::path& to) {
  std::error_code error;
  for (fs::recursive_directory_iterator at(from, error), end; at != end; at.increment(error)) {
    if (at->path().filename() != kDataFolderFile) continue;
    const fs::path run = at->path().parent_path();
    if (const auto folder = DataFolderOf(run)) {
      AddPlaceOfRun(*folder, to / run.lexically_relative(from));
    }
  }
}

void MoveRuns(const fs::path& from, const fs::path& to) {
  KeepDataOfCopiedRuns(from, to);
  fs::rename(from, to);
}

void FreeDataOfDeletedRuns() {
  if (!IsOwnFolder(RootOfDataFolders())) return;
  std::error_code error;
  for (fs::directory_iterator at(RootOfDataFolders(), error), end; at != end; at.increment(error)) {
    // A run that was being moved at the first look has its new place at the second.
    if (!HasRun(*at) && !HasRun(*at)) RemoveDataFolder(*at);
  }
}

}  // namespace cleave
