// Ends a held call as a failing disk or network would.
#pragma once

#include "harness/cluster/points/call_reader.h"

namespace cleave {

/// `how` is "eio", "enospc", "short-write" or "socket". Returns what the caller got: "EIO", or "a
/// short write, 12 of 24 bytes". Returns "" if it waited no longer. May wait for the disk,
/// which lies over the folder `disk` if the node has one.
std::string FailCall(const HeldCall& call, const SeenCall& seen, const std::string& how,
                     const std::filesystem::path& disk);

}  // namespace cleave
