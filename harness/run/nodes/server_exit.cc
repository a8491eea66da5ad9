// See server_exit.h.
#include "harness/run/nodes/server_exit.h"

#include <sys/wait.h>

#include <csignal>
#include <cstring>

namespace cleave {

ServerExit ServerExit::OfWaitStatus(int status) {
  if (WIFEXITED(status)) return {.code = WEXITSTATUS(status)};
  return {.signal = WTERMSIG(status)};
}

std::string ServerExit::Text() const {
  if (signal != 0) return "killed by signal " + std::to_string(signal);
  return code < 0 ? "" : "exited with " + std::to_string(code);
}

std::string NameOfSignal(int signal) {
  const char* name = sigabbrev_np(signal);
  return name != nullptr ? std::string("SIG") + name : "signal " + std::to_string(signal);
}

int SignalNamed(const std::string& name) {
  for (int signal = 1; signal < SIGRTMIN; ++signal) {
    if (NameOfSignal(signal) == name) return signal;
  }
  return 0;
}

}  // namespace cleave
