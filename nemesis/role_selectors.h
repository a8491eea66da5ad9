// The selectors of --nemesis that name roles:
//
//   kill:worker          all nodes of the role; a partition cuts them off from the others
//   pause:worker:one     one of them, chosen anew each time
//   partition:app/cache  the links between two roles; with ":one", those of one node of the first
#pragma once

#include <string>
#include <vector>

#include "harness/run/fault.h"
#include "harness/run/nodes/roles.h"

namespace cleave {

/// Whether the selector begins with the name of a role. `roles` has the role of each node.
bool SelectsRole(const std::string& selector, const std::vector<NodeRole>& roles);

/// The parameters from which each start chooses. Throws UsageError if the rest of the selector is
/// wrong.
std::vector<Json> ParametersOnRole(const FaultInfo& fault, const std::string& selector,
                                   const std::vector<NodeRole>& roles);

}  // namespace cleave
