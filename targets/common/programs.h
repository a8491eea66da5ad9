// Finds the programs of installed packages on this machine. See also node_programs.h.
#pragma once

#include <filesystem>
#include <map>
#include <stdexcept>
#include <string>
#include <vector>

#include "harness/run/cluster.h"
#include "harness/run/store_missing.h"
#include "harness/run/target.h"

namespace cleave {

/// The machine lacks `what`. The message has the command that installs `target`.
class NotInstalled : public StoreMissing {
 public:
  NotInstalled(const std::string& what, const std::string& target);
};

/// Adds --bin DIR, which every real store takes, unless a setting has that name.
void AddBinFlag(TargetInfo* target, bool may_differ);

/// The folder of --bin, or "". A description's setting named "bin" keeps its own meaning.
std::string BinFolder(const TargetOptions& options, const std::vector<TargetFlag>& settings = {});

/// Puts the folder of --bin, if there is one, first in PATH and into CLEAVE_BIN.
std::map<std::string, std::string> WithBinFolder(std::map<std::string, std::string> environment,
                                                 const std::string& folder);

/// Returns the first program of this name in the target's ProgramsFolder, PATH, /usr/sbin or
/// /usr/libexec, or throws NotInstalled. If --bin names a `folder`, the program must be there, or
/// in one of the folders beside it over which a build spreads its programs.
std::filesystem::path FindProgram(const std::string& name, const std::string& target,
                                  const std::filesystem::path& folder = {});

/// Where a program may be: in or beside the `folder` of --bin, or else in the folders of `path`.
std::vector<std::filesystem::path> PlacesOfProgram(const std::string& name,
                                                   const std::filesystem::path& folder,
                                                   const std::string& path);

/// Runs a program that ends by itself within two minutes, on a node that runs no other program.
/// Returns its log. Throws std::runtime_error with that log when it does not exit with 0.
asio::awaitable<std::string> RunToEnd(Node& node, Program program);

}  // namespace cleave
