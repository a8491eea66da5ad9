// Whether the clients of a run get clocks that the fault clock can change.
#pragma once

#include "harness/plan/plan.h"

namespace cleave {

/// Throws UsageError if --nemesis or the schedule asks for them, and they are impossible. A
/// sequence then skews only the servers.
bool HasClientClocks(const Plan& plan);

}  // namespace cleave
