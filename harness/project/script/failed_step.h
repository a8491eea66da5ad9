// Finds a step of a start script that failed, and after which the script went on to start code that
// it had not made. That is how a script without `set -e` starts yesterday's program.
#pragma once

#include "harness/project/script/seen_program.h"

namespace cleave {

struct FailedStep {
  std::string program = {};  // as the script has called it; "": there is no such step
  /// It is missing, or it has complained after reading files of the project that no server reads.
  /// Any other step may be a test or a clean-up, such as `grep -q` or `./ctl stop`.
  bool is_build = false;
};

/// A build comes before other steps. `may_fail` has names of programs that are left out.
FailedStep FindFailedStep(const SeenStart& seen, const std::filesystem::path& project,
                          const std::vector<std::string>& may_fail);

/// For a script after which no server has listened: the last program that has read files of the
/// project, has complained and has failed. "" if there is none, or if the network may be the cause.
std::string ProgramThatRejectedCode(const SeenStart& seen, const std::filesystem::path& project);

/// The files of the project that this program has opened, and that the script has not written.
std::set<std::filesystem::path> OldFilesOpenedBy(const SeenStart& seen, int program,
                                                 const std::filesystem::path& project);

/// Whether one of the names is that of the program, whatever their folders are.
bool IsListed(const std::string& program, const std::vector<std::string>& names);

}  // namespace cleave
