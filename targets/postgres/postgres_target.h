// PostgreSQL as one server, or as a primary and its standby. The run chooses the isolation level.
#pragma once

#include "harness/run/target.h"

namespace cleave {

/// The row for targets/registry.cc.
TargetInfo PostgresTarget();

/// For a store that is running already.
ConnectInfo PostgresConnect();

}  // namespace cleave
