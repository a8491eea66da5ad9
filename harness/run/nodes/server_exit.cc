// See server_exit.h.
#include "harness/run/nodes/server_exit.h"

#include <sys/wait.h>

#include <csignal>
#include <cstring>

#include "harness/base/format.h"

namespace cleave {

ServerExit ServerExit::OfWaitStatus(int status) {
  if (WIFEXITED(status)) return {.code = WEXITSTATUS(status)};
  return {.signal = WTERMSIG(status)};
}

std::string ServerExit::Text() const {
  if (signal != 0) return Format("killed by signal {}", signal);
  return code < 0 ? "" : Format("exited with {}", code);
}

std::string NameOfSignal(int signal) {
  const char* name = sigabbrev_np(signal);
  return name != nullptr ? Format("SIG{}", name) : Format("signal {}", signal);
}

int SignalNamed(const std::string& name) {
  for (int signal = 1; signal < SIGRTMIN; ++signal) {
    if (NameOfSignal(signal) == name) return signal;
  }
  return 0;
}

}  // namespace cleave
