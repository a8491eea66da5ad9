// Cleave does not read the answers that a user's commands get, and an error is an answer too. So at
// the end it writes with its own client, to see that the store really works again.
#pragma once

#include "harness/controller/parts/parts.h"

namespace cleave {

/// Its part must come after the one that runs --check.
void SetUpRecoveryWrite(const LiveRun& run);

}  // namespace cleave
