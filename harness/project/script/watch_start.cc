// A script does not say when its cluster is complete. It is taken to be complete when every process
// that is no server waits for a child or for input, or when nothing new has happened for a while.
#include "harness/project/script/watch_start.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <sys/syscall.h>

#include <algorithm>

#include "harness/base/child_mounts.h"
#include "harness/base/environment.h"
#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/base/split.h"
#include "harness/base/status.h"
#include "harness/base/suggest.h"
#include "harness/cluster/network/local_network.h"
#include "harness/cluster/network/net_namespace.h"
#include "harness/cluster/network/socket_lookup.h"
#include "harness/cluster/view/file_view.h"
#include "harness/project/script/find_servers.h"
#include "harness/project/script/traced_shell.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

/// A program is in the last of these states that any of its threads has.
enum class ThreadState : uint8_t {
  kIdle,   // as the spare threads of a runtime are, but perhaps with a timer
  kWaits,  // for a child, or for input
  kSleeps,
  kRuns
};

ThreadState StateOfThread(pid_t pid) {
  const std::string proc = Format("/proc/{}", pid);
  std::istringstream state(ContentOfFile(proc + "/syscall"));
  int64_t call = 0, first = 0;
  if (!(state >> call)) return ThreadState::kRuns;
  // A thread that waits for the tracer still shows the call from which it is returning.
  if (!ContentOfFile(proc + "/stat").contains(") S ")) return ThreadState::kRuns;
  if (call == SYS_wait4 || call == SYS_waitid) return ThreadState::kWaits;
  if (call == SYS_futex || call == SYS_epoll_pwait) return ThreadState::kIdle;
  if (call != SYS_read || !(state >> std::hex >> first)) return ThreadState::kSleeps;
  std::error_code closed;
  const bool of_server = fs::is_socket(Format("{}/fd/{}", proc, first), closed);
  return of_server ? ThreadState::kSleeps : ThreadState::kWaits;
}

SocketLookup LookupIn(int net_namespace) {
  const InNetNamespace inside(net_namespace);
  return {};
}

class StartWatcher {
 public:
  StartWatcher(const WatchedLines& watched, const TracedShell::Place& place)
      : watched_(watched),
        sockets_(LookupIn(place.network)),
        shell_(watched.lines, place, &seen_) {}

  SeenStart Watch() {
    for (size_t line = 0; line < watched_.lines.size(); ++line) {
      if (line == 1) shell_.Follow(watched_.lead);
      shell_.StartNextLine();
      const auto began = news_ = WatchClock::now();
      // On a busy machine, time may pass without any look.
      WatchClock::time_point looked;
      do {
        shell_.Follow(kBetweenLooks);
        looked = WatchClock::now();
        Look();
      } while (looked < std::min(news_ + Patience(line), began + TimeOfLine()));
    }
    if (LacksServer() && MayStillListen())
      seen_.waited = std::chrono::floor<std::chrono::seconds>(WatchClock::now() - news_);
    for (SeenProgram& program : seen_.programs) {
      std::error_code none;
      program.is_gone =
          !fs::exists(Format("{}/root{}", shell_.Proc(), program.executable.native()), none);
    }
    for (const SeenServer& server : seen_.servers) {
      SeenProgram& program = seen_.programs[server.program];
      const std::string file = Format("{}/root{}", shell_.Proc(), program.executable.native());
      if (!watched_.knows_servers) program.content = std::hash<std::string>()(ContentOfFile(file));
    }
    QuoteLogsOfFailed();
    if (watched_.stop_signal != 0) StopServers();
    return seen_;
  }

 private:
  static constexpr std::chrono::milliseconds kBetweenLooks{50}, kMoment{250};
  static constexpr std::chrono::seconds kForPeers{3}, kLongestPause{12}, kSlowestServer{40},
      kLongestStop{10}, kLongestScript{300}, kLongestBuild{1800};

  bool LacksServer() const {
    std::multiset<int> listening, wanted;
    for (const SeenServer& server : seen_.servers)
      listening.insert(server.ports.begin(), server.ports.end());
    for (const int port : watched_.ports) {
      if (watched_.knows_servers || !wanted.contains(port)) wanted.insert(port);
    }
    return listening.empty() || !std::ranges::includes(listening, wanted);
  }

  std::chrono::seconds TimeOfLine() const { return LacksServer() ? kLongestBuild : kLongestScript; }

  std::chrono::milliseconds Patience(size_t line) const {
    const bool begun = std::ranges::contains(seen_.programs, line, &SeenProgram::line);
    if (!begun && !shell_.threads().empty()) return kSlowestServer;
    if (shell_.threads().size() <= 1) return kBetweenLooks;
    // A server may wait for its peers before it listens.
    if (line + 1 < watched_.lines.size() || !watched_.can_serve)
      return seen_.unfinished.empty() ? kBetweenLooks : kForPeers;
    std::set<size_t> counts;
    for (const SeenServer& server : seen_.servers) counts.insert(server.ports.size());
    const bool lacks = LacksServer();
    // A launcher such as npm never seems to wait. Its own calls matter only for kept data.
    const auto launches = [this](int program) { return seen_.StartsServer(program); };
    const bool only_launchers = watched_.knows_servers && watched_.stop_signal == 0 &&
                                std::ranges::all_of(seen_.unfinished, launches);
    if (lacks && MayStillListen()) return std::max(kSlowestServer, watched_.start_timeout);
    if (!seen_.unfinished.empty()) return only_launchers ? kForPeers : kLongestPause;
    if (lacks) return kLongestPause;
    // A server with fewer ports than another may be about to open the rest.
    return counts.size() > 1 || found_.may_be_launcher ? kForPeers : kMoment;
  }

  /// A JVM opens its port for JMX long before that for clients.
  bool MayStillListen() const {
    const auto is_early = [this](const SeenServer& server) {
      return std::ranges::find_first_of(server.ports, watched_.ports) == server.ports.end();
    };
    return !seen_.unfinished.empty() || std::ranges::any_of(seen_.servers, is_early);
  }

  /// Most scripts send a server's output to a file, which ends with the watch.
  void QuoteLogsOfFailed() {
    constexpr size_t kMostQuoted = 400;
    std::set<fs::path> quoted;
    for (const SeenProgram& program : seen_.programs) {
      if (program.status.value_or(0) == 0 || program.errors == seen_.programs[0].errors) continue;
      const fs::path log = Format("{}/root{}", shell_.Proc(), program.errors.native());
      std::error_code none;
      if (!is_regular_file(log, none) || !quoted.insert(log).second) continue;
      const std::string text = ContentOfFile(log);
      if (text.empty()) continue;
      seen_.output += Format("{}: {}", program.errors.filename().string(),
                             text.substr(text.size() - std::min(text.size(), kMostQuoted)));
    }
  }

  void StopServers() {
    shell_.HoldAllButServers();
    for (const SeenServer& server : seen_.servers) {
      for (const pid_t pid : server.processes) kill(pid, watched_.stop_signal);
    }
    const auto serves = [this](const auto& thread) { return seen_.InServer(thread.second); };
    const auto end = WatchClock::now() + kLongestStop;
    while (std::ranges::any_of(shell_.threads(), serves) && WatchClock::now() < end)
      shell_.Follow(kBetweenLooks);
  }

  void Look() {
    constexpr int kLooksOfBuild = 20;
    NoteServers();
    const bool was_unfinished = !seen_.unfinished.empty();
    std::map<int, std::set<ThreadState>> states;
    for (const auto& [pid, program] : shell_.threads()) {
      if (program >= 0 && !seen_.InServer(program)) states[program].insert(StateOfThread(pid));
    }
    seen_.unfinished.clear();
    for (const auto& [program, of_threads] : states) {
      // A tool that supervises several servers, or calls them, may have more to do after a timer.
      const auto is_own = [&, tool = program](const SeenServer& server) {
        return seen_.Descends(server.program, tool);
      };
      const bool may_go_on = of_threads.contains(ThreadState::kIdle) &&
                             (std::ranges::count_if(seen_.servers, is_own) > 1 ||
                              !seen_.programs[program].called.empty());
      if (*of_threads.rbegin() == ThreadState::kWaits && !may_go_on) continue;
      const auto is_above = [&, one = program](int daemon) { return seen_.Descends(one, daemon); };
      if (std::ranges::none_of(found_.daemons, is_above)) seen_.unfinished.insert(program);
      int& looks = busy_looks_[program];
      looks = of_threads.contains(ThreadState::kRuns) ? looks + 1 : 0;
      const bool builds = looks >= kLooksOfBuild && watched_.can_serve;
      if (commands_.insert(seen_.programs[program].words).second || builds)
        news_ = WatchClock::now();
    }
    if (was_unfinished && seen_.unfinished.empty()) news_ = WatchClock::now();
  }

  /// The address of a socket, in the kernel's words, and its port.
  using Place = std::pair<std::array<uint32_t, 4>, int>;

  /// The processes that listen at each place.
  std::map<Place, std::set<pid_t>> Listeners() {
    std::map<fs::path, Place> places;
    for (const inet_diag_msg& socket : sockets_.Listeners(false)) {
      const auto* const words = socket.id.idiag_src;
      // The same address of IPv4 may be in a socket of either family.
      const bool mapped = socket.idiag_family == AF_INET6 && IN6_IS_ADDR_V4MAPPED(words);
      places[Format("socket:[{}]", socket.idiag_inode)] = {
          mapped ? Place::first_type{words[3]} : std::to_array(socket.id.idiag_src),
          ntohs(socket.id.idiag_sport)};
    }
    std::map<Place, std::set<pid_t>> listeners;
    for (const auto& [pid, program] : shell_.threads()) {
      const bool is_process = syscall(SYS_tgkill, pid, pid, 0) == 0;
      if (program < 0 || !is_process) continue;
      std::error_code gone, closed;
      for (fs::directory_iterator at(Format("/proc/{}/fd", pid), gone), end; !gone && at != end;
           at.increment(gone)) {
        const auto place = places.find(fs::read_symlink(*at, closed));
        if (place != places.end()) listeners[place->second].insert(pid);
      }
    }
    return listeners;
  }

  /// Programs that share a port are workers of the one that has started them all.
  void NoteServers() {
    std::vector<Listener> listeners;
    for (const auto& [place, pids] : Listeners()) {
      int program = shell_.threads().at(*pids.begin());
      for (const pid_t pid : pids) {
        while (!seen_.Descends(shell_.threads().at(pid), program))
          program = seen_.programs[program].parent;
      }
      if (program >= 0) listeners.push_back({program, place.second, *pids.begin()});
      if (ports_.insert(place.second).second) news_ = WatchClock::now();
    }
    found_ = FindServers(seen_, listeners, watched_.ports, watched_.knows_servers);
    seen_.servers = found_.servers;
    for (const SeenServer& server : seen_.servers)
      seen_.past_ports.insert(server.ports.begin(), server.ports.end());
  }

  const WatchedLines& watched_;
  SeenStart seen_;
  SocketLookup sockets_;
  TracedShell shell_;
  FoundServers found_;
  WatchClock::time_point news_;  // when a port or a command was last seen for the first time
  std::set<int> ports_;
  std::map<int, int> busy_looks_;  // in a row, by program
  std::set<std::vector<std::string>> commands_;
};

/// "" if the lines have started all that they should.
std::string WhatIsMissing(const SeenStart& seen, const WatchedLines& watched) {
  if (seen.servers.empty()) return "no server listens on a port of TCP";
  std::multiset<int> ports;
  std::set<size_t> serving;
  for (const SeenServer& server : seen.servers) {
    ports.insert(server.ports.begin(), server.ports.end());
    serving.insert(seen.programs[server.program].line);
  }
  for (const int port : watched.ports) {
    if (!ports.contains(port)) return Format("no server listens on port {}", port);
  }
  for (int i = 0; i < std::ssize(seen.programs); ++i) {
    const SeenProgram& program = seen.programs[i];
    if (program.status.value_or(0) == 0 || seen.InServer(i)) continue;
    const bool was_server = program.listened != WatchClock::time_point();
    if ((was_server && WIFEXITED(program.status.value_or(0))) || !serving.contains(program.line))
      return "a server has failed";
  }
  return "";
}

SeenStart WatchOnce(const WatchedLines& watched, const fs::path& scratch, const FileKeeper& keep) {
  const fs::path log = scratch / "nodes/n1/server.log";
  create_directories(log.parent_path());
  const ScopedFd output(
      Checked(open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600), log));
  PrivateFiles files = watched.files;
  files.survey = true;
  const fs::path disk = log.parent_path() / "data";
  const FileView view("watched", files, scratch, disk, nullptr, true);
  const ScopedFd mounts = MountsFor({{kViewVariable, "watched"}});
  const LocalNetwork network(1);
  const TracedShell::Place place = {mounts.get(), network.net_namespace(0), output.get(),
                                    files.folder, watched.variables};
  SeenStart seen = StartWatcher(watched, place).Watch();
  seen.output.insert(0, ContentOfFile(log));
  fs::remove(log);  // It may hold secrets that nobody knows yet.
  if (keep && WhatIsMissing(seen, watched).empty()) keep(seen, view.Changes(), disk);
  return seen;
}

}  // namespace

void ResolvePathThroughRun() {
  std::vector<std::string> folders;
  for (const std::string& folder : SplitAt(EnvironmentVariable("PATH"), ':')) {
    std::error_code none;
    const std::string real = std::filesystem::canonical(folder, none);
    folders.push_back(none || WhyHiddenFromNodes(folder).empty() ? folder : real);
  }
  if (!folders.empty()) setenv("PATH", Join(folders, ":").c_str(), 1);
}

SeenStart WatchStart(WatchedLines* watched, const fs::path& scratch, const FileKeeper& keep) {
  SeenStart seen = WatchOnce(*watched, scratch, keep);
  const bool may_need_lead =
      watched->can_serve && watched->lines.size() > 1 && !seen.servers.empty();
  if (!may_need_lead || WhatIsMissing(seen, *watched).empty()) return seen;
  watched->lead = std::chrono::seconds(3);
  return WatchOnce(*watched, scratch, keep);
}

Status CheckStarted(const SeenStart& seen, const WatchedLines& watched) {
  constexpr size_t kShownOutput = 1500;
  const std::string missing = WhatIsMissing(seen, watched);
  if (missing.empty()) return {};
  std::set<int> listening;
  for (const SeenServer& server : seen.servers)
    listening.insert(server.ports.begin(), server.ports.end());
  std::set<int> ended = seen.past_ports;
  std::erase_if(ended, [&](int port) { return listening.contains(port); });
  std::vector<std::string> facts;
  if (!listening.empty())
    facts.push_back(Format("Its servers listen on the ports {}", DumpJson(listening)));
  if (!ended.empty()) {
    facts.push_back(
        Format("Servers had listened on the ports {}, but have ended. If the command stops them "
               "itself, leave that part out",
               DumpJson(ended)));
  }
  if (seen.waited.count() > 0) {
    facts.push_back(Format("Cleave has stopped waiting after {} s without news{}",
                           seen.waited.count(),
                           watched.knows_servers ? R"(, which "start_timeout" can extend)" : ""));
  }
  if (seen.past_ports.empty()) facts.emplace_back("It has run without the internet");
  const std::string advice = Join(facts, ". ");
  return std::unexpected(Format("after the start command, {}. {}. {}", missing, advice,
                                EndOfOutput(seen, kShownOutput)));
}

std::string EndOfOutput(const SeenStart& seen, size_t bytes) {
  const std::string output = Redact(WithoutSecrets(seen.output));
  if (output.empty()) return "It has printed nothing.";
  return Format("Its output ends with:\n{}",
                output.substr(output.size() - std::min(output.size(), bytes)));
}

}  // namespace cleave
