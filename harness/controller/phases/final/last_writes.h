// What follows the final reads: writes through each node, writes to the keys that were in use,
// reads of all these, and a last probe of the nodes that only their clients' answers speak
// for.
#pragma once

#include <map>
#include <string>

#include "harness/controller/phases/final/used_locks.h"
#include "harness/controller/phases/final/write_check.h"
#include "harness/record/request/test_options.h"

namespace cleave {

struct WritesAtEnd {
  WriteCheck& functions;
  UsedLocks& locks;
  KeptWrites& kept;
};

/// Adds to `recovery` what did not work within the recovery time, and what could not be tried.
/// `writes` is nullptr if none are wanted. `unready` is Recovery::missing as the probes left it.
asio::awaitable<void> EndRecovery(const LastPhase& phase, const TestOptions& options,
                                  const WritesAtEnd* writes,
                                  std::map<std::string, std::string> unready, Recovery* recovery);

/// Repeats the writes of EndRecovery once the audit has restarted the nodes, if all was well.
asio::awaitable<void> WriteAfterRestart(const LastPhase& phase, const TestOptions& options,
                                        const WritesAtEnd& writes, Recovery* recovery);

}  // namespace cleave
