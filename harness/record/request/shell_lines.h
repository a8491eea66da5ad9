// The options whose values are a user's own commands.
#pragma once

#include <algorithm>
#include <array>

#include "harness/record/request/test_request.h"

namespace cleave {

inline constexpr std::array kShellLines = {&TestOptions::setup, &TestOptions::run,
                                           &TestOptions::check, &TestOptions::dump};

inline bool IsShellLine(const TestOption& option) {
  return std::ranges::any_of(kShellLines, [&option](auto line) { return option.Sets(line); });
}

}  // namespace cleave
