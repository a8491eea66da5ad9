// Traps at the system calls of a node's server: what the nemesis asks of a node by Node::Perform.
// harness/cluster/points does the work.
//
//   {"do": "trap", "id": ID, "trap": TRAP}   sets or changes a trap; null removes it, and lets the
//                                            calls go on that it holds
//   {"do": "await-trap", "id": ID, "ms": N}  the HIT, or null if there is none after N ms. With
//                                            "answered": true it waits until the HIT has "error".
//   {"do": "points"}                         {"life": starts of the server, "disk": has its own,
//                                            "points": [[POINT, count, [its calls]], …]}
//
// A TRAP springs once, and holds the call. It stays set when the server starts again.
//   calls      the kinds of call that count
//   file       a pattern for the file or socket
//   skip       the masked names of files that do not count
//   lines      for the call "log": parts of the lines that count, as in line_kind.h
//   following  what must have come just before
//   count      it springs at this match
//   delays     [[POINT, ms], …]: a point matches once the trap is so old; never if negative
//   passes     {POINT: count}: with `delays`, how often a point passes before it matches
//   new        for other points: the "share" that matches at once, "ms" for the rest, the calls
//              that are "common", and a "seed"
//   after      the call is done first
//   freeze     every further call on a file is held, too
//   answer     ends the call: "eio", "enospc", "short-write" or "socket"
//
// A HIT has the "call", "file", "following" and "point" that it matched, the calls that the node
// stands "after" and "before", and its "last-calls". The point of a log line is its kind, and the
// HIT also has its "text".
#pragma once

#include <array>
#include <string_view>

namespace cleave {

/// In a node's log directory. It gets a line for each start of the server in which a signal ended a
/// call that Cleave held.
inline constexpr char kInterruptedCallsFile[] = "interrupted-calls.txt";

/// In the environment of a Program: it writes its log only to standard output and standard error.
inline constexpr char kLogsToOutput[] = "CLEAVE_LOGS_TO_OUTPUT";

/// What `cleave doctor` calls the mechanism.
inline constexpr char kCallsMechanism[] = "seccomp user notification";

inline constexpr std::array<std::string_view, 9> kFileCalls = {
    "create", "write", "sync", "rename", "remove", "link", "mkdir", "truncate", "allocate"};
inline constexpr std::array<std::string_view, 2> kSocketCalls = {"send", "connect"};

}  // namespace cleave
