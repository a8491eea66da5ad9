// Finds the processes of a pid namespace in /proc: see proc(5).
#include "harness/cluster/processes/namespace_processes.h"

#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>
#include <stdexcept>
#include <thread>

#include "harness/base/read_file.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

/// The numbers that name the entries of a directory of /proc: processes, or threads of one.
std::vector<pid_t> Numbers(const fs::path& directory) {
  std::vector<pid_t> numbers;
  std::error_code gone;
  for (fs::directory_iterator entry(directory, gone), end; !gone && entry != end;
       entry.increment(gone)) {
    const std::string name = entry->path().filename();
    if (name.find_first_not_of("0123456789") == std::string::npos)
      numbers.push_back(std::stoi(name));
  }
  std::sort(numbers.begin(), numbers.end());
  return numbers;
}

fs::path Proc(pid_t pid) { return fs::path("/proc") / std::to_string(pid); }

std::optional<ino_t> PidNamespace(pid_t pid) {
  struct stat status;
  if (stat((Proc(pid) / "ns/pid").c_str(), &status) < 0) return std::nullopt;
  return status.st_ino;
}

/// The fields after "PID (NAME) ", where NAME may hold anything; nothing for a thread that is gone.
std::optional<ProcessStat> ReadStat(const fs::path& task) {
  const std::string text = ContentOfFile(task / "stat");
  const size_t end = text.rfind(") ");
  if (end == std::string::npos) return std::nullopt;
  char state = 0;
  long user = 0, system = 0, pages = 0, started = 0;
  int parent = 0, threads = 0;
  const int fields =
      sscanf(text.c_str() + end + 2,
             "%c %d %*s %*s %*s %*s %*s %*s %*s %*s %*s %ld %ld %*s %*s %*s %*s %d %*s %ld %*s %ld",
             &state, &parent, &user, &system, &threads, &started, &pages);
  if (fields != 7) return std::nullopt;
  static const long kTicks = sysconf(_SC_CLK_TCK), kPage = sysconf(_SC_PAGESIZE);
  return ProcessStat{state,
                     std::chrono::nanoseconds((user + system) * (1'000'000'000 / kTicks)),
                     static_cast<uint64_t>(pages) * kPage,
                     parent,
                     threads,
                     started};
}

/// The process, with the state of a thread that is not stopped if there is one.
std::optional<ProcessStat> StatOfAllThreads(pid_t pid) {
  std::optional<ProcessStat> process = StatOf(pid);
  if (!process || process->state != 'T') return process;
  for (pid_t thread : Numbers(Proc(pid) / "task")) {
    const auto other = ReadStat(Proc(pid) / "task" / std::to_string(thread));
    if (!other || other->state == 'T') continue;
    process->state = other->state;
    break;
  }
  return process;
}

std::string CommandOf(pid_t pid) {
  std::string command = ContentOfFile(Proc(pid) / "cmdline");
  while (!command.empty() && command.back() == '\0') command.pop_back();
  std::replace(command.begin(), command.end(), '\0', ' ');
  if (!command.empty()) return command;
  command = ContentOfFile(Proc(pid) / "comm");
  if (!command.empty()) command.pop_back();  // its newline
  return command;
}

std::vector<pid_t> Members(pid_t init) {
  const std::optional<ino_t> wanted = PidNamespace(init);
  if (!wanted) return {};
  std::vector<pid_t> members = ProcessesIn(*wanted);
  std::erase(members, init);
  return members;
}

}  // namespace

std::vector<pid_t> ProcessesIn(ino_t pid_namespace) {
  std::vector<pid_t> members;
  for (pid_t pid : Numbers("/proc")) {
    if (PidNamespace(pid) == pid_namespace) members.push_back(pid);
  }
  return members;
}

std::vector<pid_t> AllProcesses() { return Numbers("/proc"); }

std::optional<ProcessStat> StatOf(pid_t pid) { return ReadStat(Proc(pid)); }

std::vector<ProcessState> NamespaceProcesses(pid_t init) {
  return StatesOfProcesses(Members(init));
}

std::vector<ProcessState> StatesOfProcesses(const std::vector<pid_t>& pids) {
  std::vector<ProcessState> processes;
  for (pid_t pid : pids) {
    const std::optional<ProcessStat> process = StatOfAllThreads(pid);
    if (process) processes.push_back({pid, process->state, CommandOf(pid), process->memory});
  }
  return processes;
}

void StopNamespace(pid_t init, std::chrono::milliseconds deadline) {
  StopProcesses([init] { return Members(init); }, deadline);
}

void StopProcesses(const std::function<std::vector<pid_t>()>& list,
                   std::chrono::milliseconds deadline) {
  const auto end = std::chrono::steady_clock::now() + deadline;
  for (;;) {
    bool all_stopped = true;
    for (pid_t pid : list()) {
      const std::optional<ProcessStat> process = StatOfAllThreads(pid);
      const char state = process ? process->state : 'X';
      if (state == 'T' || state == 'Z' || state == 'X') continue;
      all_stopped = false;
      kill(pid, SIGSTOP);
    }
    if (all_stopped) return;
    if (std::chrono::steady_clock::now() > end) {
      throw std::runtime_error("processes did not stop within " + std::to_string(deadline.count()) +
                               " ms of SIGSTOP");
    }
    std::this_thread::sleep_for(std::chrono::microseconds(200));
  }
}

void ContinueNamespace(pid_t init) {
  for (pid_t pid : Members(init)) kill(pid, SIGCONT);
}

}  // namespace cleave
