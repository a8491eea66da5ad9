// The environment of a user's commands.
#pragma once

#include <map>
#include <string>

#include "harness/run/test.h"

namespace cleave {

/// The caller's variables, with those of own workloads, and those by which the usual clients of the
/// store find this node. Writes the files that these clients need into the run's data folder.
std::map<std::string, std::string> VariablesOfCommands(const TargetInfo& target,
                                                       const TestSetup& setup, const Node& node);

}  // namespace cleave
