// The process behind a CommandGuard, and the messages between the two.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <string>

#include "harness/base/json.h"

namespace cleave {

/// Each is a line for sh.
struct FaultCommands {
  std::string inject, heal, prove;
  std::chrono::milliseconds limit{0};  // for each
};

inline constexpr size_t kMostGuardMessageBytes = 32 << 10;

/// Sends {"id", "step": "inject", "heal" or "prove", "environment"}, with the caller's network.
/// The answer is {"id", "code": the exit code or -1, "ending", "output"}.
void AskGuard(int socket, const Json& request);

/// Answers requests until the socket or the process `owner` ends. Then heals what is left.
[[noreturn]] void RunGuard(int socket, pid_t owner, const FaultCommands& commands);

}  // namespace cleave
