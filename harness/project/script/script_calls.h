// The programs with which a start script has called its servers, for example to form the cluster.
#pragma once

#include "harness/project/script/seen_program.h"

namespace cleave {

struct ScriptCall {
  int program = 0;
  int64_t pause = 0;  // seconds since the call before, or since the first server listened
  enum Outcome : uint8_t { kSucceeded, kRefused, kFailed };
  Outcome outcome = kSucceeded;  // kRefused: it came before its server listened
};

struct ScriptCalls {
  std::vector<ScriptCall> calls;  // that a run can repeat
  /// Others have started a server or written its files, so a run cannot repeat them.
  bool incomplete = false;
  int copier = -1;  // a program that has made a server's files from those of a running one
};

ScriptCalls CallsOfScript(const SeenStart& seen);

}  // namespace cleave
