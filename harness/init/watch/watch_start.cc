// A script does not say when its cluster is complete. It is taken to be complete when every process
// that is no server waits for a child or for input, or when nothing new has happened for a while.
#include "harness/init/watch/watch_start.h"

#include <fcntl.h>
#include <sys/syscall.h>

#include <algorithm>

#include "harness/base/child_mounts.h"
#include "harness/base/read_file.h"
#include "harness/cluster/network/local_network.h"
#include "harness/cluster/view/file_view.h"
#include "harness/init/watch/shims.h"
#include "harness/init/watch/traced_shell.h"
#include "harness/run/nodes/socket_table.h"
#include "targets/common/user/private_fields.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

class StartWatcher {
 public:
  StartWatcher(const WatchedLines& watched, const TracedShell::Place& place)
      : watched_(watched), shell_(watched.lines, place, &seen_.programs) {}

  SeenStart Watch() {
    for (size_t line = 0; line < watched_.lines.size(); ++line) {
      if (line == 1) shell_.Follow(watched_.lead);
      shell_.StartNextLine();
      const auto began = news_ = WatchClock::now();
      do {
        shell_.Follow(kBetweenLooks);
        Look();
      } while (WatchClock::now() < std::min(news_ + Patience(line), began + kLongestBuild));
    }
    for (SeenProgram& program : seen_.programs) {
      std::erase_if(program.made_folders, [this](const fs::path& folder) {
        std::error_code none;
        return !fs::is_directory(shell_.Proc() + "/root" + folder.native(), none);
      });
    }
    QuoteLogsOfFailed();
    return seen_;
  }

 private:
  static constexpr std::chrono::milliseconds kBetweenLooks{50}, kMoment{250};
  static constexpr std::chrono::seconds kForPeers{3}, kLongestPause{12}, kSlowestServer{40},
      kLongestBuild{300};

  std::chrono::milliseconds Patience(size_t line) const {
    const bool begun = std::ranges::count(seen_.programs, line, &SeenProgram::line) > 0;
    if (!begun && !shell_.threads().empty()) return kSlowestServer;
    if (shell_.threads().size() <= 1) return kBetweenLooks;
    // A server may wait for its peers before it listens.
    if (line + 1 < watched_.lines.size() || !watched_.can_serve)
      return seen_.unfinished.empty() ? kBetweenLooks : kForPeers;
    std::set<int> missing(watched_.ports.begin(), watched_.ports.end());
    std::set<size_t> counts;
    for (const SeenServer& server : seen_.servers) {
      for (const int port : server.ports) missing.erase(port);
      counts.insert(server.ports.size());
    }
    const bool lacks = !missing.empty() || seen_.servers.empty();
    if (!seen_.unfinished.empty()) return lacks ? kSlowestServer : kLongestPause;
    if (lacks) return kLongestPause;
    // A server with fewer ports than another may be about to open the rest.
    return counts.size() > 1 ? kForPeers : kMoment;
  }

  /// Most scripts send a server's output to a file, which ends with the watch.
  void QuoteLogsOfFailed() {
    constexpr size_t kMostQuoted = 400;
    std::set<fs::path> quoted;
    for (const SeenProgram& program : seen_.programs) {
      if (program.status.value_or(0) == 0 || program.errors == seen_.programs[0].errors) continue;
      const fs::path log = shell_.Proc() + "/root" + program.errors.native();
      std::error_code none;
      if (!is_regular_file(log, none) || !quoted.insert(log).second) continue;
      const std::string text = ContentOfFile(log);
      if (text.empty()) continue;
      seen_.output += program.errors.filename().string() + ": " +
                      text.substr(text.size() - std::min(text.size(), kMostQuoted));
    }
  }

  void Look() {
    FindServers();
    const bool was_unfinished = !seen_.unfinished.empty();
    seen_.unfinished.clear();
    for (const auto& [pid, program] : shell_.threads()) {
      if (program < 0 || seen_.InServer(program)) continue;
      std::istringstream state(ContentOfFile("/proc/" + std::to_string(pid) + "/syscall"));
      int64_t call = 0;
      const bool blocked = static_cast<bool>(state >> call);
      if (blocked && (call == SYS_wait4 || call == SYS_waitid || call == SYS_read)) continue;
      seen_.unfinished.insert(program);
      const bool builds = !blocked && seen_.servers.empty() && watched_.can_serve;
      if (commands_.insert(seen_.programs[program].words).second || builds)
        news_ = WatchClock::now();
    }
    if (was_unfinished && seen_.unfinished.empty()) news_ = WatchClock::now();
  }

  /// The processes that listen on each address and port.
  std::map<std::pair<std::string, int>, std::set<pid_t>> Listeners() const {
    const std::string table = shell_.Proc() + "/net/tcp";
    std::map<fs::path, std::pair<std::string, int>> places;
    for (const auto& socket : ParseSocketTable(ContentOfFile(table) + ContentOfFile(table + "6"))) {
      if (socket.listens) places["socket:[" + socket.inode + "]"] = {socket.address, socket.port};
    }
    std::map<std::pair<std::string, int>, std::set<pid_t>> listeners;
    for (const auto& [pid, program] : shell_.threads()) {
      const bool is_process = syscall(SYS_tgkill, pid, pid, 0) == 0;
      if (program < 0 || !is_process) continue;
      std::error_code gone, closed;
      for (fs::directory_iterator at("/proc/" + std::to_string(pid) + "/fd", gone), end;
           !gone && at != end; at.increment(gone)) {
        const auto place = places.find(fs::read_symlink(*at, closed));
        if (place != places.end()) listeners[place->second].insert(pid);
      }
    }
    return listeners;
  }

  /// Programs that share a port are workers of the one that has started them all.
  void FindServers() {
    std::multimap<int, std::pair<int, pid_t>> ports;  // by program, so ancestors come first
    for (const auto& [place, pids] : Listeners()) {
      int program = shell_.threads().at(*pids.begin());
      for (const pid_t pid : pids) {
        while (!seen_.Descends(shell_.threads().at(pid), program))
          program = seen_.programs[program].parent;
      }
      if (program >= 0) ports.insert({program, {place.second, *pids.begin()}});
      if (ports_.insert(place.second).second) news_ = WatchClock::now();
    }
    std::vector<SeenServer>& servers = seen_.servers;
    servers.clear();
    for (const auto& port : ports) {
      auto server = std::ranges::find_if(
          servers, [&](const SeenServer& one) { return seen_.Descends(port.first, one.program); });
      if (server == servers.end()) server = servers.insert(server, SeenServer{port.first});
      server->ports.insert(port.second.first);
      server->processes.insert(port.second.second);
    }
    // A script forks its servers in order, but they race to execute their programs.
    std::ranges::sort(servers, {}, [this](const SeenServer& server) {
      return std::pair(seen_.programs[server.program].line, *server.processes.begin());
    });
  }

  const WatchedLines& watched_;
  SeenStart seen_;
  TracedShell shell_;
  WatchClock::time_point news_;  // when a port or a command was last seen for the first time
  std::set<int> ports_;
  std::set<std::vector<std::string>> commands_;
};

}  // namespace

SeenStart WatchStart(const WatchedLines& watched, const fs::path& scratch) {
  const fs::path log = scratch / "nodes/n1/server.log";
  create_directories(log.parent_path());
  const ScopedFd output(
      Checked(open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600), log));
  const PrivateFiles files = {.folder = fs::current_path(), .home = HomeOfUser(), .survey = true};
  const FileView view("watched", files, scratch, log.parent_path() / "data", nullptr, true);
  const ScopedFd mounts = MountsFor({{kViewVariable, "watched"}});
  const LocalNetwork network(1);
  const TracedShell::Place place = {mounts.get(), network.net_namespace(0), output.get(),
                                    files.folder};
  SeenStart seen = StartWatcher(watched, place).Watch();
  FoldShims(&seen);
  seen.output.insert(0, ContentOfFile(log));
  fs::remove(log);  // It may hold secrets that nobody knows yet.
  return seen;
}

}  // namespace cleave
