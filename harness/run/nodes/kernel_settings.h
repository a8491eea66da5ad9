// How a target file's "tunes_kernel" reaches the processes that start its servers and its script.
#pragma once

namespace cleave {

/// With this variable, a program may write the machine's real settings in /proc/sys and /sys.
inline constexpr char kTunesKernelVariable[] = "CLEAVE_TUNES_KERNEL";

}  // namespace cleave
