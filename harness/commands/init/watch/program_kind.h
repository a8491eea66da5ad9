// Tells whether two servers run the same program, by what they have executed and opened.
#pragma once

#include "harness/project/script/seen_program.h"

namespace cleave {

struct ProgramKind {
  std::optional<size_t> executable = {};  // a hash of its content; nothing if it was not seen
  std::string script = {};                // its text without digits, which only tell copies apart
  /// An installed server may take its configuration where an interpreter takes its script. A file
  /// that names the server's own port may be either.
  bool names_own_port = false;
};

ProgramKind KindOfServer(const SeenProgram& program, const std::set<int>& ports);

/// False if in doubt, because a follower must not lose its clients.
bool AreOtherPrograms(const ProgramKind& one, const ProgramKind& other);

}  // namespace cleave
