// Tests a PostgreSQL that is running already.
#pragma once

#include "harness/run/target.h"

namespace cleave {

ConnectInfo PostgresConnect();

}  // namespace cleave
