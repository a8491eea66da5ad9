// Tests a MariaDB or MySQL that is running already.
#pragma once

#include "harness/run/target.h"

namespace cleave {

ConnectInfo MariadbConnect();
/// Every node takes writes.
ConnectInfo GaleraConnect();

}  // namespace cleave
