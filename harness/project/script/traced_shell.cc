// A seccomp filter stops a process only at the few calls that matter, so a build stays fast.
#include "harness/project/script/traced_shell.h"

#include <elf.h>
#include <fcntl.h>
#include <link.h>
#include <linux/filter.h>
#include <linux/openat2.h>
#include <linux/seccomp.h>
#include <netinet/in.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>

#include <cstring>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/base/split.h"
#include "harness/base/unprivileged.h"
#include "harness/cluster/processes/machine_guards.h"
#include "harness/run/nodes/kernel_settings.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

constexpr size_t kLongestHandedText = 4096;

struct CallWithPath {
  enum Effect : uint8_t { kOpens, kWrites, kMakesFolder, kRemoves };
  uint32_t number;
  Effect effect;
  int path;        // which argument it is; the flags of an opening follow it
  bool at_folder;  // the argument before it is a descriptor
};
constexpr CallWithPath kCallsWithPath[] = {
#ifdef SYS_open
    {SYS_open, CallWithPath::kOpens, 0, false},
    {SYS_mkdir, CallWithPath::kMakesFolder, 0, false},
    {SYS_rename, CallWithPath::kWrites, 1, false},
    {SYS_unlink, CallWithPath::kRemoves, 0, false},
    {SYS_rename, CallWithPath::kRemoves, 0, false},
    {SYS_creat, CallWithPath::kWrites, 0, false},
    {SYS_link, CallWithPath::kWrites, 1, false},
    {SYS_symlink, CallWithPath::kWrites, 1, false},
#endif
    {SYS_truncate, CallWithPath::kWrites, 0, false},
    {SYS_linkat, CallWithPath::kWrites, 3, true},
    {SYS_symlinkat, CallWithPath::kWrites, 2, true},
    {SYS_renameat, CallWithPath::kRemoves, 1, true},
    {SYS_renameat2, CallWithPath::kRemoves, 1, true},
    {SYS_unlinkat, CallWithPath::kRemoves, 1, true},
    {SYS_openat, CallWithPath::kOpens, 1, true},
    {SYS_mkdirat, CallWithPath::kMakesFolder, 1, true},
    {SYS_renameat, CallWithPath::kWrites, 3, true},
    {SYS_renameat2, CallWithPath::kWrites, 3, true}};

void StopAtWatchedCalls() {
  std::vector<sock_filter> code = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr))};
  const auto stop_if = [&](uint32_t loaded) {
    code.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, loaded, 0, 1));
    code.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE));
  };
  for (const CallWithPath& call : kCallsWithPath) stop_if(call.number);
  stop_if(SYS_bind);
  stop_if(SYS_connect);
  stop_if(SYS_listen);
  for (const uint32_t prints : {SYS_write, SYS_writev}) {
    code.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, prints, 0, 6));
    code.push_back(BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, args)));
    stop_if(STDOUT_FILENO);
    stop_if(STDERR_FILENO);
    code.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW));
  }
  code.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_read, 0, 3));
  code.push_back(BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, args)));
  stop_if(STDIN_FILENO);
  code.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW));
  const sock_fprog filter = {static_cast<uint16_t>(code.size()), code.data()};
  Checked(prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter), "seccomp");
}

/// The life of pid 1. It starts a line for each byte from `next`.
[[noreturn]] void ServeLines(const std::vector<std::string>& lines, const TracedShell::Place& place,
                             int next) try {
  int input[2];  // It never ends, because a script may stop its servers at the press of a key.
  Checked(pipe2(input, O_CLOEXEC), "pipe");
  dup2(input[0], STDIN_FILENO);
  dup2(place.output, STDOUT_FILENO);
  dup2(place.output, STDERR_FILENO);
  Checked(setns(place.network, CLONE_NEWNET), "entering the private network");
  Checked(setns(place.mounts, CLONE_NEWNS), "entering the private files");
  Checked(unshare(CLONE_NEWNS | CLONE_NEWIPC | CLONE_NEWUTS), "unshare");
  Checked(mount("none", "/", nullptr, MS_REC | MS_SLAVE, nullptr), "separating the mounts");
  Checked(mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr), "/proc");
  if (!place.variables.contains(kTunesKernelVariable)) ProtectKernelSettings();
  OfferToOomKiller();
  fs::current_path(place.folder);
  for (const auto& [name, value] : place.variables) setenv(name.c_str(), value.c_str(), 1);
  // Bytecode would look like data of the first server, which the others read.
  setenv("PYTHONDONTWRITEBYTECODE", "1", 0);
  signal(SIGCHLD, SIG_IGN);
  for (const std::string& line : lines) {
    if (char byte = 0; read(next, &byte, 1) != 1) _exit(1);
    if (Checked(fork(), "fork") != 0) continue;
    setsid();
    signal(SIGCHLD, SIG_DFL);
    if (const OutsideIds ids = IdsOutside(); ids.user != 0) {
      if (const int error = BecomeUnprivileged(ids.user, ids.group)) ThrowErrno("unshare", error);
    }
    StopAtWatchedCalls();
    // As an argument, the line would match its own `pkill -f`.
    setenv("CLEAVE_LINE", line.c_str(), 1);
    execlp("bash", "bash", "-c", "export -n CLEAVE_LINE; eval \"$CLEAVE_LINE\"", nullptr);
    ThrowErrno("cannot execute bash");
  }
  for (;;) pause();
} catch (const std::exception& error) {
  dprintf(STDERR_FILENO, "%s\n", error.what());
  _exit(1);
}

/// Fewer bytes if the memory ends before.
std::string BytesOfTracee(pid_t pid, uint64_t address, size_t size) {
  std::string bytes(size, '\0');
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the address is one of another process
  const iovec here = {bytes.data(), size}, there = {reinterpret_cast<void*>(address), size};
  bytes.resize(std::max<ssize_t>(0, process_vm_readv(pid, &here, 1, &there, 1, 0)));
  return bytes;
}

fs::path PathOfTracee(pid_t pid, uint64_t address) {
  const std::string bytes = BytesOfTracee(pid, address, PATH_MAX);
  return bytes.substr(0, bytes.find('\0'));
}

/// The path that execve(2) got. See getauxval(3).
fs::path ExecutedByTracee(pid_t pid) {
  std::ifstream entries(Format("/proc/{}/auxv", pid), std::ios::binary);
  for (ElfW(auxv_t) entry; entries.read(reinterpret_cast<char*>(&entry), sizeof entry);) {
    if (entry.a_type == AT_EXECFN) return PathOfTracee(pid, entry.a_un.a_val);
  }
  return {};
}

fs::path LinkOfTracee(pid_t pid, const std::string& name) {
  std::error_code gone;
  return fs::read_symlink(Format("/proc/{}/{}", pid, name), gone);
}

std::vector<std::string> ListOfTracee(pid_t pid, const char* name) {
  return SplitAt(ContentOfFile(Format("/proc/{}/{}", pid, name)), '\0');
}

sigset_t SignalOfChildren() {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGCHLD);
  return set;
}

}  // namespace

TracedShell::TracedShell(const std::vector<std::string>& lines, const Place& place, SeenStart* seen)
    : seen_(*seen), programs_(seen->programs) {
  clock_gettime(CLOCK_REALTIME_COARSE, &began_);  // the clock of files
  int ends[2];
  Checked(pipe2(ends, O_CLOEXEC), "pipe");
  const ScopedFd next(ends[0]);
  next_line_ = ScopedFd(ends[1]);
  first_ = static_cast<pid_t>(syscall(SYS_clone, CLONE_NEWPID | SIGCHLD, 0L, 0L, 0L, 0L));
  if (Checked(first_, "making a pid namespace") == 0) ServeLines(lines, place, next.get());
  constexpr intptr_t kOptions = PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACECLONE |
                                PTRACE_O_TRACEEXEC | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD |
                                PTRACE_O_EXITKILL;
  if (ptrace(PTRACE_SEIZE, first_, nullptr, kOptions) != 0) {
    const int error = errno;
    kill(first_, SIGKILL);
    waitpid(first_, nullptr, 0);
    ThrowErrno("Cleave needs ptrace to watch the start command", error);
  }
  threads_[first_] = -1;
  const sigset_t children = SignalOfChildren();
  pthread_sigmask(SIG_BLOCK, &children, &old_mask_);
}

TracedShell::~TracedShell() {
  if (threads_.contains(first_)) kill(first_, SIGKILL);
  while (waitpid(-1, nullptr, __WALL) > 0 || errno == EINTR) {
  }
  pthread_sigmask(SIG_SETMASK, &old_mask_, nullptr);
}

void TracedShell::StartNextLine() { Checked(write(next_line_.get(), "n", 1), "starting a shell"); }

void TracedShell::Follow(std::chrono::milliseconds time) {
  const sigset_t children = SignalOfChildren();
  const timespec moment = {0, 5'000'000};
  for (const auto end = WatchClock::now() + time; WatchClock::now() < end;) {
    int status = 0;
    if (const pid_t pid = waitpid(-1, &status, __WALL | WNOHANG); pid > 0) {
      Handle(pid, status);
    } else {
      sigtimedwait(&children, nullptr, &moment);
    }
  }
}

void TracedShell::Handle(pid_t pid, int status) {
  if (!WIFSTOPPED(status)) {
    const auto ended = executed_.extract(pid);
    if (ended && !holds_) programs_[ended.mapped()].status = status;
    if (!ended && WIFEXITED(status) && WEXITSTATUS(status) == kCommandNotFound)
      seen_.lacked_command = true;
    threads_.erase(pid);
    return;
  }
  if (!threads_.contains(pid)) {
    early_.insert(pid);
    return;
  }
  if (holds_ && threads_[pid] >= 0 && !seen_.InServer(threads_[pid])) return;
  const int event = status >> 16;
  uintptr_t message = 0;
  ptrace(PTRACE_GETEVENTMSG, pid, nullptr, &message);
  const auto other = static_cast<pid_t>(message);
  intptr_t passed_on = 0;
  if (event == PTRACE_EVENT_FORK || event == PTRACE_EVENT_VFORK || event == PTRACE_EVENT_CLONE) {
    threads_[other] = threads_[pid];
    if (early_.erase(other) > 0) ptrace(PTRACE_CONT, other, nullptr, nullptr);
  } else if (event == PTRACE_EVENT_EXEC) {
    if (other != pid) threads_.erase(other);
    NoteProgram(pid);
  } else if (event == PTRACE_EVENT_SECCOMP || WSTOPSIG(status) == (SIGTRAP | 0x80)) {
    if (threads_[pid] >= 0) NoteCall(pid);
  } else if (event == 0) {
    passed_on = WSTOPSIG(status);
  }
  ptrace(reading_.contains(pid) ? PTRACE_SYSCALL : PTRACE_CONT, pid, nullptr, passed_on);
}

void TracedShell::NoteProgram(pid_t pid) {
  SeenProgram program = {.parent = threads_[pid], .words = ListOfTracee(pid, "cmdline")};
  if (program.words.empty()) return;  // It has been killed.
  program.line = program.parent < 0 ? lines_++ : programs_[program.parent].line;
  for (const std::string& variable : ListOfTracee(pid, "environ")) {
    const size_t equals = variable.find('=');
    program.variables[variable.substr(0, equals)] = variable.substr(equals + 1);
  }
  program.folder = LinkOfTracee(pid, "cwd");
  program.executable = LinkOfTracee(pid, "exe");
  program.file = (program.folder / ExecutedByTracee(pid)).lexically_normal();
  program.errors = LinkOfTracee(pid, "fd/2");
  program.began = WatchClock::now();
  threads_[pid] = executed_[pid] = static_cast<int>(programs_.size());
  programs_.push_back(program);
  NoteFile(threads_[pid], program.executable, false);
}

void TracedShell::NoteCall(pid_t pid) {
  __ptrace_syscall_info info = {};
  if (ptrace(PTRACE_GET_SYSCALL_INFO, pid, sizeof info, &info) <= 0) return;
  SeenProgram& program = programs_[threads_[pid]];
  if (info.op != PTRACE_SYSCALL_INFO_SECCOMP) {
    const auto buffer = reading_.extract(pid);
    if (buffer && info.exit.rval > 0)
      program.input += BytesOfTracee(pid, buffer.mapped(), info.exit.rval);
    return;
  }
  const auto& arguments = info.seccomp.args;
  const uint64_t number = info.seccomp.nr;
  if (number == SYS_read && program.input.size() < kLongestHandedText) reading_[pid] = arguments[1];
  if (number == SYS_write || number == SYS_writev) program.printed = true;
  if (number == SYS_listen) program.listened = WatchClock::now();
  if (number == SYS_connect || number == SYS_bind) {
    sockaddr_in address = {};  // IPv6 has its port in the same place.
    const std::string bytes = BytesOfTracee(pid, arguments[1], sizeof address);
    memcpy(&address, bytes.data(), bytes.size());
    const bool has_port = address.sin_family == AF_INET || address.sin_family == AF_INET6;
    if (has_port && number == SYS_bind) {
      seen_.chosen_ports.insert(ntohs(address.sin_port));
    } else if (has_port) {
      program.called.insert(ntohs(address.sin_port));
      program.last_call = WatchClock::now();
    }
  }
  for (const CallWithPath& call : kCallsWithPath) {
    if (call.number != number) continue;
    fs::path path = PathOfTracee(pid, arguments[call.path]);
    const int at = call.at_folder ? static_cast<int>(arguments[call.path - 1]) : AT_FDCWD;
    if (path.is_relative())
      path = LinkOfTracee(pid, at == AT_FDCWD ? "cwd" : Format("fd/{}", at)) / path;
    path = (path / "").lexically_normal().parent_path();
    // With O_TMPFILE, the path is that of a folder which stays as it is.
    const uint64_t flags =
        call.effect == CallWithPath::kOpens ? arguments[call.path + 1] : O_WRONLY;
    const bool edits = (flags & (O_ACCMODE | O_CREAT)) != O_RDONLY && (flags & O_DIRECTORY) == 0;
    if (edits) NoteEdit(threads_[pid], path, call.effect == CallWithPath::kMakesFolder);
    if (call.effect == CallWithPath::kMakesFolder) {
      program.made_folders.insert(path);
    } else if (call.effect == CallWithPath::kRemoves) {
      program.removes |= !program.written.contains(path);
    } else {
      NoteFile(threads_[pid], path, edits);
      const auto handed = program.handed.find(path);
      if (handed != program.handed.end()) handed->second.is_read |= (flags & O_ACCMODE) != O_WRONLY;
    }
  }
}

void TracedShell::NoteFile(int program, const fs::path& path, bool writes) {
  SeenProgram& seen = programs_[program];
  if (seen.opened.insert(path).second && writers_.contains(path)) {
    const fs::path inside = Format("{}/root{}", Proc(), path.native());
    std::error_code irregular;
    HandedFile file = {writers_[path]};
    if (file_size(inside, irregular) <= kLongestHandedText) file.text = ContentOfFile(inside);
    if (file.text && file.text->contains('\0')) file.text.reset();
    if (!irregular) seen.handed[path] = file;
  }
  if (!writes) return;
  seen.written.insert(path);
  writers_[path] = program;
}

void TracedShell::NoteEdit(int program, const fs::path& named, bool makes_folder) {
  constexpr int64_t kLargestContent = 64 << 20;
  const ScopedFd root(open((Proc() + "/root").c_str(), O_PATH | O_CLOEXEC));
  const open_how how = {O_PATH | O_CLOEXEC, 0, RESOLVE_IN_ROOT};
  const ScopedFd folder(static_cast<int>(
      syscall(SYS_openat2, root.get(), named.parent_path().c_str(), &how, sizeof how)));
  if (folder.get() < 0) return;
  const fs::path link = Format("/proc/self/fd/{}", folder.get());
  const fs::path inside = link / named.filename();
  std::error_code gone;
  FileEdit edit = {program, read_symlink(link, gone) / named.filename()};
  if (gone || LiesIn(edit.path, "/proc") || LiesIn(edit.path, "/dev")) return;
  const auto editor = editors_.find(edit.path);
  if (struct stat file = {}; lstat(inside.c_str(), &file) == 0) {
    const bool again = editor != editors_.end() && editor->second == program;
    if (again || makes_folder) return;
    const bool is_old = std::pair(file.st_ctim.tv_sec, file.st_ctim.tv_nsec) <
                        std::pair(began_.tv_sec, began_.tv_nsec);
    edit.found = is_old ? FileEdit::kOfUser : FileEdit::kOfCommand;
    edit.mode = file.st_mode;
    if (S_ISDIR(file.st_mode) && is_empty(inside, gone)) edit.content = "";
    if (!is_old && S_ISREG(file.st_mode) && file.st_size <= std::min(room_, kLargestContent)) {
      edit.content = ContentOfFile(inside);
      room_ -= file.st_size;
    }
  }
  editors_[edit.path] = program;
  seen_.edits.push_back(std::move(edit));
}

}  // namespace cleave
