// What Cleave and fork_server.cc agree on. The server first sends a pid_t of 0. For each byte that
// it gets, it then sends the pid_t of a new copy, and a siginfo_t when that copy has ended.
#pragma once

namespace cleave {

/// The server's standard input. That of its copies is empty.
inline constexpr int kForkSocket = 0;
/// A variable of the server. Its copies see it without a value.
inline constexpr char kPreloadPrefix[] = "LD_PRELOAD=";

}  // namespace cleave
