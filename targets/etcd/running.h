// Tests an etcd that is running already.
#pragma once

#include "harness/run/target.h"

namespace cleave {

ConnectInfo EtcdConnect();

}  // namespace cleave
