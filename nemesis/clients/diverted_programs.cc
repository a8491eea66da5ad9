// See diverted_programs.h. This process makes the program's socket and keeps a copy until the
// program connects it, because containers may forbid taking a copy later (pidfd_getfd).
#include "nemesis/clients/diverted_programs.h"

#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <fstream>
#include <future>

#include "harness/base/format.h"

namespace cleave {
namespace {

#ifdef __aarch64__
constexpr uint32_t kDivertedArchitecture = AUDIT_ARCH_AARCH64;
#else
constexpr uint32_t kDivertedArchitecture = AUDIT_ARCH_X86_64;
#endif

/// Only the calling thread gets the filter.
ScopedFd FilterSocketCalls() {
  sock_filter rules[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, arch)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, kDivertedArchitecture, 0, 4),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_socket, 3, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_connect, 2, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_listen, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
  };
  const sock_fprog program = {static_cast<uint16_t>(std::size(rules)), rules};
  const std::string what =
      "following the connections of programs needs seccomp's user notification";
  Checked(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), what);
  const auto install = [&program](unsigned flags) {
    return static_cast<int>(syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER,
                                    SECCOMP_FILTER_FLAG_NEW_LISTENER | flags, &program));
  };
  // From Linux 5.19 on, a signal can fail a call only until this process has received it.
  constexpr unsigned kWaitKillably = 1 << 5;
  int listener = install(kWaitKillably);
  if (listener < 0 && errno == EINVAL) listener = install(0);
  if (listener < 0 && errno == EBUSY) {
    ThrowErrno(
        Format("{}, which a program around Cleave uses already, as WSL 2 does in its mirrored mode",
               what));
  }
  return ScopedFd(Checked(listener, what));
}

/// A new thread inherits its creator's name, which thus marks all threads of a client's driver.
/// Runtimes rename their threads with prctl, so that call does nothing. Modules write to /proc.
void KeepThreadNames() {
  sock_filter rules[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, arch)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, kDivertedArchitecture, 0, 5),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_prctl, 0, 3),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, args)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, PR_SET_NAME, 0, 1),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO),  // with 0, which is success
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
  };
  const sock_fprog program = {static_cast<uint16_t>(std::size(rules)), rules};
  Checked(syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, 0, &program), "seccomp");
}

std::string CallersFile(const seccomp_notif& call, const std::string& name) {
  return Format("/proc/{}/{}", call.pid, name);
}

std::optional<std::string> NodeOfCaller(const seccomp_notif& call) {
  std::string name;
  std::getline(std::ifstream(CallersFile(call, "comm")), name);
  if (!name.starts_with(kClientThreadPrefix)) return std::nullopt;
  return name.substr(kClientThreadPrefix.size());
}

/// 0 if there is no socket.
ino_t SocketInode(const std::string& path) {
  struct stat file = {};
  return stat(path.c_str(), &file) == 0 && S_ISSOCK(file.st_mode) ? file.st_ino : 0;
}

}  // namespace

DivertedPrograms::DivertedPrograms(Connector connect, std::optional<std::string> node)
    : connect_(std::move(connect)),
      node_(std::move(node)),
      stop_(Checked(eventfd(0, EFD_CLOEXEC), "eventfd")) {
  Start([this] { calls_ = FilterSocketCalls(); });
  if (!node_) Start(KeepThreadNames);
  server_ = std::thread([this] { Serve(); });
  Start([] { const ScopedFd trial(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)); });
  if (can_lend_) return;
  Stop();
  ThrowErrno("following the connections of programs needs Linux 5.14", EINVAL);
}

DivertedPrograms::~DivertedPrograms() { Stop(); }

void DivertedPrograms::Stop() {
  eventfd_write(stop_.get(), 1);
  server_.join();
}

void DivertedPrograms::Start(const std::function<void()>& start) {
  const auto task = std::make_shared<std::packaged_task<void()>>(start);
  std::future<void> done = task->get_future();
  asio::post(starter_, [task] { (*task)(); });
  done.get();
}

void DivertedPrograms::Serve() {
  for (;;) {
    pollfd waits[] = {{calls_.get(), POLLIN, 0}, {stop_.get(), POLLIN, 0}};
    if (poll(waits, 2, -1) <= 0) continue;
    if (waits[1].revents != 0) return;
    seccomp_notif call = {};
    if (ioctl(calls_.get(), SECCOMP_IOCTL_NOTIF_RECV, &call) < 0) continue;  // its caller is gone
    std::optional<int> error;
    if (call.data.nr != SYS_socket) {
      error = Connect(call);
    } else if (Lend(call)) {
      continue;
    }
    seccomp_notif_resp answer = {};
    answer.id = call.id;
    answer.error = -error.value_or(0);
    if (!error) answer.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
    ioctl(calls_.get(), SECCOMP_IOCTL_NOTIF_SEND, &answer);
  }
}

/// Returns whether it has answered the call with a socket.
bool DivertedPrograms::Lend(const seccomp_notif& call) {
  std::erase_if(lent_, [](const auto& one) { return SocketInode(one.second.path) != one.first; });
  const int family = static_cast<int>(call.data.args[0]),
            type = static_cast<int>(call.data.args[1]);
  if (family != AF_INET && family != AF_INET6) return false;
  if ((type & ~(SOCK_NONBLOCK | SOCK_CLOEXEC)) != SOCK_STREAM) return false;
  ScopedFd made(socket(family, type | SOCK_CLOEXEC, static_cast<int>(call.data.args[2])));
  struct stat file = {};
  if (made.get() < 0 || fstat(made.get(), &file) < 0) return false;
  seccomp_notif_addfd gift = {};
  gift.id = call.id;
  gift.flags = SECCOMP_ADDFD_FLAG_SEND;
  gift.srcfd = made.get();
  gift.newfd_flags = (type & SOCK_CLOEXEC) != 0 ? O_CLOEXEC : 0;
  const int theirs = ioctl(calls_.get(), SECCOMP_IOCTL_NOTIF_ADDFD, &gift);
  if (theirs < 0 && errno == EINVAL) can_lend_ = false;
  if (theirs < 0) return false;
  lent_.emplace(file.st_ino, Lent{std::move(made), CallersFile(call, Format("fd/{}", theirs))});
  return true;
}

/// A call of listen only drops the copy, which would keep the port open.
std::optional<int> DivertedPrograms::Connect(const seccomp_notif& call) {
  const std::string fd = std::to_string(static_cast<int>(call.data.args[0]));
  const auto lent = lent_.extract(SocketInode(CallersFile(call, "fd/" + fd)));
  sockaddr_storage address = {};
  const auto size = static_cast<socklen_t>(call.data.args[2]);
  if (!lent || call.data.nr != SYS_connect || size > sizeof address) return {};
  const std::optional<std::string> node = node_ ? node_ : NodeOfCaller(call);
  if (!node) return {};
  const ScopedFd memory(open(CallersFile(call, "mem").c_str(), O_RDONLY | O_CLOEXEC));
  const ssize_t got = pread(memory.get(), &address, size, static_cast<off_t>(call.data.args[1]));
  // After a signal the caller may have gone on, and its memory may hold something else.
  if (got != ssize_t{size} || ioctl(calls_.get(), SECCOMP_IOCTL_NOTIF_ID_VALID, &call.id) < 0) {
    return {};
  }
  return connect_(*node, lent.mapped().socket.get(), reinterpret_cast<sockaddr*>(&address), size);
}

}  // namespace cleave
