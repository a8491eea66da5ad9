// How the shrinker has SQL scripts played. Playing needs the parser of options, so the command line
// provides it: see harness/commands/cli/sql/play_scripts.h.
#pragma once

#include <filesystem>
#include <optional>
#include <vector>

#include "checkers/predicates/predicates.h"
#include "harness/record/request/test_request.h"
#include "workloads/types/sql/statements.h"

namespace cleave {

struct ScriptResult {
  int finished = 0, violated = 0;  // of its plays
  PlayedScript shown;              // one with an anomaly, or else one that finished
};

struct ScriptRun {
  std::vector<ScriptResult> results;  // by script
  std::string version;                // the server's
};

struct ScriptPlayer {
  using Scripts = std::vector<predicates::Script>;
  TestRequest (*request_of)(const TestRequest&, const std::filesystem::path& file, const Scripts&);
  std::optional<ScriptRun> (*play)(const TestRequest&, const Scripts&,
                                   const std::vector<std::string>& levels, int times,
                                   const std::filesystem::path& directory);
};

}  // namespace cleave
