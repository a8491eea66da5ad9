// See with_clock.h. This process stays, and answers the program's calls as a node's launcher does.
#include "harness/cluster/clock/with_clock.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include <csignal>
#include <cstdio>

#include "harness/base/format.h"
#include "harness/cluster/calls/node_calls.h"
#include "harness/cluster/processes/preloaded.h"
#include "harness/run/clients/client_clocks.h"

namespace cleave {
namespace {

void RequireForClock(int result, const char* what) {
  if (result >= 0) return;
  perror(what);
  _exit(255);
}

[[noreturn]] void ExitAsChildDoes(pid_t child) {
  close(STDIN_FILENO);
  close(STDOUT_FILENO);
  int status = 0;
  RequireForClock(TEMP_FAILURE_RETRY(waitpid(child, &status, 0)), "cleave: waitpid");
  _exit(WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status));
}

}  // namespace

bool IsWithClock(int argc, char** argv) {
  return argc > 3 && std::string_view(argv[1]) == kWithClockCommand;
}

void WithClockMain(char** argv) {
  const char* const clock = argv[2];
  const int pid_namespace = open("/proc/self/ns/pid", O_RDONLY | O_CLOEXEC);
  // The clients share their /dev/shm with the machine, so the library is kept in memory.
  const int library = memfd_create("cleave-calls.so", MFD_CLOEXEC);
  Preload(Preloaded::kRepeatCalls, Format("/proc/{}/fd/{}", getpid(), library));
  NodeCalls calls;
  // The clock stands in for the data, which gets no rules unless it lies on a disk of Cleave's.
  RequireForClock(calls.Hold(clock, clock), "cleave: giving the client a clock");
  const pid_t program = fork();
  RequireForClock(program, "cleave: fork");
  if (program == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    // Waiting for a direct child would take its stops away from the thread that traces it.
    const pid_t inner = fork();
    RequireForClock(inner, "cleave: fork");
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (inner == 0) RequireForClock(execv(argv[3], argv + 3), argv[3]);
    ExitAsChildDoes(inner);
  }
  RequireForClock(calls.Serve(pid_namespace), "cleave: serving the client's clock");
  ExitAsChildDoes(program);
}

}  // namespace cleave
