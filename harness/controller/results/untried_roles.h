// The roles, and the links between them, that no fault of a run has singled out.
#pragma once

#include "harness/history/history.h"
#include "harness/record/request/test_options.h"
#include "harness/run/target.h"

namespace cleave {

/// Each is in words, with the option that tries it.
std::vector<std::string> UntriedRoles(const TargetInfo& target, const TestOptions& options,
                                      const History& history);

}  // namespace cleave
