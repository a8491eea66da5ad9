// Turns the options of a test back into the words of its command line.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/record/request/test_options.h"
#include "harness/run/target.h"

namespace cleave {

constexpr const char* kSwitchedOn = "true";  // CLI11's word for a switch that was given

/// The command line that repeats a run: parsing it gives the same options. Its first word is
/// CLEAVE_COMMAND, which the launcher sets to the name by which the user called it, or "cleave".
std::vector<std::string> ToCommand(const TestOptions& options, const TargetInfo& target);

}  // namespace cleave
