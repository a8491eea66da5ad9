// Runs the start commands once, with private files, processes and network, and finds their servers.
#pragma once

#include <functional>

#include "harness/base/status.h"
#include "harness/project/script/seen_program.h"
#include "harness/run/nodes/private_files.h"

namespace cleave {

struct WatchedLines {
  std::vector<std::string> lines = {};
  std::vector<int> ports = {};    // on which some server should listen in the end
  VariableValues variables = {};  // beyond those of this process
  PrivateFiles files = {};
  std::string public_text = {};  // a value that it contains is no secret
  std::chrono::seconds lead{0};  // of the first line's server
  bool can_serve = true;         // false if the lines have placeholders that only a run can fill
  bool knows_servers = false;    // `ports` has one of each
  int stop_signal = 0;           // with which the servers are stopped cleanly; 0: they are killed
  std::vector<std::string> may_fail = {};  // see StartScript
  std::chrono::seconds start_timeout{0};   // of the target file
};

/// Some managers of toolchains put a link below /run into PATH. It ends with the user's shell, and
/// a node has a /run of its own.
void ResolvePathThroughRun();

/// Reads the files that the command has left: see StoredAt. No process runs any more.
using FileKeeper = std::function<void(const SeenStart& seen, std::vector<ViewChange> changes,
                                      const std::filesystem::path& disk)>;

/// Call it on the stage of a rehearsal. If a later line fails, it tries again and sets `lead`. It
/// calls `keep` only if the store has started. Throws std::runtime_error.
SeenStart WatchStart(WatchedLines* watched, const std::filesystem::path& scratch,
                     const FileKeeper& keep = nullptr);

// These two hide the secrets that are known by then.
/// Whether the lines have started all that they should.
Status CheckStarted(const SeenStart& seen, const WatchedLines& watched);
/// A sentence with the last bytes that the command has printed.
std::string EndOfOutput(const SeenStart& seen, size_t bytes);

}  // namespace cleave
