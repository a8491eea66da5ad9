// See running_store.h.
#include "harness/cluster/remote/agent/running_store.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <thread>

#include "harness/base/child_process.h"
#include "harness/base/format.h"
#include "harness/base/scoped_fd.h"
#include "harness/base/status.h"
#include "harness/cluster/processes/namespace_processes.h"
#include "harness/cluster/remote/agent/store_identity.h"

namespace cleave {
namespace {

/// A zombie whose other threads are still ending holds its ports and locks.
bool StillThere(const std::optional<ProcessStat>& process) {
  return process && ((process->state != 'Z' && process->state != 'X') || process->threads > 1);
}

/// A process that is younger than the file has only inherited the pid of a dead server.
std::vector<pid_t> PidOfFile(const std::string& path) {
  constexpr int kSlackSeconds = 3;
  pid_t pid = 0;
  struct stat file = {};
  if (stat(path.c_str(), &file) != 0 || !S_ISREG(file.st_mode)) return {};
  std::ifstream(path) >> pid;
  const std::optional<ProcessStat> process = StatOf(pid);
  if (!process) return {};
  timespec up = {};
  clock_gettime(CLOCK_BOOTTIME, &up);
  const int64_t started = time(nullptr) - up.tv_sec + process->started / sysconf(_SC_CLK_TCK);
  if (started > file.st_mtime + kSlackSeconds) return {};
  return {pid};
}

/// The cgroup of the system's unit is in slices only. A user's or a container's unit may have the
/// same name, but lies within another unit.
bool IsInUnit(pid_t pid, const std::string& unit) {
  std::ifstream groups(Format("/proc/{}/cgroup", pid));
  for (std::string line; std::getline(groups, line);) {
    std::istringstream path(line.substr(line.find('/') + 1));
    std::string part;
    while (std::getline(path, part, '/') && part.ends_with(".slice")) continue;
    if (part == unit) return true;
  }
  return false;
}

bool IsOnPath(const std::string& program) {
  return access(FindUserProgram(program).c_str(), X_OK) == 0;
}

Status CheckCanStartUnit(const std::string& unit) {
  if (geteuid() != 0) return std::unexpected("only root can start a unit");
  std::error_code missing;
  for (const std::string folder : {"/etc/systemd/system/", "/run/systemd/system/"}) {
    if (std::filesystem::read_symlink(folder + unit, missing) != "/dev/null") continue;
    return std::unexpected(Format("{} is masked, so systemd would not start it again", unit));
  }
  if (!std::filesystem::exists("/run/systemd/transient/" + unit, missing)) return {};
  return std::unexpected(
      Format("{} is transient, and would vanish with its processes: add \"start\"", unit));
}

/// The server must keep no descriptor of the agent: not its link, its lock or its firewall table.
[[noreturn]] void ExecuteDetached(char* const* argv) {
  setsid();
  if (fork() != 0) _exit(0);
  const int nothing = open("/dev/null", O_RDWR);
  for (int stream = 0; stream < 3; ++stream) dup2(nothing, stream);
  closefrom(3);
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
  signal(SIGPIPE, SIG_DFL);
  execvp(argv[0], argv);
  _exit(127);
}

/// Distributions differ in the default, so only logind knows it. Without D-Bus, its files must do.
SafetyAnswer LogindKillsThisSession() {
  const bool in_session = ProcessFile(getpid(), "cgroup").contains("/session-");
  if (!in_session) return SafetyAnswer::No();
  constexpr const char* kAsk = R"sh({
    busctl --timeout 2 get-property org.freedesktop.login1 /org/freedesktop/login1 \
      org.freedesktop.login1.Manager KillUserProcesses ||
    grep -h '^ *KillUserProcesses' /etc/systemd/logind.conf /etc/systemd/logind.conf.d/*.conf
    } 2>/dev/null </dev/null | tail -n 1)sh";
  const std::unique_ptr<FILE, int (*)(FILE*)> answer(popen(kAsk, "re"), pclose);
  char line[100] = {};
  if (!answer || std::fgets(line, sizeof line, answer.get()) == nullptr) {
    return SafetyAnswer::CannotTell("logind does not say whether it has KillUserProcesses");
  }
  const std::string text = line;
  const bool kills = std::ranges::any_of(std::array{"true\n", "yes\n", "on\n", "1\n"},
                                         [&](const char* end) { return text.ends_with(end); });
  return kills ? SafetyAnswer::Yes("logind has KillUserProcesses") : SafetyAnswer::No();
}

bool CanLeaveSession() { return geteuid() == 0 && IsOnPath("systemd-run"); }

bool HoldsWithin(int seconds, const std::function<bool()>& holds) {
  for (int look = 0; look < 20 * seconds; ++look) {
    if (holds()) return true;
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
  return false;
}

}  // namespace

AdoptedStore::AdoptedStore(Json description) : description_(std::move(description)) {
  for (const Json& process : description_.value("known", Json::array())) {
    known_[process.at(0).get<pid_t>()] = process.at(1).get<int64_t>();
  }
}

Json AdoptedStore::Describe() const {
  Json description = description_;
  description["known"] = known_;
  return description;
}

std::vector<pid_t> AdoptedStore::Named() const {
  if (description_.contains("pid_1")) return {1};
  if (description_.contains("pid_file")) {
    std::vector<pid_t> pids = PidOfFile(description_.value("pid_file", ""));
    if (pids.empty() || Lives(pids[0]) || !description_.contains("program")) return pids;
    const bool successor = description_.at("program") == ProcessFile(pids[0], "comm") &&
                           StatOf(pids[0]).value_or(ProcessStat{}).started >=
                               description_.value("confirmed", int64_t{0});
    if (!successor && !CheckIsTheStore(description_, pids)) pids.clear();
    return pids;
  }
  const std::string unit = description_.value("unit", "");
  if (unit.empty()) return {};
  std::vector<pid_t> pids = AllProcesses();
  std::erase_if(pids, [&](pid_t pid) { return !IsInUnit(pid, unit); });
  return pids;
}

void AdoptedStore::Confirm() {
  const std::vector<pid_t> pids = Pids();
  if (pids.empty()) return;
  description_["program"] = ProcessFile(pids[0], "comm");
  description_["confirmed"] = StatOf(getpid()).value_or(ProcessStat{}).started;
}

bool AdoptedStore::Lives(pid_t pid) const {
  const std::optional<ProcessStat> process = StatOf(pid);
  return process && StillThere(process) && known_.contains(pid) &&
         known_.at(pid) == process->started;
}

/// Children stay known when their parent has died.
std::vector<pid_t> AdoptedStore::Pids() {
  std::erase_if(known_, [this](const auto& process) { return !Lives(process.first); });
  const std::vector<pid_t> named = Named();
  std::map<std::pair<int64_t, pid_t>, pid_t> parents;  // the oldest process first
  for (const pid_t pid : AllProcesses()) {
    const std::optional<ProcessStat> process = StatOf(pid);
    if (process && StillThere(process)) parents[{process->started, pid}] = process->parent;
  }
  std::vector<pid_t> pids;
  for (const auto& [process, parent] : parents) {
    const auto [started, pid] = process;
    if (known_.contains(pid) || known_.contains(parent) || std::ranges::contains(named, pid)) {
      known_[pid] = started;
      pids.push_back(pid);
    }
  }
  return pids;
}

Status AdoptedStore::CheckCanStart() const {
  if (description_.contains("start")) {
    const std::string program = description_.at("start").at(0);
    if (IsOnPath(program)) return {};
    return std::unexpected(Format("it has no program {} to start the store again", program));
  }
  if (description_.contains("unit")) return CheckCanStartUnit(description_.value("unit", ""));
  return std::unexpected("\"running\" has no \"start\", so the store could not be started again");
}

SafetyAnswer AdoptedStore::DiesWithLogin() const {
  if (!description_.contains("start") || CanLeaveSession()) return SafetyAnswer::No();
  return LogindKillsThisSession();
}

void AdoptedStore::Launch() const {
  std::vector<std::string> words = description_.value("start", std::vector<std::string>());
  if (words.empty()) {
    // Without the reset, systemd refuses the sixth start in ten seconds.
    words = {"sh", "-c", R"(systemctl reset-failed -- "$0"; exec systemctl start -- "$0")",
             description_.value("unit", "")};
  } else if (const char* user = std::getenv("SUDO_USER"); user != nullptr && geteuid() == 0) {
    // As root, the server would leave files that its usual user cannot write.
    words.insert(words.begin(), {"sudo", "-n", "-H", "-u", user, "--"});
  }
  if (description_.contains("start") && CanLeaveSession() &&
      LogindKillsThisSession().kind() != SafetyAnswer::Kind::kNo) {
    // A store that lives until the logout is better than none.
    words.insert(words.begin(), {"sh", "-c", R"(s='systemd-run --scope --quiet --'
        $s true && exec $s "$@"; exec "$@")",
                                 "sh"});
  }
  std::vector<char*> argv(words.size() + 1);
  std::ranges::transform(words, argv.begin(), [](std::string& word) { return word.data(); });
  const pid_t child = Checked(fork(), "fork");
  if (child == 0) ExecuteDetached(argv.data());
  waitpid(child, nullptr, 0);
}

std::string ContinueStore(const Json& description) {
  bool stopped = false;
  for (const ProcessState& process : StatesOfProcesses(AdoptedStore(description).Pids())) {
    stopped = stopped || process.state == 'T';
    if (kill(process.pid, SIGCONT) != 0 && errno != ESRCH) ThrowErrno("continuing the store");
  }
  return stopped ? "continued the paused store" : "";
}

std::string RestartStore(const Json& description) {
  AdoptedStore store(description);
  const std::vector<pid_t> ending = description.value("ending", std::vector<pid_t>());
  const auto lives = [&](pid_t pid) { return store.Lives(pid); };
  const auto ended = [&] { return std::ranges::none_of(ending, lives); };
  const auto runs = [&] { return !store.Pids().empty(); };
  if (!HoldsWithin(4, ended)) {  // A slow shutdown would end later, with nobody to start the store.
    for (const pid_t pid : ending) {
      if (lives(pid)) kill(pid, SIGKILL);
    }
  }
  if (ending.empty() && HoldsWithin(5, runs)) return "";
  if (!HoldsWithin(2, std::not_fn(runs))) return "";  // It survived, or its supervisor started it.
  store.Launch();
  if (!HoldsWithin(15, runs))
    throw std::runtime_error("the store does not start; start it by hand");
  return "started the store again";
}

}  // namespace cleave
