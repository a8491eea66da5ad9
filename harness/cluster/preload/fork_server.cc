// The library that turns a program into a server of its own copies: see
// harness/controller/directory/fork_server.h.
//
// It is linked with -z initfirst, so each copy still runs every constructor of the program and of
// its libraries. As in backtrace.cc, all symbols are weak, so it loads beside any C library.
#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "harness/cluster/preload/fork_messages.h"

#pragma weak _exit
#pragma weak _Fork
#pragma weak close
#pragma weak environ
#pragma weak open
#pragma weak read
#pragma weak setpgid
#pragma weak waitid
#pragma weak write

namespace {

using cleave::kForkSocket;

template <class Message>
void Tell(const Message& message) {
  if (write(kForkSocket, &message, sizeof message) != sizeof message) _exit(1);
}

__attribute__((constructor)) void ServeCopies(int, char**, char** variables) {
  // If `environ` is set, the C library's constructor has run already, and it is too late to fork.
  if (&_Fork == nullptr || environ != nullptr) _exit(1);
  // LD_PRELOAD is emptied and not removed, because Go finds the auxiliary vector behind the end of
  // the list.
  for (; *variables != nullptr; ++variables) {
    char* at = *variables;
    const char* prefix = cleave::kPreloadPrefix;
    while (*prefix != '\0' && *at == *prefix) ++at, ++prefix;
    if (*prefix == '\0') *at = '\0';
  }
  Tell(pid_t{0});
  siginfo_t ending;
  for (pid_t copy = 0;;) {
    char request = 0;
    if (read(kForkSocket, &request, 1) != 1) _exit(0);
    // The previous copy is reaped only now, so that Cleave never signals a reused pid.
    if (copy != 0) waitid(P_PID, copy, &ending, WEXITED);
    copy = _Fork();
    if (copy < 0) _exit(1);
    setpgid(copy, copy);
    if (copy == 0) break;
    Tell(copy);
    if (waitid(P_PID, copy, &ending, WEXITED | WNOWAIT) < 0) _exit(1);
    Tell(ending);
  }
  close(kForkSocket);
  if (open("/dev/null", O_RDONLY) != kForkSocket) _exit(1);
}

}  // namespace
