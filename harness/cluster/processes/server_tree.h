// What the pid 1 of a node does while its program runs. A server is a tree of processes, and the
// program may be only a start script that dies of the signal which was meant for the server.
#pragma once

#include <signal.h>
#include <sys/types.h>

namespace cleave {

struct ServerEnd {
  int status = 0;        // the wait status of the program, or of the server behind it
  bool stopped = false;  // a signal had asked it to end
};

/// Tells pid 1 that the time for a clean stop is over. No program is stopped with this signal.
inline constexpr int kStopOverdue = SIGVTALRM;

/// Reaps every process, and passes on the signals that ask the program to end. Many servers skip
/// their last save at a second signal, so each process gets it from here at most once:
///   1. The program gets it at once.
///   2. If the program ends, the processes that it leaves get it, and are waited for. Those to
///      which a handler may have passed it on do not get it yet.
///   3. At kStopOverdue these get it, and so does a server behind a script. If there is no such
///      process, this returns the status of SIGKILL, and the caller's exit kills the rest.
/// The caller must have the node's own /proc.
ServerEnd AwaitServer(pid_t program);

}  // namespace cleave
