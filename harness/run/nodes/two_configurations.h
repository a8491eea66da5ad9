// A target whose nodes can run with either of two configurations, as in a rolling upgrade.
#pragma once

#include <memory>

#include "harness/run/target.h"

namespace cleave {

/// Both are targets of the same kind, with other flags. `second` only starts the servers of nodes
/// for which SetUpgraded was called. All else, also clients, is up to `first`.
std::unique_ptr<Target> WithTwoConfigurations(std::unique_ptr<Target> first,
                                              std::unique_ptr<Target> second);

}  // namespace cleave
