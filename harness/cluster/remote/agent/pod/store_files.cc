// See store_files.h.
#include "harness/cluster/remote/agent/pod/store_files.h"

#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <tuple>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/cluster/processes/namespace_processes.h"
#include "harness/cluster/remote/agent/fleeting_data.h"
#include "harness/cluster/remote/agent/store_identity.h"

namespace cleave {
namespace {

/// A write-ahead log may look like this too, so such a file is only weak evidence.
bool LooksLikeLog(const std::string& path) {
  for (const char* part : {".log", "/LOG", "/log/", "/logs/"}) {
    if (path.contains(part)) return true;
  }
  return path.ends_with(".err") || path.ends_with(".out");
}

/// Seconds since the epoch.
double WhenProcessBegan(pid_t pid) {
  const auto now = [](clockid_t clock) {
    timespec time = {};
    clock_gettime(clock, &time);
    return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) / 1e9;
  };
  const auto ticks = static_cast<double>(StatOf(pid).value_or(ProcessStat{}).started);
  return now(CLOCK_REALTIME) - now(CLOCK_BOOTTIME) +
         ticks / static_cast<double>(sysconf(_SC_CLK_TCK));
}

class StoreFileList {
 public:
  StoreFileList(pid_t first, std::vector<std::string> places)
      : root_(Format("/proc/{}/root", first)),
        began_(WhenProcessBegan(first)),
        places_(std::move(places)) {}

  void AddProcess(pid_t pid) {
    const std::filesystem::path folder = Format("/proc/{}", pid);
    std::error_code error, gone;
    const std::string cwd = read_symlink(folder / "cwd", error);
    if (error == std::errc::permission_denied) {
      throw std::runtime_error("the store's processes belong to another user");
    }
    if (error) return;  // It has ended.
    if (Add(cwd, "cwd")) AddChanged(cwd, false);
    std::filesystem::directory_iterator each(folder / "fd", error);
    for (; !error && each != std::filesystem::directory_iterator(); each.increment(error)) {
      struct stat link = {}, file = {};
      const char* name = each->path().c_str();
      const bool writes = lstat(name, &link) == 0 && (link.st_mode & S_IWUSR) != 0;
      if (!writes || stat(name, &file) != 0 || !S_ISREG(file.st_mode)) continue;
      const bool stream = std::strtol(each->path().filename().c_str(), nullptr, 10) <= 2;
      if (file.st_nlink > 0 && !stream) AddFile(read_symlink(each->path(), gone), "open");
    }
  }

  void AddChanged(const std::string& folder, bool below) {
    constexpr int kMostEntries = 20'000;
    std::error_code error;
    std::filesystem::recursive_directory_iterator each(
        root_ + folder, std::filesystem::directory_options::skip_permission_denied, error);
    for (int seen = 0; !error && each != end(each) && ++seen < kMostEntries;
         each.increment(error)) {
      if (!below) each.disable_recursion_pending();
      struct stat file = {};
      if (lstat(each->path().c_str(), &file) != 0 || !S_ISREG(file.st_mode)) continue;
      const double changed = static_cast<double>(file.st_mtim.tv_sec) +
                             static_cast<double>(file.st_mtim.tv_nsec) / 1e9;
      if (file.st_size == 0 || changed < began_) continue;
      AddFile(each->path().string().substr(root_.size()), "changed");
    }
  }

  Json Examples() const {
    Json files = Json::array();
    for (const auto& [kind, path] : examples_) {
      files.push_back({{"path", path}, {"how", std::get<0>(kind)}});
    }
    return files;
  }

 private:
  void AddFile(const std::string& path, const char* how) {
    if (LiesIn(path, "/proc") || LiesIn(path, "/sys") || LiesIn(path, "/dev")) return;
    for (const std::filesystem::path& name : std::filesystem::path(path)) {
      if (IsMadeAnew(name)) return;
    }
    Add(path, LooksLikeLog(path) ? "log" : how);
  }

  /// Returns whether it is the first of its kind.
  bool Add(const std::string& path, const std::string& how) {
    std::string place;
    for (const std::string& each : places_) {
      if (LiesIn(path, each) && each.size() > place.size()) place = each;
    }
    return examples_.try_emplace({how, place, LiesInScratchFolder(path)}, path).second;
  }

  const std::string root_;
  const double began_;
  const std::vector<std::string> places_;
  std::map<std::tuple<std::string, std::string, bool>, std::string> examples_;
};

}  // namespace

Json FilesOfStore(const std::vector<pid_t>& pids, const std::vector<std::string>& places) {
  if (pids.empty()) throw std::runtime_error("the runtime does not show the store's processes");
  StoreFileList list(pids[0], places);
  for (const pid_t pid : pids) list.AddProcess(pid);
  for (const std::string& place : places) list.AddChanged(place, true);
  return list.Examples();
}

int ReportFilesOfStore(const std::string& id, const std::vector<std::string>& places) {
  std::vector<pid_t> pids = AllProcesses();
  std::erase_if(pids, [&](pid_t pid) { return !ProcessFile(pid, "cgroup").contains(id); });
  std::ranges::sort(pids);
  Json report;
  try {
    report["files"] = FilesOfStore(pids, places);
  } catch (const std::runtime_error& error) {
    report = {{"hidden", error.what()}};
  }
  return std::ofstream("/dev/termination-log") << DumpJson(report) << std::flush ? 0 : 1;
}

}  // namespace cleave
