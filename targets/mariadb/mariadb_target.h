// A single MariaDB or MySQL server, and a Galera cluster. The run chooses the isolation level.
#pragma once

#include "harness/run/target.h"

namespace cleave {

/// The row for targets/registry.cc.
TargetInfo MariadbTarget();
TargetInfo MysqlTarget();
TargetInfo GaleraTarget();

/// For a store that is running already.
ConnectInfo MariadbConnect();
/// Every node takes writes.
ConnectInfo GaleraConnect();

}  // namespace cleave
