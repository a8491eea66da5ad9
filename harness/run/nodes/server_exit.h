// How the program of a node ended, and which endings its target expects.
#pragma once

#include <string>

namespace cleave {

struct ServerExit {
  int code = -1;   // -1: it did not exit
  int signal = 0;  // 0: no signal ended it
  bool daemonized = false;  // it exited with 0, and processes that it had started still ran

  static ServerExit OfWaitStatus(int status);
  /// "exited with 1", "killed by signal 9", or "" if it has not ended.
  std::string Text() const;
};

/// An exit that is by design. Every member that is set must match.
struct ExpectedExit {
  int code = -1;
  int signal = 0;
  std::string log = {};  // a text near the end of what this start of the server has printed
};

/// "SIGSEGV" for 11, and back. An unknown name has the number 0.
std::string NameOfSignal(int signal);
int SignalNamed(const std::string& name);

}  // namespace cleave
