// unusual_client MODE HOST PORT: asks a server that echoes, in a way that Cleave must not disturb.
//
//   timers  makes 2,000 connections under a timer whose handler restarts no call
//   ring    connects through io_uring; exits with 77 if the kernel forbids that
//   old     takes a command in place of HOST, and runs it on what seems a kernel before 5.14
#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/io_uring.h>
#include <linux/seccomp.h>
#include <netdb.h>
#include <poll.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

static void Tick(int signal) { (void)signal; }

static int Ask(int server) {
  struct pollfd wait = {server, POLLOUT, 0};
  while (poll(&wait, 1, -1) < 0) {
  }
  if (send(server, "a\n", 2, MSG_NOSIGNAL) != 2) return 0;
  wait.events = POLLIN;
  while (poll(&wait, 1, -1) < 0) {
  }
  char answer[2];
  return read(server, answer, sizeof answer) > 0 && close(server) == 0;
}

/// Neither of these calls waits, so outside Cleave no signal can fail it.
static int UnderTimers(const struct addrinfo* to) {
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = Tick}, NULL);
  setitimer(ITIMER_REAL, &(struct itimerval){{0, 1000}, {0, 1000}}, NULL);
  for (int i = 0; i < 2000; ++i) {
    const int server = socket(to->ai_family, SOCK_STREAM | SOCK_NONBLOCK, 0);
    const int begun = connect(server, to->ai_addr, to->ai_addrlen) == 0 || errno == EINPROGRESS;
    if (!begun || !Ask(server)) return perror("a request"), 1;
  }
  return 0;
}

static int ThroughRing(const struct addrinfo* to) {
  struct io_uring_params ring = {0};
  const int fd = syscall(SYS_io_uring_setup, 1, &ring), access = PROT_READ | PROT_WRITE;
  if (fd < 0) return 77;
  const int server = socket(to->ai_family, SOCK_STREAM, 0);
  char* queue = mmap(0, ring.sq_off.array + 4, access, MAP_SHARED, fd, IORING_OFF_SQ_RING);
  struct io_uring_sqe* entry = mmap(0, sizeof *entry, access, MAP_SHARED, fd, IORING_OFF_SQES);
  *entry = (struct io_uring_sqe){.opcode = IORING_OP_CONNECT, .fd = server,
                                 .addr = (size_t)to->ai_addr, .off = to->ai_addrlen};
  __atomic_store_n((unsigned*)(queue + ring.sq_off.tail), 1, __ATOMIC_RELEASE);
  syscall(SYS_io_uring_enter, fd, 1, 1, IORING_ENTER_GETEVENTS, 0, 0);
  return !Ask(server);
}

static int OnOldKernel(char** command) {
  struct sock_filter rules[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_ioctl, 0, 3),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, args[1])),
      BPF_JUMP(BPF_JMP | BPF_JEQ, SECCOMP_IOCTL_NOTIF_ADDFD, 0, 1),
      BPF_STMT(BPF_RET, SECCOMP_RET_ERRNO | EINVAL),
      BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW)};
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  if (syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, 0, &(struct sock_fprog){6, rules}) == 0)
    execv(command[0], command);
  return 1;
}

int main(int count, char** words) {
  if (count > 2 && strcmp(words[1], "old") == 0) return OnOldKernel(words + 2);
  struct addrinfo* to = NULL;
  const struct addrinfo kind = {.ai_socktype = SOCK_STREAM};
  if (count != 4 || getaddrinfo(words[2], words[3], &kind, &to) != 0) return 1;
  return strcmp(words[1], "ring") == 0 ? ThroughRing(to) : UnderTimers(to);
}
