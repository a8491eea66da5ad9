// The timers that the shipped targets shorten, so that short faults also cause elections. They
// decide how long a failover takes, so a run that measures failovers must not shorten them.
#pragma once

#include <string>
#include <vector>

#include "harness/record/request/test_options.h"

namespace cleave {

/// Sets each timer that the options leave open to the store's own default.
void KeepOwnTimers(TestOptions* options);

/// The timers of this run that differ from the store's defaults, such as "ttl 20 (default 30)".
std::vector<std::string> ChangedTimers(const TestOptions& options);

}  // namespace cleave
