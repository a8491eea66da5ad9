// A seccomp filter announces each execve (see seccomp_unotify(2)), and ptrace follows it to its
// end. ptrace alone could do it too, but would have to stay attached to every process, and stop it
// for every signal and every new thread.
#include "harness/cluster/clock/watch_programs.h"

#ifdef __x86_64__

#include <sys/ptrace.h>

#include <system_error>

namespace cleave {
namespace {

/// Follows a process that is about to execute a program. If it cannot, e.g. because there is no
/// such program, the process is interrupted in its own code, and nothing is called.
void Follow(TracedProcess& process, const std::function<void(TracedProcess&)>& executed) {
  try {
    process.Interrupt();
  } catch (const std::system_error&) {
    // A thread that executes a program changes its number, perhaps already. Its next stop tells the
    // new one. If nobody waited for that stop, the process would stand still for ever.
  }
  TracedProcess::Stop stop = process.NextStop();
  const bool has_executed = stop == TracedProcess::Stop::kExecuted;
  if (has_executed) {
    // It is still inside execve. A thread that executes a program changes its number, and may have
    // missed the first interrupt.
    process.Interrupt();
    process.Continue();
    stop = process.NextStop();
  }
  if (has_executed && stop == TracedProcess::Stop::kInterrupted) executed(process);
}

}  // namespace

void WatchProgram(const HeldCall& call, const std::function<void(TracedProcess&)>& executed) {
  const bool attached = ptrace(PTRACE_SEIZE, call.thread(), nullptr, PTRACE_O_TRACEEXEC) == 0;
  call.Continue();
  if (!attached) return;  // its clock is the true one, and evidence will say so
  TracedProcess process(call.thread());
  try {
    Follow(process, executed);
  } catch (const std::system_error&) {  // killed meanwhile, or as if it was not attached
  }
  process.Detach();
}

}  // namespace cleave

#endif
