// What the pid 1 of a node does while its program runs. A server is a tree of processes, and the
// program may be only a start script that dies of the signal which was meant for the server.
#pragma once

#include <sys/types.h>

namespace cleave {

struct ServerEnd {
  int status = 0;        // the wait status of the program, or of the server behind it
  bool stopped = false;  // a signal had asked it to end
};

/// Reaps every process, and passes on the signals that ask the program to end. If the program ends
/// after such a signal, the processes that it leaves get the signal too, and are waited for. If
/// the program has a handler, which may pass the signal on, they get it only once it comes a second
/// time. Each process gets it once. The caller must have the node's own /proc.
ServerEnd AwaitServer(pid_t program);

}  // namespace cleave
