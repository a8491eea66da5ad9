// Installs the Debian packages of a target without letting their services start.
#pragma once

#include <filesystem>

#include "harness/run/target.h"

namespace cleave {

/// Says on stderr which packages are missing and why, and installs them with apt-get, through sudo
/// when not root. With CLEAVE_NO_INSTALL=1 it only says how to install them.
///
/// While apt-get runs, `policy` forbids every service to start; it is an executable that Debian's
/// maintainer scripts ask. Afterwards it is as it was before. Services of the new packages are
/// disabled, so that they do not start with the machine either. No package is removed to make room:
/// conflicting packages are named instead.
///
/// Returns the exit code: 0 when everything is installed now, 255 otherwise.
int InstallPackages(const TargetInfo& target,
                    const std::filesystem::path& policy = "/usr/sbin/policy-rc.d");

/// Runs the target's `install` commands, if it has any, with this process' environment. With
/// CLEAVE_NO_INSTALL=1 it only names the first. Returns the exit code, as above.
int RunInstallCommands(const TargetInfo& target);

}  // namespace cleave
