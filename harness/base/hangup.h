// What a program must know to outlive its terminal.
#pragma once

#include <signal.h>

namespace cleave {

/// Whether SIGHUP was ignored from the start. nohup does that for a test that must outlive its
/// terminal.
inline bool HangupIsIgnored() {
  struct sigaction now {};
  sigaction(SIGHUP, nullptr, &now);
  return now.sa_handler == SIG_IGN;
}

}  // namespace cleave
