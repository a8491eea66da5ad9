// See fleeting_data.h.
#include "harness/cluster/remote/agent/fleeting_data.h"

#include <unistd.h>

#include <algorithm>
#include <set>
#include <sstream>

#include "harness/base/format.h"
#include "harness/cluster/processes/namespace_processes.h"
#include "harness/cluster/remote/agent/store_identity.h"

namespace cleave {
namespace {

struct ListedMount {
  std::string device, root, path, options, type;
};

std::vector<ListedMount> MountsOf(pid_t pid) {
  std::vector<ListedMount> mounts;
  std::istringstream lines(ProcessFile(pid, "mountinfo"));
  for (std::string line, word; std::getline(lines, line);) {
    ListedMount& mount = mounts.emplace_back();
    std::istringstream fields(line);
    fields >> word >> word >> mount.device >> mount.root >> mount.path >> mount.options;
    while (fields >> word && word != "-") continue;
    fields >> mount.type;
    for (size_t at = 0; (at = mount.path.find("\\040", at)) != std::string::npos;) {
      mount.path.replace(at, 4, " ");
    }
  }
  return mounts;
}

/// A part of a file system in memory is a bind mount, and lives on where it came from.
bool IsFleeting(const ListedMount& mount) {
  const std::string folder = mount.path + "/";
  const bool of_kernel = folder.starts_with("/proc/") || folder.starts_with("/sys/") ||
                         (folder.starts_with("/dev/") && !folder.starts_with("/dev/shm/"));
  if (of_kernel || mount.path == "/" || !mount.options.starts_with("rw")) return false;
  if (mount.root.contains("/systemd-private-")) return true;  // PrivateTmp
  return mount.root == "/" &&
         (mount.type == "tmpfs" || mount.type == "ramfs" || mount.type == "overlay");
}

std::string DataIn(const std::vector<pid_t>& pids, const std::string& path,
                   const std::filesystem::path& agent_folder) {
  namespace fs = std::filesystem;
  const std::string root = Format("/proc/{}/root", pids.at(0));
  std::set<std::string> mounted;
  for (const ListedMount& mount : MountsOf(pids[0])) mounted.insert(mount.path);
  std::error_code error, ignored;
  fs::recursive_directory_iterator each(root + path, error);
  for (; !error && each != fs::recursive_directory_iterator(); each.increment(error)) {
    std::string seen = each->path().string().substr(root.size());
    if (IsMadeAnew(each->path().filename()) || seen == agent_folder || mounted.contains(seen)) {
      each.disable_recursion_pending();
    } else if (is_regular_file(each->symlink_status(ignored)) && each->file_size(ignored) > 0) {
      return seen;
    }
  }
  // Redis writes into its working directory, and may not have done so yet.
  for (const pid_t pid : pids) {
    const std::string cwd = fs::read_symlink(Format("/proc/{}/cwd", pid), ignored);
    if ((cwd + "/").starts_with(path + "/")) return "the store's working directory";
  }
  const bool vanished = error == std::errc::no_such_file_or_directory;
  return error && !vanished && error != std::errc::not_a_directory ? "files that Cleave cannot see"
                                                                   : "";
}

}  // namespace

bool IsMadeAnew(const std::string& name) {
  for (const char* end : {".pid", ".lock", ".so"}) {
    if (name.ends_with(end)) return true;
  }
  for (const char* begin : {"cleave-agent", "hsperfdata_", "PostgreSQL.", "sem."}) {
    if (name.starts_with(begin)) return true;
  }
  return name == ".containerenv" || name == "secrets";
}

Json FleetingMounts(const std::vector<pid_t>& pids, bool with_agent,
                    const std::filesystem::path& folder) {
  std::set<std::string> lasting, seen;
  for (const ListedMount& mount : MountsOf(getpid())) {
    if (!with_agent) lasting.insert(mount.device + mount.root);
  }
  Json found = Json::array();
  const std::vector<ListedMount> mounts = MountsOf(pids.at(0));
  if (mounts.empty()) throw std::runtime_error("the mounts of the store cannot be read");
  for (const ListedMount& mount : mounts) {
    if (!IsFleeting(mount) || lasting.contains(mount.device + mount.root)) continue;
    if (!seen.insert(mount.path).second) continue;
    found.push_back({{"path", mount.path}, {"data", DataIn(pids, mount.path, folder)}});
  }
  return found;
}

bool ContainerEndsWith(pid_t pid) {
  const std::string first = ProcessFile(1, "comm");
  for (const std::string stays :
       {"systemd", "init", "supervisord", "runsvdir", "s6-svscan", "sleep", "tail", "pause"}) {
    if (first == stays + "\n") return false;
  }
  // What `exec` has started has no parent in the container.
  while (pid > 1) pid = StatOf(pid).value_or(ProcessStat{}).parent;
  return pid == 1;
}

}  // namespace cleave
