// Installs what a target needs: Debian packages, without letting their services start, and packages
// of conda-forge in the user's cache.
#pragma once

#include <filesystem>

#include "harness/run/target.h"

namespace cleave {

/// Says on stderr which packages are missing and why, and installs them with apt-get, through sudo
/// when not root. With CLEAVE_NO_INSTALL=1 it only says how to install them.
///
/// No service starts meanwhile, whatever `policy` allows; it is an executable that Debian's
/// maintainer scripts ask. It is not written, and neither are the kernel's settings. Services of
/// the new packages are disabled, so that they do not start with the machine either. No package is
/// removed to make room: conflicting packages are named instead.
///
/// Returns the exit code: 0 when everything is installed now, 255 otherwise.
int InstallPackages(const TargetInfo& target,
                    const std::filesystem::path& policy = "/usr/sbin/policy-rc.d");

/// Runs the target's `install` commands, if it has any, with this process' environment. With
/// CLEAVE_NO_INSTALL=1 it only names the first. Returns the exit code, as above.
int RunInstallCommands(const TargetInfo& target);

/// Tries the target's Debian packages, its packages of conda-forge and its commands, until it finds
/// its programs. Returns the exit code, or throws what `require_installed` throws in the end.
int InstallTarget(const TargetInfo& target);

/// Fetches a release into its ReleaseFolder, from Debian or conda-forge, unless it is there. If
/// nobody has it, says what each source has instead. Returns the exit code.
int InstallRelease(const TargetInfo& target, const std::string& version);

}  // namespace cleave
