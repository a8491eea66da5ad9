// What lies between the runner and a target's client.
#pragma once

#include <memory>

#include "harness/run/client.h"
#include "harness/run/workload.h"

namespace cleave {

/// The client that makes the workload's `calls`, with values of `value_size` bytes unless that is
/// 0. Returns `inner` if neither is needed. `workload` must outlive it.
std::unique_ptr<Client> ClientOfWorkload(const Workload& workload, int64_t value_size,
                                         std::unique_ptr<Client> inner);

}  // namespace cleave
