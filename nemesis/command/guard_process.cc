// See guard_process.h.
#include "nemesis/command/guard_process.h"

#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <cstdio>
#include <cstring>
#include <filesystem>
#include <thread>

#include "harness/base/format.h"
#include "harness/base/scoped_fd.h"
#include "harness/base/text.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

constexpr std::chrono::milliseconds kGuardPoll{10};
/// An injection that is cut short could take effect after its healing. So it may go on for this
/// long once the controller is gone.
constexpr std::chrono::seconds kOrphanTime{5};
constexpr std::chrono::minutes kSurvivorTime{1};
constexpr int kLastHealAttempts = 3;
constexpr off_t kGuardOutputBytes = 4000;
constexpr const char* kOwnNetwork = "/proc/thread-self/ns/net";

/// A text with three descriptors: a user namespace, and the network and the mounts in it.
struct GuardMessage {
  explicit GuardMessage(std::string* text) : bytes{text->data(), text->size()} {
    header.msg_iov = &bytes;
    header.msg_iovlen = 1;
    header.msg_control = control;
    header.msg_controllen = sizeof control;
  }
  iovec bytes;
  alignas(cmsghdr) char control[CMSG_SPACE(3 * sizeof(int))] = {};
  msghdr header = {};
};

std::string EndOfOutput(int file) {
  std::string text(kGuardOutputBytes, '\0');
  const off_t from = std::max<off_t>(0, lseek(file, 0, SEEK_END) - kGuardOutputBytes);
  text.resize(std::max<ssize_t>(0, pread(file, text.data(), text.size(), from)));
  return WithoutLastBlanks(text);
}

class GuardProcess {
 public:
  GuardProcess(int socket, pid_t owner, const FaultCommands& commands)
      : socket_(socket), owner_(owner), commands_(commands) {}

  void Serve() {
    while (!Orphaned()) AnswerNext();
  }

  /// The controller of a running store outlives a killed owner, to remove the run's data. It heals
  /// its faults first, and without an answer it would report them as not healed.
  void ServeSurvivor() {
    const auto end = std::chrono::steady_clock::now() + kSurvivorTime;
    while (!HungUp() && std::chrono::steady_clock::now() < end) AnswerNext();
  }

  void HealWhatIsLeft() {
    Json last;
    for (int attempt = 0; injected_ && attempt < kLastHealAttempts; ++attempt) {
      std::this_thread::sleep_for(std::chrono::seconds(attempt));
      last = Do("heal");
    }
    if (!injected_) return;
    const std::string text =
        Format("cleave: the fault may still be in force: --fault-heal {}. Run it yourself: {}",
               last.value("ending", ""), commands_.heal);
    dprintf(STDERR_FILENO, "%s\n", Redact(text).c_str());
  }

 private:
  bool HungUp() const {
    pollfd wait = {socket_, POLLRDHUP, 0};
    return poll(&wait, 1, 0) > 0;
  }
  bool Orphaned() const { return getppid() != owner_ || HungUp(); }

  void AnswerNext() {
    pollfd wait = {socket_, POLLIN, 0};
    if (poll(&wait, 1, 200) <= 0) return;
    const Json request = Receive();
    if (!request.is_object() || HungUp()) return;
    const std::string step = request.at("step");
    Json answer = {{"code", -1}, {"ending", "was not run, because Cleave was killed"}};
    if (step != "inject" || !Orphaned()) {
      for (const auto& [name, value] : request.at("environment").items()) {
        setenv(name.c_str(), value.get<std::string>().c_str(), 1);
      }
      answer = Do(step);
    }
    answer["id"] = request.at("id");
    const std::string text = DumpJson(answer);
    send(socket_, text.data(), text.size(), MSG_NOSIGNAL);
  }

  Json Receive() {
    std::string text(kMostGuardMessageBytes, '\0');
    GuardMessage message(&text);
    const ssize_t size = recvmsg(socket_, &message.header, MSG_CMSG_CLOEXEC);
    if (size <= 0) return nullptr;
    if (const cmsghdr* rights = CMSG_FIRSTHDR(&message.header)) {
      int fds[3];
      std::memcpy(fds, CMSG_DATA(rights), sizeof fds);
      users_ = ScopedFd(fds[0]);
      network_ = ScopedFd(fds[1]);
      mounts_ = ScopedFd(fds[2]);
    }
    return TryParseJson(text.substr(0, size));
  }

  Json Do(const std::string& step) {
    const bool heals = step == "heal", injects = step == "inject";
    injected_ = injected_ || injects;
    // Not a pipe: a server that the command starts may write for long. A full disk must not keep
    // the command from running.
    FILE* const file = std::tmpfile();
    const ScopedFd output(file != nullptr ? dup(fileno(file)) : open("/dev/null", O_RDWR));
    if (file != nullptr) std::fclose(file);
    const pid_t pid = fork();
    if (pid < 0) return {{"code", -1}, {"ending", "could not be started"}, {"output", ""}};
    if (pid == 0)
      Exec(heals ? commands_.heal : injects ? commands_.inject : commands_.prove, output);
    Json answer = Await(pid, heals);
    answer["output"] = EndOfOutput(output.get());
    if (heals && answer["code"] == 0) injected_ = false;
    return answer;
  }

  [[noreturn]] void Exec(const std::string& command, const ScopedFd& output) const {
    setsid();
    for (int number = 1; number < NSIG; ++number) signal(number, SIG_DFL);
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, nullptr);
    dup2(output.get(), STDOUT_FILENO);
    dup2(output.get(), STDERR_FILENO);
    if (JoinLocalRun()) {
      closefrom(STDERR_FILENO + 1);
      execl("/bin/sh", "sh", "-c", command.c_str(), nullptr);
    }
    std::perror("cleave");
    _exit(127);
  }

  /// The nodes of a local cluster can be reached only from the controller's network.
  bool JoinLocalRun() const {
    struct stat own = {}, theirs = {};
    if (fstat(network_.get(), &theirs) < 0 || stat(kOwnNetwork, &own) < 0) return true;
    if (own.st_ino == theirs.st_ino) return true;
    return (setns(network_.get(), CLONE_NEWNET) == 0 ||
            (setns(users_.get(), CLONE_NEWUSER) == 0 &&
             setns(network_.get(), CLONE_NEWNET) == 0)) &&
           JoinMounts();
  }

  /// The command must see the files that the run has changed. It takes its own /proc along, because
  /// that of the run has other numbers for the processes.
  bool JoinMounts() const {
    std::error_code gone;
    const std::filesystem::path here = std::filesystem::current_path(gone);
    if (unshare(CLONE_NEWNS) != 0) return false;
    const int proc = open_tree(AT_FDCWD, "/proc", OPEN_TREE_CLONE | AT_RECURSIVE);
    if (proc < 0 || setns(mounts_.get(), CLONE_NEWNS) != 0 || unshare(CLONE_NEWNS) != 0)
      return false;
    std::filesystem::current_path(here, gone);
    return mount("none", "/", nullptr, MS_REC | MS_SLAVE, nullptr) == 0 &&
           move_mount(proc, "", AT_FDCWD, "/proc", MOVE_MOUNT_F_EMPTY_PATH) == 0;
  }

  /// What a command leaves in the background stays, unless the command itself is too late.
  Json Await(pid_t pid, bool heals) const {
    auto deadline = std::chrono::steady_clock::now() + commands_.limit;
    int status = 0;
    while (waitpid(pid, &status, WNOHANG) == 0) {
      const auto now = std::chrono::steady_clock::now();
      if (!heals && Orphaned()) deadline = std::min(deadline, now + kOrphanTime);
      if (now >= deadline) {
        kill(-pid, SIGKILL);
        if (kill(pid, SIGKILL) == 0) waitpid(pid, nullptr, 0);  // sudo may refuse the signal
        return {{"code", -1}, {"ending", "did not end within --fault-timeout"}};
      }
      std::this_thread::sleep_for(kGuardPoll);
    }
    const int code = WIFEXITED(status) ? WEXITSTATUS(status) : -1;
    return {{"code", code},
            {"ending", code >= 0 ? Format("exited with {}", code)
                                 : Format("got signal {}", WTERMSIG(status))}};
  }

  const int socket_;
  const pid_t owner_;
  const FaultCommands& commands_;
  ScopedFd users_, network_, mounts_;  // the controller's namespaces
  bool injected_ = false;
};

}  // namespace

void AskGuard(int socket, const Json& request) {
  std::string text = DumpJson(request);
  GuardMessage message(&text);
  const ScopedFd users(open("/proc/self/ns/user", O_RDONLY | O_CLOEXEC));
  const ScopedFd network(open(kOwnNetwork, O_RDONLY | O_CLOEXEC));
  const ScopedFd mounts(open("/proc/thread-self/ns/mnt", O_RDONLY | O_CLOEXEC));
  const int fds[] = {users.get() >= 0 ? users.get() : network.get(), network.get(), mounts.get()};
  cmsghdr* const rights = CMSG_FIRSTHDR(&message.header);
  rights->cmsg_level = SOL_SOCKET;
  rights->cmsg_type = SCM_RIGHTS;
  rights->cmsg_len = CMSG_LEN(sizeof fds);
  std::memcpy(CMSG_DATA(rights), fds, sizeof fds);
  if (network.get() < 0) message.header.msg_controllen = 0;  // a kernel without namespaces
  Checked(sendmsg(socket, &message.header, MSG_NOSIGNAL), "the process fault-guard has ended");
}

void RunGuard(int socket, pid_t owner, const FaultCommands& commands) {
  // It must outlive what ends Cleave: signals to its group, its terminal or its name.
  setsid();
  prctl(PR_SET_NAME, "fault-guard");
  for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGPIPE}) signal(number, SIG_IGN);
  signal(SIGCHLD, SIG_DFL);
  const int kept = dup2(socket, STDERR_FILENO + 1);
  const int nothing = open("/dev/null", O_RDWR);
  dup2(nothing, STDIN_FILENO);
  dup2(nothing, STDOUT_FILENO);
  closefrom(kept + 1);
  GuardProcess guard(kept, owner, commands);
  guard.Serve();
  guard.HealWhatIsLeft();
  guard.ServeSurvivor();
  _exit(0);
}

}  // namespace cleave
