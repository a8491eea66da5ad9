// Gives the table of options to CLI11. It lies beside the targets, because they add their flags to
// the table, and because the role of a stack names its store with options.
#pragma once

#include <string>
#include <vector>

#include "harness/record/request/test_request.h"

namespace CLI {
class App;
class Error;
class Option;
}  // namespace CLI

namespace cleave {

/// The heading of the options that belong to single targets. The help has only their names.
inline constexpr char kTargetFlagsGroup[] = "Options of single targets";

/// The table of options, and a row for each flag of a target. plan.cc checks whether the chosen
/// target accepts the flag and its value.
const std::vector<TestOption>& TestOptionsWithTargets();

/// `request` gets the option's values, and must outlive the parse.
CLI::Option* AddOptionOfRow(CLI::App* command, const TestOption& row, TestRequest* request);

/// For a value that is missing, doubled or wrong.
std::string InOwnWords(const CLI::Error& error);

/// Parses a store with those options of `cleave test` that set it up. Throws UsageError.
TestRequest ParseStoreLine(const std::string& line);

}  // namespace cleave
