// What follows the final reads: writes through each node, writes to the keys that were in use, and
// a last probe of the nodes that only their clients' answers speak for.
#pragma once

#include <map>
#include <string>

#include "harness/run/final/write_check.h"
#include "harness/run/test_options.h"

namespace cleave {

/// Adds to `recovery` what did not work within the recovery time, and what could not be tried.
/// `writes` is nullptr if none are wanted. `unready` is Recovery::missing as the probes left it.
asio::awaitable<void> EndRecovery(const LastPhase& phase, const TestOptions& options,
                                  WriteCheck* writes, std::map<std::string, std::string> unready,
                                  Recovery* recovery);

}  // namespace cleave
