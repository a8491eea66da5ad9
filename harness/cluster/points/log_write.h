// Recognises a held call that writes a line of a log.
#pragma once

#include <sys/syscall.h>

#include <array>
#include <string>
#include <string_view>

#include "harness/cluster/calls/held_call.h"

namespace cleave {

/// The calls whose text LinesWrittenBy reads.
inline constexpr std::array<int, 3> kCallsOfLogs = {SYS_write, SYS_pwrite64, SYS_writev};

/// The lines that the call ends, without colours. Many programs write a line in pieces, so `begun`
/// keeps the thread's earlier ones. Returns "" for another call, and for binary data, because many
/// stores also call their write-ahead logs "*.log".
std::string LinesWrittenBy(const HeldCall& call, std::string* begun);

/// Whether the name of the file, or of its folder, is usual for a log.
bool IsPathOfLog(std::string_view path);

}  // namespace cleave
