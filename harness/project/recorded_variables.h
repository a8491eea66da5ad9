// The variables of a user's commands, so that a replay can give them the same ones.
//
// Nobody can tell which variables a program reads, and any value may be a secret. So the run's
// variables.json has only null for each variable that the commands or their files name. The private
// data folder has the values, apart from those that are known to be secret.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/record/request/test_options.h"

namespace cleave {

void RecordVariables(const TestOptions& options, const std::filesystem::path& run);

/// How the variables of this process fall short of those of a run.
struct MissingVariables {
  std::map<std::string, std::string> known;  // with their values in the run
  std::vector<std::string> unknown;
};
MissingVariables VariablesMissingHere(const std::filesystem::path& run);

}  // namespace cleave
