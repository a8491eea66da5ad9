// Explains that a server listens where Cleave cannot reach it.
#pragma once

#include <set>
#include <string>

#include "harness/run/nodes/listeners.h"
#include "targets/described/description.h"

namespace cleave {

/// A sentence about the node at `index`, or "" if nothing is wrong with its addresses.
std::string LoopbackAdvice(const UserDescription& description, size_t index,
                           const std::set<NodeListener>& listeners);

}  // namespace cleave
