// The options of `cleave test` that say how the target is configured.
#pragma once

#include <CLI/CLI.hpp>
#include <map>
#include <string>
#include <vector>

#include "harness/cli/test_arguments.h"

namespace cleave {

/// Adds --set and the flags of all targets. `arguments` must outlive the parse.
void AddTargetOptions(CLI::App* command, TestArguments* arguments);

/// Those that were given, by name. Throws UsageError.
std::map<std::string, std::string> TargetFlagsOf(const TestArguments& arguments);

/// The same for the text of --upgrade, e.g. "--bin /opt/etcd-3.5". Throws UsageError.
std::map<std::string, std::string> UpgradeFlagsOf(const TestArguments& given);

}  // namespace cleave
