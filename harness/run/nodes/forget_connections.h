// A machine that loses power closes no connection, so its peers keep theirs half open.
#pragma once

#include <string>
#include <vector>

#include "harness/run/cluster.h"

namespace cleave {

/// The task {"do": "forget-connections", "peers": [ADDRESS, …]} calls the function below.
inline constexpr char kForgetConnectionsTask[] = "forget-connections";

/// Makes the node's TCP connections to these addresses end without a packet when its processes do.
/// They must be stopped. Returns how many are "half-open" then, and how many the machine did not
/// let Cleave change, which are "closed".
Json ForgetConnections(const Node& node, const std::vector<std::string>& peers);

}  // namespace cleave
