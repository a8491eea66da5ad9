// Protects the user's machine from the servers and start scripts that Cleave runs.
#pragma once

namespace cleave {

/// Databases like to tune the kernel, which root could do for the whole machine. Only the settings
/// of the network stay writable. The others in /proc/sys, and those of huge pages, get stand-ins:
/// a write succeeds, and changes nothing. The caller must have its own mounts, with a new /proc.
/// Throws std::system_error.
void ProtectKernelSettings();

/// A store's bug or a build can fill the machine's memory. The kernel must then end this process or
/// its children, and not one of the user's programs.
void OfferToOomKiller();

}  // namespace cleave
