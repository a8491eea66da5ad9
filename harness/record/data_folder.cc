// See data_folder.h.
#include "harness/record/data_folder.h"

#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <optional>
#include <vector>

#include "harness/base/environment.h"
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
/// An empty file with the time since which no command has found the run.
constexpr char kRunWasMissed[] = "missed";
constexpr std::chrono::days kKeptForMissedRun(30);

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

bool IsUnread(const fs::path& file) {
  struct stat status = {};
  return stat(file.c_str(), &status) == 0 && status.st_atime == 0;
}

void MarkUnread(const fs::path& file) {
  const timespec times[] = {{0, 0}, {0, UTIME_OMIT}};
  utimensat(AT_FDCWD, file.c_str(), times, 0);
}

/// Copies the file as cp and mv do. A mount with noatime leaves no trace of that, and neither does
/// a file system that clones the blocks.
bool CopiesLeaveTrace(const fs::path& file) {
  MarkUnread(file);
  const ScopedFd from(open(file.c_str(), O_RDONLY | O_CLOEXEC));
  const ScopedFd to(open(file.parent_path().c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600));
  if (to.get() >= 0 && ioctl(to.get(), FICLONE, from.get()) != 0) ContentOfFile(file);
  const bool traced = !IsUnread(file);
  utimensat(AT_FDCWD, file.c_str(), nullptr, 0);
  return traced;
}

/// No link is possible between two file systems.
void LinkToRun(const fs::path& folder, const fs::path& run) {
  const fs::path link = folder / kLinkOfRun;
  WriteFile(link, "This file tells Cleave that the run still needs its data folder.\n");
  std::error_code other_disk;
  fs::create_hard_link(link, run / kLinkOfRun, other_disk);
  if (!other_disk && CopiesLeaveTrace(link)) MarkUnread(link);
}

/// A place that cannot be looked at may still have the run.
bool HasRun(const fs::path& folder) {
  std::error_code error;
  if (hard_link_count(folder / kLinkOfRun, error) > 1 && !error) return true;
  const std::vector<fs::path> places = PlacesOfRun(folder);
  // Without a list, the folder is just being made.
  return places.empty() || std::ranges::any_of(places, [&](const fs::path& place) {
           const fs::path file = place / kDataFolderFile;
           if (!exists(file, error)) return bool{error};
           return ContentOfFile(file) == ContentOfFile(folder / kDataFolderFile);
         });
}

/// Notes when the run was first missed.
bool IsNeedless(const fs::path& folder) {
  const fs::path missed = folder / kRunWasMissed;
  std::error_code error;
  if (HasRun(folder)) {
    fs::remove(missed, error);
    return false;
  }
  if (IsUnread(folder / kLinkOfRun)) return true;
  if (!exists(missed, error)) std::ofstream(missed).flush();
  const auto since = last_write_time(missed, error);
  return !error && fs::file_time_type::clock::now() > since + kKeptForMissedRun;
}

void RemoveDataIn(const fs::path& folder) {
  std::error_code ignored;
  for (const auto& node : fs::directory_iterator(folder / "nodes", ignored)) {
    fs::remove_all(node.path() / "data", ignored);
    fs::remove_all(node.path() / "cores", ignored);
  }
  fs::remove_all(folder / "saved", ignored);
}

/// The large files go first, so that the next command finishes a removal that was stopped.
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
  WriteFile(folder / kDataFolderFile, LineNaming(folder));
  LinkToRun(folder, run);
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
  for (const char* name : {kDataFolderFile, kLinkOfRun}) fs::remove(run / name, ignored);
}

void KeepDataOfRun(const fs::path& run) {
  if (const auto folder = DataFolderOf(run)) AddPlaceOfRun(*folder, run);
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
    if (IsNeedless(*at)) RemoveDataFolder(*at);
  }
}

}  // namespace cleave
