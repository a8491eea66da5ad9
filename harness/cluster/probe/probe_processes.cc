// The trials of namespaces and of mechanisms that act on processes: see probe_trials.h.
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <cstddef>
#include <stdexcept>

#include "harness/base/scoped_fd.h"
#include "harness/cluster/probe/probe_trials.h"

namespace cleave::trials {
namespace {

void Require(bool condition, const char* otherwise) {
  if (!condition) throw std::runtime_error(otherwise);
}

/// A child that runs `work` and exits with its result. It is killed when this object is destroyed.
class Child {
 public:
  template <class Work>
  explicit Child(Work work, int flags = 0)
      : pid_(static_cast<pid_t>(
            syscall(SYS_clone, flags | SIGCHLD, nullptr, nullptr, nullptr, nullptr))) {
    Checked(pid_, "fork");
    if (pid_ == 0) _exit(work());
  }
  ~Child() {
    kill(pid_, SIGKILL);
    waitpid(pid_, nullptr, 0);
  }
  pid_t pid() const { return pid_; }
  int Wait(int options = 0) {
    int status = 0;
    Checked(waitpid(pid_, &status, options), "waitpid");
    return status;
  }

 private:
  pid_t pid_;
};

int Sleep() {
  for (;;) pause();
}

/// Installs a filter that leaves the answer of getppid to the owner of the returned descriptor.
int NotifyOfGetppid() {
  sock_filter code[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_getppid, 0, 1),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
  };
  const sock_fprog filter = {4, code};
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  return static_cast<int>(
      syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &filter));
}

constexpr int kAnswerToGetppid = 242;

/// Lets a child call getppid, which must return what `answer` gives it.
void AnswerGetppid(void (*answer)(int listener, uint64_t call)) {
  int ready[2];
  Checked(pipe(ready), "pipe");
  Child child(
      [&] {
        const int listener = NotifyOfGetppid(), told = listener >= 0 ? listener : -errno;
        (void)!write(ready[1], &told, sizeof told);
        return syscall(SYS_getppid) == kAnswerToGetppid ? 0 : 1;
      },
      CLONE_FILES);  // shares the listener with this process
  int listener = -EPIPE;
  (void)!read(ready[0], &listener, sizeof listener);
  if (listener < 0) ThrowErrno("a filter with a listener is refused", -listener);
  seccomp_notif request = {};
  Checked(ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &request), "receiving a notification");
  answer(listener, request.id);
  Require(child.Wait() == 0, "the system call did not return our answer");
}

}  // namespace

std::string UserNamespace() {
  const std::string user = std::to_string(geteuid());
  Checked(unshare(CLONE_NEWUSER), "unshare");
  return "made as uid " + user;
}

std::string PrivateNamespaces() { return "user, mount, net and pid, with /proc mounted"; }

std::string NodeNamespaces() {
  Checked(unshare(CLONE_NEWNET | CLONE_NEWNS | CLONE_NEWUTS | CLONE_NEWPID), "unshare");
  Checked(sethostname("n1", 2), "sethostname");
  Child init([] {
    if (getpid() != 1) return 1;
    return mount("proc", "/proc", "proc", 0, nullptr) == 0 ? 0 : 1;
  });
  Require(init.Wait() == 0, "the first process cannot mount /proc");
  return "net, mount, uts and pid inside the private ones";
}

std::string StopAndContinue() {
  Child child(Sleep);
  kill(child.pid(), SIGSTOP);
  Require(WIFSTOPPED(child.Wait(WUNTRACED)), "the child was not stopped");
  kill(child.pid(), SIGCONT);
  Require(WIFCONTINUED(child.Wait(WCONTINUED)), "the child was not continued");
  return "a child stopped and went on";
}

std::string Ptrace() {
  Child child([] { return ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) < 0 ? 1 : raise(SIGSTOP); });
  Require(WIFSTOPPED(child.Wait()), "a child may not be traced");
  Checked(static_cast<int>(ptrace(PTRACE_CONT, child.pid(), nullptr, nullptr)), "PTRACE_CONT");
  Require(child.Wait() == 0, "a traced child did not go on");
  return "a child was stopped and continued";
}

std::string SeccompNotification() {
  AnswerGetppid([](int listener, uint64_t call) {
    seccomp_notif_resp answer = {};
    answer.id = call;
    answer.val = kAnswerToGetppid;
    Checked(ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &answer), "answering a notification");
  });
  return "a system call was answered";
}

std::string LentDescriptor() {
  AnswerGetppid([](int listener, uint64_t call) {
    seccomp_notif_addfd gift = {};
    gift.id = call;
    gift.flags = SECCOMP_ADDFD_FLAG_SEND | SECCOMP_ADDFD_FLAG_SETFD;
    gift.srcfd = listener;
    gift.newfd = kAnswerToGetppid;
    Checked(ioctl(listener, SECCOMP_IOCTL_NOTIF_ADDFD, &gift), "answering with a descriptor");
  });
  return "a system call was answered with a descriptor";
}

}  // namespace cleave::trials
