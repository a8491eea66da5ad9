// A single MariaDB server from Debian. The run chooses its isolation level.
#pragma once

#include "harness/run/target.h"

namespace cleave {

/// The row for targets/registry.cc.
TargetInfo MariadbTarget();
TargetInfo MysqlTarget();

}  // namespace cleave
