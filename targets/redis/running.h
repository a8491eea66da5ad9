// Tests a Redis that is running already.
#pragma once

#include "harness/run/target.h"

namespace cleave {

ConnectInfo RedisConnect();

}  // namespace cleave
