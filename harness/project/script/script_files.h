// Decides which of the files that a start script has left a run begins with, and where they lie.
//
// A server's data goes to its node's disk, so that disk faults and saved copies cover it. Programs
// and all other files lie in a layer that all nodes read, and that no fault hits.
#pragma once

#include "harness/project/script/seen_program.h"
#include "harness/run/nodes/private_files.h"

namespace cleave {

struct ScriptFile {
  std::set<size_t> servers = {};  // that have it on their disks
  bool shared = false, is_code = false;
  /// It did not fit. An empty file stands for it, so that a run notices who needs it.
  bool emptied = false;
  const FileEdit* earlier =
      nullptr;  // has the content with which a run begins, if that has changed
};

struct ScriptFiles {
  std::map<std::filesystem::path, ScriptFile> kept;
  std::set<std::filesystem::path> hidden;  // whatever the user has there
};

struct LeftFiles {
  std::vector<ViewChange> changes;       // sorted by path
  std::set<std::filesystem::path> code;  // those of them that look like it
  std::filesystem::path project, cache;
  int64_t room = int64_t{128} << 20;  // for files that neither a server nor a call has opened
};

/// Without `keeps_data`, all that the servers have done is undone. Throws std::runtime_error if
/// that is impossible. The result points into `seen`.
ScriptFiles ChooseScriptFiles(const SeenStart& seen, const LeftFiles& left, bool keeps_data);

}  // namespace cleave
