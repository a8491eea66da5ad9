// The options of `cleave test`, which `demo` and `gallery run` share.
#pragma once

#include <CLI/CLI.hpp>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/controller/repeat_command.h"
#include "harness/run/test_options.h"

namespace cleave {

/// Options as the user typed them, before ToTestOptions.
struct TestArguments {
  TestOptions options;
  std::optional<std::string> workload;   // if not given: the target's
  std::optional<std::string> nemesis;    // if not given: the usual faults that the nodes allow
  bool beyond_quorum = false;            // damage may strike every node
  std::optional<int> nodes;              // if not given: the target's only number, or TestOptions'
  std::optional<std::string> sequences;  // if not given: the usual ones, with the usual faults
  std::optional<bool> keep_asking;       // if not given: whether the run has sequences
  std::string time_limit = "60s";
  std::string nemesis_interval;  // "": chosen from the time limit
  std::string calm = "0s";
  std::string fault_timeout = "15s";
  std::string op_timeout = "2s";
  std::string recovery_time = "2m";
  std::string upgrade;                       // options of the target, as on the command line
  std::vector<std::string> settings;         // NAME=VALUE, for a target described by a file
  std::map<std::string, std::string> flags;  // of all targets, by name; "": not given
};

/// Adds every option of a test to a command. `arguments` must outlive the parse.
void AddTestOptions(CLI::App* command, TestArguments* arguments);

/// Throws UsageError for an option that cannot be parsed.
TestOptions ToTestOptions(const TestArguments& arguments);

}  // namespace cleave
